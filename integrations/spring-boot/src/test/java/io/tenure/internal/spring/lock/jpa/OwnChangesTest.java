package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.tenure.internal.spring.lock.jpa.Shop.Account;
import io.tenure.internal.spring.lock.jpa.Shop.Coupon;
import jakarta.persistence.LockModeType;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionTemplate;

/// An entity without a version has unflushed changes when a call takes a new lock.
@Tag("full")
class OwnChangesTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
    shop.meanwhile(
        "DELETE FROM Card; DELETE FROM Account_labels; DELETE FROM Account; DELETE FROM Coupon");
    shop.meanwhile("INSERT INTO Coupon (id) VALUES (101), (102)");
    shop.meanwhile(
        "INSERT INTO Account (id, balance, opened, amount, coupon_id, reason, photo, draft) VALUES (1, 0, TIMESTAMP '2020-01-01 00:00:00.5', 1.23, 101, 101, X'01', 'Dear')");
  }

  private static void withAccount(Consumer<Account> work) {
    shop.transaction.executeWithoutResult(_ -> work.accept(shop.entities.find(Account.class, 1L)));
  }

  private static Coupon coupon(long id) {
    return shop.entities.getReference(Coupon.class, id);
  }

  private static void assertStored(String condition) {
    assertThat(shop.number("SELECT count(*) FROM Account WHERE " + condition))
        .as(condition)
        .isOne();
  }

  private static void assertRefused(String property, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOf(OptimisticLockingFailureException.class)
        .hasMessageContainingAll("Service.", "Account." + property, "put @WithLock on the method");
  }

  /// @param own what the caller does
  /// @param stored how the row shows that
  /// @param other what somebody else does to the same property
  record Edit(String property, Consumer<Account> own, String stored, String other) {
    @Override
    public String toString() {
      return stored + " and " + other;
    }
  }

  static List<Edit> edits() {
    return List.of(
        new Edit("balance", it -> it.balance += 1, "balance = 1", "balance = 100"),
        new Edit("balance", it -> it.balance += 100, "balance = 100", "balance = 100"),
        new Edit("note", it -> it.note = "seen", "note = 'seen'", "note = 'other'"),
        new Edit(
            "opened",
            it -> it.opened = null,
            "opened IS NULL",
            "opened = TIMESTAMP '2021-01-01 00:00:00'"),
        new Edit("opened", it -> it.opened = Instant.EPOCH, "YEAR(opened) < 2000", "opened = NULL"),
        new Edit("coupon", it -> it.coupon = null, "coupon_id IS NULL", "coupon_id = 102"),
        new Edit("coupon", it -> it.coupon = coupon(102), "coupon_id = 102", "coupon_id = NULL"),
        new Edit(
            "draft", it -> it.draft.text += " Sir", "draft = 'Dear Sir'", "draft = 'Dear Madam'"),
        new Edit(
            "overdraft",
            it -> it.overdraft.amount = BigDecimal.TEN,
            "amount = 10",
            "amount = 1.24"),
        new Edit(
            "overdraft", it -> it.overdraft.amount = BigDecimal.TEN, "amount = 10", "reason = 102"),
        new Edit("overdraft", it -> it.overdraft.reason = null, "reason IS NULL", "city = 'Basel'"),
        new Edit(
            "overdraft",
            it -> it.overdraft.reason = null,
            "reason IS NULL",
            "expires = TIMESTAMP '2021-01-01 00:00:00'"),
        new Edit("overdraft", it -> it.overdraft = null, "amount IS NULL", "amount = 5"),
        new Edit(
            "overdraft",
            it -> it.overdraft.reason = coupon(102),
            "reason = 102",
            "amount = NULL, reason = NULL"));
  }

  @ParameterizedTest
  @MethodSource("edits")
  void twoChangesOfOnePropertyRefuseEachLockBeforeItsMethodRuns(Edit edit) {
    shop.inEmptyView(() -> {
      edit.own().accept(shop.entities.find(Account.class, 1L));
      shop.meanwhile("UPDATE Account SET " + edit.other());

      assertRefused(edit.property(), () -> shop.service.stock(Assertions::fail));
      assertRefused(edit.property(), () -> shop.service.locked(Assertions::fail));
    });
    assertStored(edit.other().replace("= NULL", "IS NULL").replace(",", " AND"));
  }

  @ParameterizedTest
  @MethodSource("edits")
  void changesOfDifferentPropertiesAreAllStored(Edit edit) {
    for (Edit other : edits()) {
      if (!other.property().equals(edit.property())) {
        reset();
        withAccount(account -> {
          edit.own().accept(account);
          shop.meanwhile("UPDATE Account SET " + other.other());
          shop.service.locked(() -> {});
        });
        assertStored(edit.stored());
        assertStored(other.other().replace("= NULL", "IS NULL").replace(",", " AND"));
      }
    }
  }

  @Test
  void theMethodSeesTheOthersDepositAndNothingIsFlushedBeforeIt() {
    withAccount(account -> {
      account.note = "seen";
      shop.meanwhile("UPDATE Account SET balance = 100");
      shop.service.locked(() -> {
        assertThat(shop.number("SELECT count(note) FROM Account")).isZero();
        account.balance += 10;
      });
    });
    assertStored("balance = 110 AND note = 'seen'");
  }

  @Test
  void aLaterLockFindsAConflictThatFollowsARefresh() {
    shop.inEmptyView(() -> {
      shop.entities.find(Account.class, 1L).balance += 1;
      shop.meanwhile("UPDATE Account SET note = 'other'");
      shop.service.stock(() -> {});
      shop.meanwhile("UPDATE Account SET balance = 100");

      assertRefused("balance", () -> shop.service.locked(Assertions::fail));
    });
  }

  @Test
  void aDepositBetweenTheComparisonAndTheRefreshIsFoundByTheNextLock() {
    shop.inEmptyView(() -> {
      shop.entities.find(Account.class, 1L).balance += 1;
      shop.meanwhile("UPDATE Account SET note = 'other'");
      Account.afterNextLoad.set(() -> shop.meanwhile("UPDATE Account SET balance = 100"));
      shop.service.stock(() -> {});

      assertRefused("balance", () -> shop.service.locked(Assertions::fail));
    });
  }

  @Test
  void aDeletedRowNeverDropsTheCallersChangeSilently() {
    Runnable delete = () -> shop.meanwhile("DELETE FROM Account");
    for (Runnable other : List.<Runnable>of(delete, () -> Account.afterNextLoad.set(delete))) {
      reset();
      assertThatThrownBy(() ->
              withAccount(account -> {
                account.note = "seen";
                shop.meanwhile("UPDATE Account SET balance = 100");
                other.run();
                shop.service.locked(() -> {});
              }))
          .isInstanceOf(OptimisticLockingFailureException.class);
    }
  }

  @Test
  void ofTwoTimesTheLaterWriteWins() {
    withAccount(account -> {
      account.opened = Instant.EPOCH;
      shop.meanwhile("UPDATE Account SET opened = TIMESTAMP '2021-01-01 00:00:00', balance = 100");
      shop.service.locked(() -> account.balance += 10);
    });
    assertStored("balance = 110 AND YEAR(opened) < 2000");
  }

  @Test
  void theMethodCanGiveATimeItsOldValueAgain() {
    // A draft would make each flush write all columns.
    shop.meanwhile("UPDATE Account SET draft = NULL");
    withAccount(account -> {
      Instant old = account.opened;
      account.opened = Instant.EPOCH;
      shop.meanwhile("UPDATE Account SET opened = TIMESTAMP '2022-06-01 00:00:00'");
      shop.service.locked(() -> account.opened = old);
    });
    assertStored("YEAR(opened) BETWEEN 2019 AND 2020");
  }

  @Test
  void onlyAChangedRowRunsPostLoadAgainWhichSeesItsValues() {
    withAccount(account -> {
      account.balance = 5;
      account.balanceAtLoad = 5;
      shop.service.stock(() -> assertThat(account.balanceAtLoad).isEqualTo(5));

      shop.meanwhile("UPDATE Account SET note = 'other'");
      shop.service.locked(() -> assertThat(account.balanceAtLoad).isZero());
    });
    assertStored("balance = 5 AND note = 'other'");
  }

  @Test
  void anEntityThatAgreesWithItsRowKeepsATransientValue() {
    withAccount(account -> {
      account.balanceAtLoad = -20;
      shop.service.locked(() -> account.balance = account.balanceAtLoad);
    });
    assertStored("balance = -20");
  }

  @Test
  void theValuesThatTheCallerHoldsStayTracked() {
    withAccount(account -> {
      Shop.Limit overdraft = account.overdraft;
      Shop.Draft draft = account.draft;
      overdraft.amount = BigDecimal.TEN;
      shop.meanwhile("UPDATE Account SET balance = 100");
      shop.service.locked(() -> {});
      overdraft.reason = null;
      draft.text = "Hello";
    });
    assertStored("balance = 100 AND amount = 10 AND reason IS NULL AND draft = 'Hello'");
  }

  @Test
  void anUntouchedEmbeddableWithAValueWithoutEqualsIsRefreshedByEachLock() {
    shop.meanwhile("UPDATE Account SET terms = 'usual'");
    shop.inEmptyView(() -> {
      Account account = shop.entities.find(Account.class, 1L);
      for (int amount : List.of(5, 6)) {
        shop.meanwhile("UPDATE Account SET amount = " + amount);
        shop.service.stock(() -> assertThat(account.overdraft.amount.intValue()).isEqualTo(amount));
      }
    });
  }

  @Test
  void aChangeToAValueThatTheRefreshHasReplacedFails() {
    assertThatThrownBy(() ->
            withAccount(account -> {
              Shop.Draft draft = account.draft;
              shop.meanwhile("UPDATE Account SET draft = 'other'");
              shop.service.locked(() -> draft.text = "Hello");
            }))
        .hasMessageContaining("Account.draft cannot be saved");
  }

  static Stream<Arguments> changesOfOtherTables() {
    Consumer<Account> newCard =
        account -> {
          account.card = new Shop.Card();
          account.card.account = account;
        };
    return Stream.of(
        arguments((Consumer<Account>) it -> it.labels.add("new"), "Account_labels", 2),
        arguments((Consumer<Account>) it -> it.labels = new HashSet<>(), "Account_labels", 0),
        arguments((Consumer<Account>) it -> it.labels = null, "Account_labels", 0),
        arguments(newCard, "Card", 1));
  }

  @ParameterizedTest
  @MethodSource("changesOfOtherTables")
  void changesOfOtherTablesSurvive(Consumer<Account> change, String table, int rows) {
    for (int balance : List.of(0, 100)) {
      reset();
      // Without a draft, the entity is not dirty for Hibernate.
      shop.meanwhile(
          "UPDATE Account SET draft = NULL; INSERT INTO Account_labels VALUES (1, 'old')");
      withAccount(account -> {
        change.accept(account);
        shop.meanwhile("UPDATE Account SET balance = " + balance);
        shop.service.locked(() -> account.balance += 10);
      });
      assertStored("balance = " + (balance + 10));
      assertThat(shop.number("SELECT count(*) FROM " + table)).isEqualTo(rows);
    }
  }

  @Test
  void anInverseSideThatTheRequestHasStoredIsNoConflict() {
    shop.meanwhile("UPDATE Account SET draft = NULL");
    shop.inEmptyView(() -> {
      Account account = shop.entities.find(Account.class, 1L);
      shop.transaction.executeWithoutResult(_ -> {
        account.card = new Shop.Card();
        account.card.account = account;
      });
      shop.meanwhile("UPDATE Account SET balance = 100");
      shop.service.locked(() -> account.balance += 10);
    });
    assertStored("balance = 110");
  }

  @Test
  void aRemovedReferenceStaysRemoved() {
    shop.meanwhile("UPDATE Account SET reason = NULL");
    withAccount(account -> {
      Coupon coupon = account.coupon;
      account.coupon = null;
      shop.entities.remove(coupon);
      shop.meanwhile("UPDATE Account SET balance = 100");
      shop.service.locked(() -> account.balance += 10);
    });
    assertStored("balance = 110 AND coupon_id IS NULL");
    assertThat(shop.number("SELECT count(*) FROM Coupon")).isOne();
  }

  @Test
  void aReadOnlyTransactionOfTheRequestKeepsItsChanges() {
    var reading = new TransactionTemplate(shop.transaction.getTransactionManager());
    reading.setReadOnly(true);
    shop.inEmptyView(() -> {
      Account account = shop.entities.find(Account.class, 1L);
      account.note = "seen";
      shop.meanwhile("UPDATE Account SET balance = 100");
      reading.executeWithoutResult(_ -> {
        shop.entities.unwrap(Session.class).setDefaultReadOnly(true);
        shop.service.stock(() -> assertThat(account.balance).isEqualTo(100));
      });
      shop.transaction.executeWithoutResult(_ -> {});
    });
    assertStored("balance = 100 AND note = 'seen'");
  }

  @Test
  void concurrentDepositsBesideChangesOfTheCallerAreExact() {
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      Runnable request =
          () ->
              withAccount(account -> {
                account.opened = Instant.now();
                shop.service.locked(() -> account.balance += 10);
              });
      Stream.generate(() -> CompletableFuture.runAsync(request, threads))
          .limit(40)
          .toList()
          .forEach(CompletableFuture::join);
    }
    assertStored("balance = 400");
  }

  @Test
  void whatAnEarlierTransactionOfTheRequestHasWrittenIsNoChange() {
    Account account = new Account();
    account.id = 2;
    shop.inEmptyView(() -> {
      shop.transaction.executeWithoutResult(_ -> {
        account.overdraft.reason = shop.entities.getReference(Coupon.class, 101L);
        account.overdraft.expires = account.opened;
        shop.entities.persist(account);
      });
      shop.meanwhile("UPDATE Account SET created = 1, granted = 1");
      account.opened = null;
      account.overdraft.reason = null;
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account WHERE id = 2")).isEqualTo(10);
  }

  /// The statement stands for a trigger.
  @Test
  void aRowThatTheTransactionHasWrittenHasNoOtherWriter() {
    withAccount(account -> {
      account.note = "flushed";
      shop.entities.flush();
      shop.entities.createNativeQuery("UPDATE Account SET note = 'FLUSHED'").executeUpdate();
      account.balance = 1;
      account.note = "again";
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account")).isEqualTo(11);
  }

  @Test
  void norHasARowThatTheTransactionHasLocked() {
    withAccount(account -> {
      shop.entities.lock(account, LockModeType.PESSIMISTIC_WRITE);
      shop.entities
          .createNativeQuery("UPDATE Account SET note = 'own', balance = 1")
          .executeUpdate();
      account.note = "again";
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account")).isEqualTo(11);
  }

  static Stream<Arguments> values() {
    Instant second = Instant.ofEpochSecond(100);
    return Stream.of(
        arguments(new BigDecimal("1.235"), new BigDecimal("1.24"), true),
        arguments(new BigDecimal("1.23"), new BigDecimal("1.24"), false),
        arguments(new BigDecimal("1.2"), new BigDecimal("1.24"), false),
        arguments(1.234, 1.23, true),
        arguments(99.99, 100.0, false),
        arguments(10_000_001.0, 1e7, false),
        arguments(Double.NaN, 1.0, false),
        arguments(second.plusNanos(123_456_789), second.plusNanos(123_457_000), true),
        arguments(second.plusMillis(600), second.plusSeconds(1), true),
        arguments(second.plusMillis(600), second, true),
        arguments(second.plusMillis(600), second.plusMillis(700), false),
        arguments(second.plusMillis(124), second.plusMillis(120), true),
        arguments(second.plusMillis(140), second.plusMillis(100), true),
        arguments(second.plusMillis(140), second.plusMillis(120), false),
        arguments(second.plusMillis(124), second.plusMillis(121), false),
        arguments(second, second.plusSeconds(1), false),
        arguments(new Date(1_600), new Timestamp(2_000), true),
        arguments(LocalTime.NOON.plusNanos(400_000_000), LocalTime.NOON, true),
        arguments(
            OffsetDateTime.parse("2020-01-01T01:00+01:00"),
            OffsetDateTime.parse("2020-01-01T00:00Z"),
            true),
        arguments(LocalDate.of(2020, 1, 1), LocalDate.of(2020, 1, 2), false),
        arguments("ab", "ab  ", true),
        arguments("ab", "abc", false));
  }

  @ParameterizedTest
  @MethodSource("values")
  void onlyRoundingAndPaddingAreNoChange(Object written, Object stored, boolean isAdjusted) {
    assertThat(Rounding.explains(written, stored)).isEqualTo(isAdjusted);
  }
}
