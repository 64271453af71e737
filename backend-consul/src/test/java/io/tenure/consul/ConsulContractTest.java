package io.tenure.consul;

import io.tenure.testkit.BackendContract;
import io.tenure.testkit.BackendFixture;
import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;

/** Consul passes the contract of every backend. */
@NeedsStore("consul")
@Tag("core-in-release")
class ConsulContractTest extends BackendContract {
  @Override
  protected BackendFixture newFixture() {
    return new ConsulFixture();
  }
}
