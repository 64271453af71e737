package io.tenure.internal.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.tenure.internal.spring.lock.Shop.Account;
import jakarta.persistence.LockModeType;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;

/** An entity without a version has unflushed changes when a call takes a new lock. */
@Tag("full")
class OutdatedRowsTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
    shop.meanwhile("DELETE FROM Account_labels; DELETE FROM Account; DELETE FROM Coupon");
    shop.meanwhile("INSERT INTO Coupon (id) VALUES (101), (102)");
    shop.meanwhile(
        "INSERT INTO Account (id, balance, opened, amount, coupon_id, reason, photo) VALUES (1, 0, TIMESTAMP '2020-01-01 00:00:00.5', 1.23, 101, 101, X'01')");
  }

  private static void withAccount(Consumer<Account> work) {
    shop.transaction.executeWithoutResult(
        status -> work.accept(shop.entities.find(Account.class, 1L)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "balance = 500",
        "note = 'other'",
        "opened = DATEADD(MILLISECOND, 300, opened)",
        "amount = 1.24",
        "coupon_id = 102",
        "reason = 102",
        "city = 'Basel'",
        "amount = NULL, reason = NULL"
      })
  void theCallIsRefusedIfTheRowHasChangedToo(String change) {
    Consumer<Account> request =
        account -> {
          account.note = "seen";
          shop.meanwhile("UPDATE Account SET " + change);
          shop.service.locked(() -> account.balance += 10);
        };

    assertThatThrownBy(() -> withAccount(request))
        .isInstanceOf(OptimisticLockingFailureException.class)
        .hasMessageContainingAll("Service.locked", "Account", "put @WithLock on the method");
    assertThat(shop.number("SELECT count(*) FROM Account WHERE note = 'seen'")).isZero();
  }

  @Test
  void theCallRunsIfTheRowHasNotChanged() {
    withAccount(account -> {
      account.note = "seen";
      account.labels.add("new");
      shop.service.locked(() -> {
        assertThat(shop.number("SELECT count(note) FROM Account")).isZero();
        account.balance += 10;
      });
    });
    assertThat(shop.number("SELECT balance FROM Account WHERE note = 'seen'")).isEqualTo(10);
  }

  @Test
  void aMutableValueWithoutEqualsIsNoChange() {
    shop.meanwhile("UPDATE Account SET draft = 'Dear customer'");
    withAccount(account -> {
      account.note = "seen";
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account")).isEqualTo(10);
  }

  @Test
  void whatAnEarlierTransactionOfTheRequestHasWrittenIsNoChange() {
    Account account = new Account();
    account.id = 2;
    shop.inEmptyView(() -> {
      shop.transaction.executeWithoutResult(status -> {
        account.overdraft.reason = shop.entities.getReference(Shop.Coupon.class, 101L);
        shop.entities.persist(account);
      });
      shop.meanwhile("UPDATE Account SET created = 1, granted = 1");
      account.note = "seen";
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account WHERE id = 2")).isEqualTo(10);
  }

  /** The statement stands for a trigger. */
  @Test
  void aRowThatTheTransactionHasWrittenHasNoOtherWriter() {
    withAccount(account -> {
      account.note = "flushed";
      shop.entities.flush();
      shop.entities.createNativeQuery("UPDATE Account SET note = 'FLUSHED'").executeUpdate();
      account.balance = 1;
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account")).isEqualTo(11);
  }

  @Test
  void norHasARowThatTheTransactionHasLocked() {
    withAccount(account -> {
      shop.entities.lock(account, LockModeType.PESSIMISTIC_WRITE);
      shop.entities.createNativeQuery("UPDATE Account SET note = 'own'").executeUpdate();
      account.balance = 1;
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account")).isEqualTo(11);
  }

  @Test
  void anEntityAsAKeyLoadsNothingAndItsProxyHidesNoIdentity() {
    withAccount(account -> {
      assertThat(UnstableParts.find(account, "Account[id=1, note=null]")).isEmpty();
      assertThat(Hibernate.isInitialized(account.labels)).isFalse();

      Object proxy = shop.entities.getReference(Shop.Remark.class, 1L);
      assertThat(UnstableParts.find(proxy, proxy.toString())).isPresent();
    });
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
