package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.testkit.Eventually;
import java.lang.ref.WeakReference;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.SessionEventListenerManager;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.test.util.ReflectionTestUtils;

/// What a refresh costs in statements, and what a session keeps for it.
@Tag("full")
class RefreshCostTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
  }

  private static void loadRemarks(int count) {
    shop.meanwhile(
        "INSERT INTO Remark (id, stars, owner) SELECT x, 0, 1 FROM SYSTEM_RANGE(2, %d)"
            .formatted(count));
    shop.entities.createQuery("from Remark").getResultList();
  }

  private static long statementsOfLock() {
    return shop.statementsOf(() -> shop.service.stock(() -> {}));
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "20, 1", "400, 2"})
  void rowsAreReadInBatches(int entities, int statements) {
    shop.write(() -> {
      loadRemarks(entities);
      assertThat(statementsOfLock()).isEqualTo(statements);
    });
  }

  @Test
  void furtherCallsUnderTheSameLockReadNothing() {
    shop.withPurchase(purchase -> {
      Hibernate.initialize(purchase.lines);
      shop.meanwhile("UPDATE Purchase SET total = 5, version = 1");
      shop.meanwhile("INSERT INTO Line (id, version, purchase_id) VALUES (2, 0, 1)");
      assertThat(statementsOfLock()).isPositive();
      assertThat(statementsOfLock()).isZero();
    });
  }

  /// Each flush would call them all.
  @Test
  void aLockLeavesNoListenerInTheSession() {
    shop.inView(_ -> {
      SessionEventListenerManager events =
          shop.entities.unwrap(SessionImplementor.class).getEventListenerManager();
      shop.service.stock(() -> {});
      Object listeners = ReflectionTestUtils.getField(events, "listeners");
      shop.service.stock(() -> {});
      assertThat(ReflectionTestUtils.getField(events, "listeners")).isNotNull().isSameAs(listeners);
    });
  }

  @Test
  void anOrdinaryQueryLeavesNoNotes() {
    shop.write(() -> {
      shop.entities
          .createQuery("from Line l join fetch l.purchase p join fetch p.tags where p.id = 1")
          .getResultList();
      assertThat(Watch.find(shop.entities.unwrap(Session.class))).isEmpty();
    });
  }

  @Test
  void aClearedSessionKeepsNothingOfItsEntities() {
    shop.inEmptyView(() -> {
      WeakReference<Purchase> purchase = new WeakReference<>(PartsTest.fetchDrafts(shop));
      shop.meanwhile("UPDATE Purchase SET total = 5, version = 1; DELETE FROM Line");
      shop.service.stock(() -> {});
      shop.entities.clear();

      assertThat(Watch.find(shop.entities.unwrap(Session.class)).orElseThrow().notes.hasCuts())
          .isFalse();
      Eventually.until(
          "the purchase is collected",
          () -> {
            System.gc();
            return purchase.refersTo(null);
          });
    });
  }
}
