package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.internal.spring.lock.jpa.Shop.Letter;
import io.tenure.internal.spring.lock.jpa.Shop.Line;
import io.tenure.internal.spring.lock.jpa.Shop.Parcel;
import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.internal.spring.lock.jpa.Shop.Remark;
import io.tenure.internal.spring.lock.jpa.Shop.Voucher;
import io.tenure.spring.SpringFencingGuard;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.List;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;

/// A request with open-in-view has loaded entities before it calls [SpringFencingGuard#run].
@Tag("full")
class GuardedWorkTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
  }

  private static void withLease(Shop shop, Consumer<Lease> work) {
    try (Lease lease = shop.context.getBean(CoordinationClient.class).lock("guarded").acquire()) {
      work.accept(lease);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static SpringFencingGuard guardOf(Shop shop) {
    return shop.context.getBean(SpringFencingGuard.class);
  }

  static void guarded(Shop shop, SpringFencingGuard.Work<RuntimeException> work) {
    withLease(shop, lease -> guardOf(shop).run(lease, work));
  }

  private static void rivalAddsLine(Shop shop) {
    shop.meanwhile("INSERT INTO Line (id, version, price, purchase_id) VALUES (2, 0, 20, 1)");
  }

  private static void assertThatNoUpdateIsLost(Shop shop) {
    shop.inEmptyView(() -> {
      Remark remark = shop.entities.find(Remark.class, 1L);
      for (int round = 0; round < 2; round++) {
        shop.meanwhile("UPDATE Remark SET stars = stars + 100");
        guarded(shop, () -> remark.stars += 10);
      }
    });
    assertThat(shop.number("SELECT stars FROM Remark")).isEqualTo(220);
  }

  @Test
  void eachLeaseGetsFreshValues() {
    assertThatNoUpdateIsLost(shop);
  }

  @Test
  @NeedsStore("mariadb")
  void onMariaDbTheRefreshDoesNotFixTheSnapshot() {
    try (StoreServer server = Servers.mariadb().unsafeNoFsync().start();
        Shop onServer = new Shop(server.url())) {
      onServer.reset();
      assertThatNoUpdateIsLost(onServer);
      onServer.inView(_ ->
          guarded(
              onServer,
              () -> {
                rivalAddsLine(onServer);
                assertThat(onServer.number("SELECT count(*) FROM Line")).isEqualTo(2);
              }));
    }
  }

  @Test
  void oneLeaseRefreshesOnceAndAJobNever() {
    withLease(
        shop,
        lease -> {
          Runnable call = () -> guardOf(shop).run(lease, () -> {});
          assertThat(shop.statementsOf(call)).isZero();
          shop.inView(_ -> {
            assertThat(shop.statementsOf(call)).isOne();
            assertThat(shop.statementsOf(call)).isZero();
          });
        });
  }

  @Test
  void twoChangesOfOnePropertyAreRefused() {
    shop.inEmptyView(() -> {
      shop.entities.find(Remark.class, 1L).stars = 1;
      shop.meanwhile("UPDATE Remark SET stars = 2");
      assertThatThrownBy(() -> guarded(shop, Assertions::fail))
          .isInstanceOf(OptimisticLockingFailureException.class)
          .hasMessageContainingAll("guarded work is refused", "Remark.stars");
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWorkReadsFreshValuesButGetsNoNewerVersion(boolean isAfterALock) {
    shop.inView(purchase -> {
      shop.meanwhile("UPDATE Purchase SET total = 100, version = 1");
      if (isAfterALock) {
        shop.service.stock(() -> {});
      }
      guarded(shop, () -> assertThat(purchase.total).isEqualTo(100));
      assertThatThrownBy(() -> guarded(shop, () -> purchase.total = 10))
          .isInstanceOf(OptimisticLockingFailureException.class);
    });
    assertThat(shop.number("SELECT total FROM Purchase")).isEqualTo(100);
  }

  @Test
  void norDoesTheWorkThatHasRefreshed() {
    shop.inView(purchase -> {
      shop.meanwhile("UPDATE Purchase SET total = 100, version = 1");
      assertThatThrownBy(() -> guarded(shop, () -> purchase.total = 10))
          .isInstanceOf(OptimisticLockingFailureException.class);
    });
  }

  @Test
  void theCallerKeepsADeletedEntityWhoseChangeStillFails() {
    shop.inEmptyView(() -> {
      Remark remark = shop.entities.find(Remark.class, 1L);
      shop.meanwhile("DELETE FROM Remark");
      guarded(shop, () -> assertThat(shop.entities.contains(remark)).isFalse());
      assertThat(shop.entities.contains(remark)).isTrue();
      assertThatThrownBy(() -> shop.write(() -> remark.stars++))
          .isInstanceOf(OptimisticLockingFailureException.class);
    });
  }

  @Test
  void aPartIsLeftAlone() {
    rivalAddsLine(shop);
    shop.inEmptyView(() -> {
      Purchase purchase = PartsTest.fetchDrafts(shop);
      guarded(shop, () -> assertThat(purchase.lines).hasSize(1));
    });
  }

  @Test
  void aReadOnlyEntityIsLeftAlone() {
    shop.inView(purchase -> {
      shop.entities.unwrap(Session.class).setReadOnly(purchase, true);
      purchase.total = -1;
      guarded(shop, () -> assertThat(purchase.total).isEqualTo(-1));
    });
  }

  @Test
  void aWholeCollectionIsOnlyBorrowed() {
    shop.inView(purchase -> {
      Hibernate.initialize(purchase.lines);
      rivalAddsLine(shop);
      for (Line line : purchase.lines) {
        guarded(shop, () -> line.price = purchase.lines.size());
      }
      assertThat(purchase.lines).hasSize(1);
    });
    assertThat(shop.number("SELECT price FROM Line WHERE id = 1")).isEqualTo(2);
  }

  @Test
  void oneThatTheWorkHasCapturedIsMerged() {
    shop.inView(purchase -> {
      List<Line> lines = purchase.lines;
      Hibernate.initialize(lines);
      rivalAddsLine(shop);
      guarded(shop, () -> lines.forEach(line -> line.price = 7));
    });
    assertThat(shop.number("SELECT sum(price) FROM Line")).isEqualTo(14);
  }

  @Test
  void theCallersCollectionDoesNotInsertADeletedElementAgain() {
    shop.inView(purchase -> {
      Hibernate.initialize(purchase.lines);
      shop.meanwhile("DELETE FROM Line");
      guarded(shop, () -> assertThat(shop.entities.find(Line.class, 1L)).isNull());
      shop.write(() -> {});
    });
    assertThat(shop.number("SELECT count(*) FROM Line")).isZero();
  }

  @Test
  void aChangeToADeletedEntityFails() {
    shop.inEmptyView(() -> {
      Remark remark = shop.entities.find(Remark.class, 1L);
      shop.meanwhile("DELETE FROM Remark");
      assertThatThrownBy(() -> guarded(shop, () -> remark.stars++))
          .isInstanceOf(OptimisticLockingFailureException.class);
    });
  }

  @Test
  void theWorkCanRestoreAnEntityWhoseRowIsOnlyHidden() {
    shop.meanwhile(
        """
        INSERT INTO Letter (id, deleted) VALUES (1, false);
        INSERT INTO Parcel (id, deleted) VALUES (1, false);
        INSERT INTO Voucher (id, uses) VALUES (1, 0)
        """);
    shop.inEmptyView(() -> {
      Letter letter = shop.entities.find(Letter.class, 1L);
      Parcel parcel = shop.entities.find(Parcel.class, 1L);
      Voucher voucher = shop.entities.find(Voucher.class, 1L);
      shop.write(() -> {
        letter.deleted = true;
        parcel.deleted = true;
        voucher.uses = 100;
      });
      guarded(
          shop,
          () -> {
            letter.deleted = false;
            parcel.deleted = false;
            voucher.uses = 1;
          });
    });
    assertThat(shop.number("SELECT count(*) FROM Letter WHERE NOT deleted")).isOne();
    assertThat(shop.number("SELECT count(*) FROM Parcel WHERE NOT deleted")).isOne();
    assertThat(shop.number("SELECT uses FROM Voucher")).isOne();
  }
}
