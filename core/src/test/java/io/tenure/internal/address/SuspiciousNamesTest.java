package io.tenure.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SuspiciousNamesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop ",
        "eu/ shop",
        "shop\u00A0",
        "\uFEFFshop",
        "\"shop\"",
        "'shop'",
        "${SHOP_NAMESPACE}",
        "shop-$(STAGE)",
        "“shop”",
        "mÃ¼nchen",
        "m\uFFFDnchen",
        "mu\u0308nchen"
      })
  void aMistypedNameCausesAWarning(String name) {
    assertThat(SuspiciousNames.warning("the namespace", name)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"shop", "eu/my shop", "münchen", "SÃO-PAULO", "l'été", "店", "a$b", "$#{#id}"})
  void anOrdinaryNameCausesNoWarning(String name) {
    assertThat(SuspiciousNames.warning("the namespace", name)).isEmpty();
  }
}
