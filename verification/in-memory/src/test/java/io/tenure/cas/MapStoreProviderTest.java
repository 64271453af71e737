package io.tenure.cas;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.spi.Backend;
import org.junit.jupiter.api.Test;

final class MapStoreProviderTest {
  @Test
  void anOwnStoreIsFoundByItsAddress() throws InterruptedException {
    Backend backend = Backend.connect("map://somewhere");

    assertThat(backend.traits().store()).isEqualTo("the map");
    try (CoordinationClient client = CoordinationClient.create(backend);
        Lease lease = client.lock("a").acquire()) {
      assertThat(lease.name()).isEqualTo("a");
    }
  }
}
