package io.tenure.kubernetes.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.sim.StoreProfile;
import org.junit.jupiter.api.Test;

class SimulatedTraitsTest {
  @Test
  void theSimulatedStoreHasTheTraitsOfThisBackend() {
    assertThat(StoreProfile.KUBERNETES.traits())
        .isEqualTo(KubernetesBackend.builder("http://127.0.0.1:1").build().traits());
  }
}
