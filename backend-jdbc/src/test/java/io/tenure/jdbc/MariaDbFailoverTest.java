package io.tenure.jdbc;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Store;

@NeedsStore("mariadb")
class MariaDbFailoverTest extends FailoverContract {
  MariaDbFailoverTest() {
    super(Store.MARIADB);
  }
}
