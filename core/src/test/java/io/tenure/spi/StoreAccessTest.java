package io.tenure.spi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoreAccessTest {
  @Test
  void byDefaultAQuarantineIsNeitherWaitedOutNorSkipped() {
    assertThat(StoreAccess.NONE.waitsOutQuarantine()).isFalse();
    assertThat(StoreAccess.NONE.allowsTwoHoldersAfterDataLoss()).isFalse();
  }
}
