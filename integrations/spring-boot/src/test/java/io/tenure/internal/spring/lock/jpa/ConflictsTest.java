package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.internal.spring.lock.jpa.Shop.Account;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.OptimisticLockingFailureException;

/// The caller holds collections and values that `equals` cannot compare with their rows.
@Tag("full")
class ConflictsTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.meanwhile(
        """
        DELETE FROM Account_labels;
        DELETE FROM Account_steps;
        DELETE FROM Account_settings;
        DELETE FROM Account;
        INSERT INTO Account (id, balance, photo) VALUES (1, 0, X'01');
        INSERT INTO Account_labels VALUES (1, 'old');
        INSERT INTO Account_steps (Account_id, steps_ORDER, steps) VALUES (1, 0, 'a'), (1, 1, 'b');
        INSERT INTO Account_settings (Account_id, settings_KEY, settings) VALUES (1, 'old', '1')
        """);
  }

  private static void withAccount(Consumer<Account> work) {
    shop.inEmptyView(() -> work.accept(shop.entities.find(Account.class, 1L)));
  }

  private static void assertEachLockIsRefused(String property) {
    for (int lock = 0; lock < 2; lock++) {
      assertThatThrownBy(() -> shop.service.stock(Assertions::fail))
          .isInstanceOf(OptimisticLockingFailureException.class)
          .hasMessageContaining("Account." + property);
    }
  }

  /// @param own what the caller does
  /// @param other what somebody else does to the same collection
  /// @param rows how many rows the caller leaves
  /// @param isConflict whether the two changes cannot be merged
  record Edit(String property, Consumer<Account> own, String other, int rows, boolean isConflict) {
    @Override
    public String toString() {
      return other;
    }
  }

  static List<Edit> edits() {
    return List.of(
        new Edit("labels", it -> it.labels.add("own"), "DELETE FROM Account_labels", 2, false),
        new Edit(
            "labels",
            it -> it.labels = new HashSet<>(it.labels),
            "UPDATE Account_labels SET labels = 'new'",
            1,
            true),
        new Edit(
            "steps",
            it -> it.steps.removeFirst(),
            "UPDATE Account_steps SET steps = CASE steps WHEN 'a' THEN 'b' ELSE 'a' END",
            1,
            true),
        new Edit(
            "steps",
            it -> it.steps.set(1, "own"),
            "UPDATE Account_steps SET steps = 'new' WHERE steps = 'a'",
            2,
            true),
        new Edit(
            "labels", it -> it.labels.clear(), "UPDATE Account_labels SET labels = 'new'", 0, true),
        new Edit(
            "settings",
            it -> it.settings.put("own", "1"),
            "UPDATE Account_settings SET settings_KEY = 'own', settings = '2'",
            2,
            true),
        new Edit(
            "settings",
            it -> it.settings.put("own", "1"),
            "UPDATE Account_settings SET settings_KEY = 'new'",
            2,
            false));
  }

  static Stream<Edit> conflicts() {
    return edits().stream().filter(Edit::isConflict);
  }

  @ParameterizedTest
  @MethodSource("conflicts")
  void twoChangesOfOneElementOrOfAnIndexedOrReplacedCollectionAreAConflict(Edit edit) {
    withAccount(account -> {
      edit.own().accept(account);
      shop.meanwhile("UPDATE Account SET balance = 100; " + edit.other());

      assertEachLockIsRefused(edit.property());
    });
  }

  @Test
  void changesOfDifferentElementsAreMerged() {
    withAccount(account -> {
      account.labels.add("own");
      account.settings.put("own", "1");
      shop.meanwhile(
          "DELETE FROM Account_labels; UPDATE Account_settings SET settings_KEY = 'new'");
      shop.service.locked(() -> {});
    });
    assertThat(shop.jdbc.queryForList("SELECT labels FROM Account_labels", String.class))
        .containsOnly("own");
    assertThat(shop.jdbc.queryForList("SELECT settings_KEY FROM Account_settings", String.class))
        .containsOnly("own", "new");
  }

  @Test
  void aRefusalRepeatsUnderTheLockThatTheTransactionHasKept() {
    shop.transaction.executeWithoutResult(status -> {
      shop.entities.find(Account.class, 1L).balance = 10;
      shop.meanwhile("UPDATE Account SET balance = 100");

      assertEachLockIsRefused("balance");
      status.setRollbackOnly();
    });
  }

  @ParameterizedTest
  @MethodSource("edits")
  void aCollectionThatOnlyTheCallerHasChangedIsStored(Edit edit) {
    withAccount(account -> {
      edit.own().accept(account);
      shop.meanwhile("UPDATE Account SET balance = 100");
      shop.service.locked(() -> account.balance += 10);
    });
    assertThat(shop.number("SELECT balance FROM Account")).isEqualTo(110);
    assertThat(shop.number("SELECT count(*) FROM Account_" + edit.property()))
        .isEqualTo(edit.rows());
  }

  @Test
  void anEncryptedValueThatOnlyARivalHasChangedIsRefreshed() {
    shop.meanwhile("UPDATE Account SET secret = 'salt:old'");
    withAccount(account -> {
      shop.meanwhile("UPDATE Account SET secret = 'pepper:new'");
      shop.service.locked(() -> account.secret.text += " and own");
    });
    assertThat(shop.jdbc.queryForObject("SELECT secret FROM Account", String.class))
        .endsWith(":new and own");
  }

  @Test
  void anEncryptedValueThatBothHaveChangedIsAConflict() {
    shop.meanwhile("UPDATE Account SET secret = 'salt:old'");
    withAccount(account -> {
      account.secret.text = "own";
      shop.meanwhile("UPDATE Account SET secret = 'pepper:new'");

      assertEachLockIsRefused("secret");
    });
  }

  @Test
  void aColumnThatOnlyTheDatabaseWritesShowsNoOtherWriter() {
    shop.meanwhile("UPDATE Account SET secret = 'salt:old'");
    withAccount(account -> {
      shop.meanwhile("UPDATE Account SET created = 1");
      shop.service.locked(() -> account.secret.text = "own");
    });
    assertThat(shop.number("SELECT count(*) FROM Account WHERE secret LIKE '%:own'")).isOne();
  }

  @Test
  void aReplacedLargeObjectIsAConflictIfItsRowHasChanged() {
    withAccount(account -> {
      account.photo = null;
      shop.service.stock(() -> {});
      shop.meanwhile("UPDATE Account SET balance = 100, photo = X'02'");

      assertEachLockIsRefused("photo");
    });
  }

  /// The second statement stands for a column of the type jsonb, which sorts the keys.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"b":1,"a":2}             | {"a":2,"b":1}             | false
          [{"m":{"b":"},","a":[]}}] | [{"m":{"a":[],"b":"},"}}] | false
          {"b":"\\",","a":2}        | {"a":2,"b":"\\","}        | false
          {"a":1,"b":2}             | {"a":2,"b":1}             | true
          {"a":[1,2]}               | {"a":[2,1]}               | true
          [{"a":1},{"b":1}]         | [{"b":1},{"a":1}]         | true
          {"a":{"x":1},"b":{"y":1}} | {"a":{"y":1},"b":{"x":1}} | true
          {"a","b"}                 | {"b","a"}                 | true
          ] one                     | ] other                   | true
          """)
  void onlyTheOrderOfKeysInJsonIsNoChange(String written, String stored, boolean isConflict) {
    shop.jdbc.update("UPDATE Account SET draft = ?", written);
    withAccount(account -> {
      shop.jdbc.update("UPDATE Account SET draft = ?", stored);
      account.draft.text = "own";
      if (isConflict) {
        assertEachLockIsRefused("draft");
      } else {
        shop.service.locked(() -> {});
      }
    });
    assertThat(shop.jdbc.queryForObject("SELECT draft FROM Account", String.class))
        .isEqualTo(isConflict ? stored : "own");
  }
}
