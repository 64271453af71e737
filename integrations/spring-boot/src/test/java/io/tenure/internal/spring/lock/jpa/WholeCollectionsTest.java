package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.internal.spring.lock.jpa.Shop.Line;
import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.internal.spring.lock.jpa.Shop.Remark;
import io.tenure.internal.spring.lock.jpa.Shop.Voucher;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;

/// The caller has loaded a whole collection, and a rival changes it before a lock.
@Tag("full")
class WholeCollectionsTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
  }

  private static void afterRivalsAdditions(Consumer<Purchase> work) {
    shop.withPurchase(purchase -> {
      Hibernate.initialize(purchase.lines);
      Hibernate.initialize(purchase.remarks);
      shop.meanwhile("INSERT INTO Line (id, version, purchase_id) VALUES (2, 0, 1)");
      shop.meanwhile("INSERT INTO Remark (id, stars, owner) VALUES (2, 0, 1)");
      work.accept(purchase);
    });
  }

  private static boolean isIntact() {
    return shop.number("SELECT count(*) FROM Line, Remark WHERE stars = 0") == 4;
  }

  static Stream<Named<Consumer<Purchase>>> changes() {
    return Stream.of(
        Named.of("orphans", purchase -> purchase.lines.clear()),
        Named.of("a cascade", purchase -> shop.entities.remove(purchase)),
        Named.of("no cascade", purchase -> purchase.remarks.removeIf(remark -> remark.id == 2)),
        Named.of("an update", purchase -> purchase.remarks.forEach(remark -> remark.stars++)));
  }

  private static void assertRefused(Runnable request) {
    assertThatThrownBy(request::run)
        .isInstanceOf(OptimisticLockingFailureException.class)
        .hasMessageContainingAll("an element of", "inside a locked @Transactional method");
    assertThat(isIntact()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("changes")
  void theCallerCannotChangeTheRivalsElement(Consumer<Purchase> change) {
    assertRefused(() ->
        afterRivalsAdditions(purchase -> {
          shop.service.stock(() -> {});
          change.accept(purchase);
          shop.service.locked(() -> {});
        }));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void norCanAnOuterLockedMethod(Consumer<Purchase> change) {
    assertRefused(() ->
        shop.service.locked(() ->
            afterRivalsAdditions(purchase -> {
              shop.service.stock(() -> {});
              change.accept(purchase);
            })));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLockedMethodCanEvenIfItThrows(boolean isAfterAnotherLock) {
    afterRivalsAdditions(purchase -> {
      if (isAfterAnotherLock) {
        shop.service.stock(() -> {});
      }
      shop.declined(() -> {
        purchase.lines.clear();
        purchase.remarks.forEach(remark -> remark.stars++);
      });
    });
    assertThat(shop.number("SELECT count(*) FROM Line")).isZero();
    assertThat(shop.number("SELECT sum(stars) FROM Remark")).isEqualTo(2);
  }

  @Test
  void theCallerMayChangeWhatItHasLoadedItself() {
    afterRivalsAdditions(purchase -> {
      Remark second = shop.entities.find(Remark.class, 2L);
      shop.service.stock(() -> {});
      assertThat(purchase.remarks).contains(second);
      second.stars = 5;
      purchase.lines.removeIf(line -> line.id == 1);
    });
    assertThat(shop.number("SELECT sum(stars) FROM Remark")).isEqualTo(5);
    assertThat(shop.number("SELECT id FROM Line")).isEqualTo(2);
  }

  @Test
  void theCallersAdditionsAndRemovalsAreMergedInPlace() {
    afterRivalsAdditions(purchase -> {
      List<Line> lines = purchase.lines;
      lines.clear();
      lines.add(Shop.line(purchase, 3));
      shop.service.stock(() -> {});
      assertThat(lines).isSameAs(purchase.lines).extracting(it -> it.id).containsExactly(2L, 3L);
    });
    assertThat(shop.jdbc.queryForList("SELECT id FROM Line", Integer.class)).containsOnly(2, 3);
  }

  @Test
  void anAddedElementThatHasItsRowAlreadyIsNotListedTwice() {
    shop.inView(purchase -> {
      Hibernate.initialize(purchase.lines);
      Line line = Shop.line(purchase, 2);
      shop.write(() -> shop.entities.persist(line));
      purchase.lines.add(line);
      shop.service.locked(() -> assertThat(purchase.lines).hasSize(2));
    });
  }

  @Test
  void aListThatIsWrittenAsAWholeLosesNoElement() {
    shop.withPurchase(purchase -> {
      purchase.tags.add("caller");
      shop.meanwhile("INSERT INTO Purchase_tags VALUES (1, 'rival')");
      shop.service.locked(() -> purchase.tags.add("method"));
    });
    assertThat(shop.jdbc.queryForList("SELECT tags FROM Purchase_tags", String.class))
        .containsExactlyInAnyOrder("gift", "caller", "rival", "method");
  }

  @Test
  void aSetFindsAnElementWhoseHashCodeHasChanged() {
    shop.meanwhile("INSERT INTO Voucher (id, uses, purchase) VALUES (1, 0, 1)");
    shop.withPurchase(purchase -> {
      Voucher voucher = purchase.vouchers.iterator().next();
      shop.meanwhile("UPDATE Voucher SET uses = 5");
      shop.service.locked(() -> purchase.vouchers.remove(voucher));
    });
    assertThat(shop.number("SELECT count(purchase) FROM Voucher")).isZero();
  }

  @Test
  void anArrayIsRefusedOnlyIfItDiffers() {
    shop.meanwhile("INSERT INTO Voucher (id, uses) VALUES (1, 0)");
    shop.meanwhile("INSERT INTO Voucher_codes (Voucher_id, codes_ORDER, codes) VALUES (1, 0, 'a')");
    shop.inEmptyView(() -> {
      Voucher voucher = shop.entities.find(Voucher.class, 1L);
      String[] codes = voucher.codes;
      shop.service.locked(() -> assertThat(voucher.codes).isSameAs(codes));
      shop.meanwhile("UPDATE Voucher_codes SET codes = 'b'");

      assertThatThrownBy(() -> shop.service.stock(Assertions::fail))
          .isInstanceOf(OptimisticLockingFailureException.class)
          .hasMessageContaining("Voucher.codes");
    });
  }

  @Test
  void aRefusalLetsNoCascadeInsertADeletedElementAgain() {
    shop.meanwhile("INSERT INTO Voucher (id, uses) VALUES (1, 0)");
    shop.inEmptyView(() -> {
      shop.entities.find(Voucher.class, 1L);
      Hibernate.initialize(shop.purchase().lines);
      shop.meanwhile(
          "DELETE FROM Line; INSERT INTO Voucher_codes (Voucher_id, codes_ORDER, codes) VALUES (1, 0, 'a')");

      assertThatThrownBy(() -> shop.service.stock(Assertions::fail))
          .hasMessageContaining("Voucher.codes");
      shop.write(() -> {});
    });
    assertThat(shop.number("SELECT count(*) FROM Line")).isZero();
  }
}
