package io.tenure.jdbc;

import io.tenure.testkit.BackendContract;
import io.tenure.testkit.BackendFixture;
import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;

@Tag("release")
@NeedsStore("h2")
class H2ContractTest extends BackendContract {
  @Override
  protected BackendFixture newFixture() {
    return EmbeddedFixture.h2();
  }
}
