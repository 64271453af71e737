package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.internal.spring.lock.jpa.Shop.Rate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Hibernate does not remember what it has read for a read-only entity.
@Tag("full")
class ReadOnlyEntitiesTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
    shop.meanwhile("INSERT INTO Rate (id, amount) SELECT x, 1 FROM SYSTEM_RANGE(1, 201)");
  }

  private static Purchase readOnlyPurchase() {
    return shop.entities.find(Purchase.class, 1L, Map.of("org.hibernate.readOnly", true));
  }

  private static List<Rate> rates() {
    return shop.entities.createQuery("from Rate order by id", Rate.class).getResultList();
  }

  @Test
  void changesInMemorySurviveBesideTheRivalsColumns() {
    shop.meanwhile("UPDATE Purchase SET memo = 'secret'");
    shop.write(() -> {
      Purchase purchase = readOnlyPurchase();
      purchase.stamp = -1;
      purchase.address.city = "hidden";
      purchase.memo.text = "masked";
      shop.meanwhile("UPDATE Purchase SET total = 5, version = 1");
      shop.service.stock(() -> {});

      assertThat(purchase.total).isEqualTo(5);
      assertThat(purchase.stamp).isEqualTo(-1);
      assertThat(purchase.address.city).isEqualTo("hidden");
      assertThat(purchase.memo.text).isEqualTo("masked");
    });
    assertThat(shop.number("SELECT count(*) FROM Purchase WHERE city = 'Bern'")).isOne();
  }

  @Test
  void beyondTheFirstTwoHundredTheRowWins() {
    shop.write(() -> {
      List<Rate> rates = rates();
      rates.forEach(rate -> rate.currency = "masked");
      shop.service.stock(() -> {});

      assertThat(rates).filteredOn(rate -> rate.currency == null).containsOnly(rates.getLast());
    });
  }

  @Test
  void clearedEntitiesDoNotCountForThatLimit() {
    shop.write(() -> {
      rates();
      shop.entities.clear();
      Purchase purchase = readOnlyPurchase();
      purchase.total = -1;
      shop.service.stock(() -> assertThat(purchase.total).isEqualTo(-1));
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"NULL", "'CHF'"})
  void aCallbackNeverConvertsItsOwnResultAgain(String currency) {
    shop.write(() -> {
      List<Rate> rates = rates();
      shop.meanwhile("UPDATE Rate SET currency = " + currency);
      shop.service.stock(() -> assertThat(rates).extracting(rate -> rate.amount).containsOnly(100));
    });
  }
}
