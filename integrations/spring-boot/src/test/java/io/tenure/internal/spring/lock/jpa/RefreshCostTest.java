package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.testkit.Eventually;
import java.lang.ref.WeakReference;
import java.util.List;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.BatchFetchQueue;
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

  private static void storeMorePurchases(int count) {
    shop.meanwhile(
        """
        INSERT INTO Purchase (id, version, total, stamp) SELECT x, 0, 0, 0 FROM SYSTEM_RANGE(2, %1$d);
        INSERT INTO Purchase_tags SELECT x, x FROM SYSTEM_RANGE(2, %1$d)
        """
            .formatted(count));
  }

  private static List<Purchase> purchasesWith(String collection) {
    return shop.entities
        .createQuery(
            "from Purchase p left join fetch p." + collection + " order by p.id", Purchase.class)
        .getResultList();
  }

  @ParameterizedTest
  @CsvSource({"20, 2", "400, 4"})
  void soAreTheCollectionsOfOneRole(int owners, int statements) {
    storeMorePurchases(owners);
    shop.inEmptyView(() -> {
      List<Purchase> purchases = purchasesWith("tags");
      shop.meanwhile("DELETE FROM Purchase_tags WHERE tags = '2'");
      shop.meanwhile("INSERT INTO Purchase_tags VALUES (3, 'new')");

      assertThat(statementsOfLock()).isEqualTo(statements);
      assertThat(purchases.get(1).tags).isEmpty();
      assertThat(purchases.get(2).tags).containsOnly("3", "new");
      assertThat(purchases.getLast().tags).containsOnly(String.valueOf(owners));
      Hibernate.initialize(purchases.getFirst().lines);
      assertThat(Hibernate.isInitialized(purchases.getLast().lines)).isFalse();
    });
  }

  /// Hibernate queues the lazy collections of an element that a batch loads.
  @Test
  void aBatchLeavesNothingInHibernatesQueue() {
    storeMorePurchases(20);
    shop.inEmptyView(() -> {
      Purchase first = purchasesWith("followUps").getFirst();
      shop.meanwhile(
          "INSERT INTO Purchase (id, version, total, stamp, origin) VALUES (21, 0, 0, 0, 1)");
      shop.service.stock(() -> {});

      assertThat(first.followUps).hasSize(1);
      BatchFetchQueue queue =
          shop.entities
              .unwrap(SessionImplementor.class)
              .getPersistenceContextInternal()
              .getBatchFetchQueue();
      assertThat(ReflectionTestUtils.getField(queue, "batchLoadableCollections"))
          .asInstanceOf(MAP)
          .allSatisfy((_, ofRole) -> assertThat(ofRole).asInstanceOf(MAP).isEmpty());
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
