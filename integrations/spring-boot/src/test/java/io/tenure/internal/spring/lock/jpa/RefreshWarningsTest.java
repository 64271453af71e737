package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.internal.spring.job.LeaderScheduledTasks;
import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import java.util.List;
import java.util.Map;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.OptimisticLockingFailureException;

/// What Tenure says about the refresh, and what the property changes. Each test has its own
/// application, which warns only once.
@Tag("full")
class RefreshWarningsTest {
  private static Shop shop(String... properties) {
    Shop shop = new Shop(Shop.newDatabase(), properties);
    shop.reset();
    return shop;
  }

  private static List<String> warnings(Shop shop) {
    return shop.context.getBean(LeaderScheduledTasks.class).problems().stream()
        .filter(warning -> warning.startsWith("@WithLock on"))
        .toList();
  }

  /// Masks an entity that has become read-only after its load, and reads it after a locked call.
  private static String cityOfReadOnlyPurchase(Shop shop, String city) {
    return shop.transaction.execute(_ -> {
      Purchase purchase = shop.purchase();
      shop.entities.unwrap(Session.class).setReadOnly(purchase, true);
      purchase.address.city = city;
      shop.service.stock(() -> {});
      return purchase.address.city;
    });
  }

  private static void debitArgumentAfterDeposit(Shop shop) {
    shop.inView(purchase -> {
      shop.meanwhile("UPDATE Purchase SET total = 100, version = version + 1");
      shop.service.given(purchase, it -> it.total -= 10);
    });
  }

  @Test
  void ofTheOrdinaryCasesOnlyAnOverwrittenReadOnlyEntityGetsAWarning() {
    try (Shop shop = shop()) {
      shop.inView(purchase -> {
        shop.meanwhile("UPDATE Purchase SET total = 5, version = version + 1");
        shop.service.locked(() -> purchase.total++);
      });
      shop.write(() -> {
        shop.entities.find(Purchase.class, 1L, Map.of("org.hibernate.readOnly", true));
        shop.meanwhile("UPDATE Purchase SET total = 7");
        shop.service.stock(() -> {});
      });
      cityOfReadOnlyPurchase(shop, "Bern");
      assertThat(warnings(shop)).isEmpty();

      assertThat(cityOfReadOnlyPurchase(shop, "hidden")).isEqualTo("Bern");
      assertThat(warnings(shop)).singleElement().asString().contains("read-only", "Purchase");
    }
  }

  @Test
  void manyReadOnlyEntitiesThatAgreeGetOnlyTheWarningAboutTheirNumber() {
    try (Shop shop = shop()) {
      shop.meanwhile("INSERT INTO Rate (id, amount) SELECT x, 1 FROM SYSTEM_RANGE(1, 201)");
      shop.write(() -> {
        shop.entities.createQuery("from Rate").getResultList();
        shop.service.stock(() -> {});
      });
      assertThat(warnings(shop)).singleElement().asString().contains("more than 200 entities");
    }
  }

  @Test
  void guardedWorkWarnsAboutManyEntitiesToo() {
    try (Shop shop = shop()) {
      shop.meanwhile("INSERT INTO Coupon (id) SELECT x FROM SYSTEM_RANGE(1, 201)");
      shop.inEmptyView(() -> {
        shop.entities.createQuery("from Coupon").getResultList();
        GuardedWorkTest.guarded(shop, () -> {});
      });
      assertThat(shop.context.getBean(LeaderScheduledTasks.class).problems())
          .filteredOn(warning -> warning.startsWith("guarded work: more than 200 entities"))
          .singleElement()
          .asString()
          .doesNotContain("refresh = false");
    }
  }

  @Test
  void aChangeInMemoryGivesWayToARivalsWithAWarning() {
    try (Shop shop = shop()) {
      shop.write(() -> {
        Purchase purchase =
            shop.entities.find(Purchase.class, 1L, Map.of("org.hibernate.readOnly", true));
        purchase.address.city = "hidden";
        shop.meanwhile("UPDATE Purchase SET city = 'Basel'");
        shop.service.stock(() -> assertThat(purchase.address.city).isEqualTo("Basel"));
      });
      assertThat(warnings(shop)).singleElement().asString().contains("read-only", "Purchase");
    }
  }

  @Test
  void thePropertyCanKeepArgumentsWritableAndEndTheWarning() {
    try (Shop shop = shop("tenure.refresh-entities=true")) {
      debitArgumentAfterDeposit(shop);
      assertThat(shop.number("SELECT total FROM Purchase")).isEqualTo(90);
      assertThat(cityOfReadOnlyPurchase(shop, "hidden")).isEqualTo("Bern");
      assertThat(warnings(shop)).isEmpty();
    }
  }

  @Test
  void thePropertyCanTurnTheRefreshOffForLocksAndGuardedWork() {
    try (Shop shop = shop("tenure.refresh-entities=false")) {
      assertThat(cityOfReadOnlyPurchase(shop, "hidden")).isEqualTo("hidden");
      shop.inView(purchase -> {
        shop.meanwhile("UPDATE Purchase SET total = 5");
        GuardedWorkTest.guarded(shop, () -> assertThat(purchase.total).isZero());
      });
      assertThatThrownBy(() -> debitArgumentAfterDeposit(shop))
          .isInstanceOf(OptimisticLockingFailureException.class);
      assertThat(warnings(shop)).isEmpty();
    }
  }
}
