package io.tenure.redis;

import io.tenure.testkit.BackendContract;
import io.tenure.testkit.BackendFixture;
import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;

@NeedsStore("redis")
@Tag("full")
@Tag("core-in-release")
class RedisContractTest extends BackendContract {
  @Override
  protected BackendFixture newFixture() {
    return new RedisFixture();
  }
}
