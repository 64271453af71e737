package io.tenure.internal.spring.lock.jpa;

import static io.tenure.internal.spring.lock.jpa.GuardedWorkTest.guarded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.internal.spring.lock.jpa.Shop.Account;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;

/// The caller has set a value in memory that the row has too, from its own update or a rival's.
@Tag("full")
class BulkUpdatesTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
    shop.meanwhile("DELETE FROM Account; INSERT INTO Account (id, balance) VALUES (1, 0)");
  }

  private static void update(String query) {
    shop.write(() -> shop.entities.createQuery(query).executeUpdate());
  }

  private static void withAccount(Consumer<Account> work) {
    shop.inEmptyView(() -> work.accept(shop.entities.find(Account.class, 1L)));
  }

  private static void assertThatALockIsRefused() {
    assertThatThrownBy(() -> shop.service.stock(Assertions::fail))
        .isInstanceOf(OptimisticLockingFailureException.class);
  }

  @Test
  void aVersionThatHasNotMovedShowsThatThereIsNoRival() {
    shop.inView(purchase -> {
      update("update Purchase set total = total + 10");
      purchase.total += 10;
      shop.service.locked(() -> purchase.total--);

      update("update Purchase set total = total + 10");
      purchase.total += 10;
      guarded(shop, () -> purchase.total--);
    });
    assertThat(shop.number("SELECT total FROM Purchase")).isEqualTo(18);
  }

  @ParameterizedTest
  @ValueSource(strings = {"total = 10, version = 1", "total = 20", "views = 1"})
  void aMovedVersionAnotherValueAndAColumnOutsideTheVersionAreConflicts(String change) {
    shop.inView(purchase -> {
      purchase.total += 10;
      purchase.views++;
      shop.meanwhile("UPDATE Purchase SET " + change);
      assertThatALockIsRefused();
    });
  }

  @Test
  void withoutAVersionAnEqualStatusMayBeARivalsClaim() {
    withAccount(account -> {
      update("update Account set note = 'busy' where note is null");
      account.note = "busy";
      assertThatALockIsRefused();
      assertThatThrownBy(() -> guarded(shop, Assertions::fail))
          .hasMessageContaining("EntityManager.refresh");
    });
  }

  @Test
  void anEntityThatIsRefreshedAfterTheUpdateIsAccepted() {
    withAccount(account -> {
      update("update Account set note = 'busy' where note is null");
      shop.write(() -> shop.entities.refresh(account));
      guarded(shop, () -> account.note = "done");
    });
    assertThat(shop.number("SELECT count(*) FROM Account WHERE note = 'done'")).isOne();
  }

  @Test
  void twoEqualDepositsAreRefusedWithAdviceThatFitsGuardedWork() {
    withAccount(account -> {
      account.balance += 10;
      shop.meanwhile("UPDATE Account SET balance = balance + 10");
      assertThatThrownBy(() -> guarded(shop, Assertions::fail))
          .hasMessageContainingAll("Account.balance", "inside the work")
          .hasMessageNotContaining("@WithLock");
    });
  }
}
