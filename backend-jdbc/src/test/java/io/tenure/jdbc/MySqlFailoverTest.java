package io.tenure.jdbc;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Store;

@NeedsStore("mysql")
class MySqlFailoverTest extends FailoverContract {
  MySqlFailoverTest() {
    super(Store.MYSQL);
  }
}
