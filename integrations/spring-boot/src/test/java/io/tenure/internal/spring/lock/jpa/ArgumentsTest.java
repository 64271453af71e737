package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.internal.spring.lock.jpa.Shop.Declined;
import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.internal.spring.lock.jpa.Shop.Remark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.StaleObjectStateException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/// A rival deposits 100 between the caller's read and a locked method that is given the purchase.
@Tag("full")
class ArgumentsTest {
  @AutoClose private static final Shop shop = new Shop();

  private static final Consumer<Purchase> STORE_OLD_SUM = purchase -> purchase.total = 10;

  record Command(Purchase purchase) {}

  /// What the request has done before the call.
  enum Before {
    NOTHING,
    ANOTHER_LOCK;

    void run() {
      shop.meanwhile("UPDATE Purchase SET total = 100, version = version + 1");
      if (this == ANOTHER_LOCK) {
        shop.service.stock(() -> {});
      }
    }
  }

  @BeforeEach
  void reset() {
    shop.reset();
  }

  private static int total() {
    return shop.number("SELECT total FROM Purchase");
  }

  private static void assertRefused(Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOf(ObjectOptimisticLockingFailureException.class)
        .hasMessageContainingAll("Service.given", "Purchase", "pass the id");
    assertThat(total()).isEqualTo(100);
  }

  private static void assertCannotBeMerged(Purchase purchase) {
    Consumer<Purchase> store = STORE_OLD_SUM.andThen(shop.entities::merge);
    assertThatThrownBy(() -> shop.service.given(purchase, store))
        .hasRootCauseInstanceOf(StaleObjectStateException.class);
    assertThat(total()).isEqualTo(100);
  }

  static Stream<Named<Function<Purchase, Object>>> wrappers() {
    return Stream.of(
        Named.of("itself", purchase -> purchase),
        Named.of("a list", List::of),
        Named.of("an optional", Optional::of),
        Named.of("a record", Command::new));
  }

  @ParameterizedTest
  @MethodSource("wrappers")
  void aChangeFails(Function<Purchase, Object> wrapper) {
    shop.inView(purchase -> {
      Before.NOTHING.run();
      assertRefused(() -> shop.service.given(wrapper.apply(purchase), _ -> purchase.total = 10));
    });
  }

  @ParameterizedTest
  @EnumSource
  void aRemovalFails(Before before) {
    shop.inView(purchase -> {
      before.run();
      assertRefused(() -> shop.service.given(purchase, shop.entities::remove));
    });
  }

  @ParameterizedTest
  @EnumSource
  void aRetryWithTheSameObjectFailsToo(Before before) {
    shop.inView(purchase -> {
      before.run();
      assertRefused(() -> shop.service.given(purchase, STORE_OLD_SUM));
      assertCannotBeMerged(purchase);
    });
  }

  @ParameterizedTest
  @EnumSource
  void theCallerCannotSaveTheChangeOfAMethodWithoutATransaction(Before before) {
    shop.inView(purchase -> {
      before.run();
      shop.service.givenWithoutTransaction(purchase, STORE_OLD_SUM);
      assertRefused(() -> shop.write(() -> {}));
    });
  }

  @Test
  void suchAChangeCannotBeSavedInAnotherRequestEither() {
    List<Purchase> kept = new ArrayList<>();
    shop.inView(purchase -> {
      Before.NOTHING.run();
      shop.service.givenWithoutTransaction(purchase, STORE_OLD_SUM.andThen(kept::add));
    });
    assertCannotBeMerged(kept.getFirst());
  }

  @Test
  void aMethodThatClearsTheSessionCannotMergeItsArgument() {
    shop.inView(purchase -> {
      Before.NOTHING.run();
      shop.service.given(purchase, _ -> shop.entities.clear());
      assertCannotBeMerged(purchase);
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"NULL", "'written by each flush'"})
  void aMethodThatOnlyReadsGetsFreshValues(String memo) {
    shop.meanwhile("UPDATE Purchase SET memo = " + memo);
    shop.withPurchase(purchase -> {
      Before.NOTHING.run();
      shop.service.given(
          purchase,
          it -> {
            shop.entities.createQuery("FROM Remark WHERE stars = 9").getResultList();
            assertThat(it.total).isEqualTo(100);
          });
    });
    assertThat(total()).isEqualTo(100);
  }

  @Test
  void aMethodThatOnlyReadsAndThrowsLeavesTheCallersTransactionUsable() {
    shop.withPurchase(purchase -> {
      Before.NOTHING.run();
      Consumer<Purchase> decline =
          _ -> {
            throw new Declined();
          };
      assertThatThrownBy(() -> shop.service.given(purchase, decline)).isInstanceOf(Declined.class);
      shop.entities.find(Remark.class, 1L).stars = 3;
    });
    assertThat(shop.number("SELECT stars FROM Remark")).isEqualTo(3);
    assertThat(shop.number("SELECT version FROM Purchase")).isOne();
  }

  static Stream<Named<Consumer<Purchase>>> debits() {
    Consumer<Purchase> debit = purchase -> purchase.total -= 10;
    Consumer<Purchase> refresh = purchase -> shop.entities.refresh(purchase);
    return Stream.of(
        Named.of("by id", _ -> shop.service.locked(() -> debit.accept(shop.purchase()))),
        Named.of("in a lambda", purchase -> shop.service.locked(() -> debit.accept(purchase))),
        Named.of("after a refresh", it -> shop.service.given(it, refresh.andThen(debit))),
        Named.of(
            "given by a locked method",
            _ -> shop.service.stock(() -> shop.service.given(shop.purchase(), debit))),
        Named.of(
            "by id, from a method that was given it",
            it -> shop.service.given(it, _ -> shop.service.locked(() -> debit.accept(it)))));
  }

  @ParameterizedTest
  @MethodSource("debits")
  void otherDebitsSucceed(Consumer<Purchase> debit) {
    shop.inView(purchase -> {
      Before.NOTHING.run();
      debit.accept(purchase);
      shop.entities.clear();
      assertThat(purchase.version).isEqualTo(2);
    });
    assertThat(total()).isEqualTo(90);
  }

  @Test
  void withoutARivalTheMethodChangesItsArgument() {
    shop.inView(purchase -> {
      shop.service.given(purchase, it -> it.total++);
      shop.service.given(purchase, it -> it.total++);
    });
    assertThat(total()).isEqualTo(2);
  }
}
