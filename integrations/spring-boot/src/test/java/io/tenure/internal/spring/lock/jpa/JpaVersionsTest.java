package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.persistence.LockModeType;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.OptimisticLockingFailureException;

/// Another transaction updates a purchase between the caller's read and a locked call.
@Tag("full")
class JpaVersionsTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
  }

  private static void update() {
    shop.meanwhile("UPDATE Purchase SET total = total + 100, version = version + 1");
  }

  private static void afterUpdate(Consumer<Shop.Purchase> work) {
    shop.withPurchase(purchase -> {
      update();
      work.accept(purchase);
    });
  }

  private static void query() {
    shop.entities.createQuery("FROM Purchase").getResultList();
  }

  private static int total() {
    return shop.number("SELECT total FROM Purchase");
  }

  private static void assertConflict(Runnable work) {
    assertThatThrownBy(work::run)
        .isInstanceOfAny(OptimisticLockingFailureException.class, OptimisticLockException.class);
  }

  static Stream<Named<Consumer<Shop.Purchase>>> changes() {
    return Stream.of(
        Named.of("a field", purchase -> purchase.total++),
        Named.of("an embeddable", purchase -> purchase.address.city += "e"),
        Named.of("a collection", purchase -> purchase.tags.add("express")),
        Named.of(
            "a new collection",
            purchase -> purchase.tags = new ArrayList<>(List.of("t" + System.nanoTime()))),
        Named.of("a new association", purchase -> purchase.coupon = new Shop.Coupon()));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void aChangeByTheCallerFails(Consumer<Shop.Purchase> change) {
    assertConflict(() ->
        afterUpdate(purchase -> {
          shop.service.stock(() -> {});
          change.accept(purchase);
        }));
    assertThat(shop.number("SELECT version FROM Purchase")).isOne();
  }

  @ParameterizedTest
  @MethodSource("changes")
  void aChangeByTheLockedMethodSucceeds(Consumer<Shop.Purchase> change) {
    afterUpdate(purchase -> {
      shop.service.locked(() -> change.accept(purchase));
      // This query begins a flush that runs the entity's callback, but writes nothing.
      shop.entities.createQuery("FROM Remark WHERE stars = 9").getResultList();
      assertThat(purchase.tags).isNotEmpty();
      shop.entities.merge(purchase);
      query();
    });
    assertThat(shop.number("SELECT version FROM Purchase")).isGreaterThan(1);
    assertThat(total()).isGreaterThanOrEqualTo(100);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void aChangeByTheCallerFailsAfterOneByTheLockedMethod(Consumer<Shop.Purchase> change) {
    assertConflict(() ->
        afterUpdate(purchase -> {
          shop.service.locked(() -> change.accept(purchase));
          change.accept(purchase);
        }));
  }

  @Test
  void theCallerMayMergeChildrenThatTheLockedMethodHasAdded() {
    afterUpdate(purchase -> {
      shop.service.locked(() -> {
        for (long id = 2; id <= 5; id++) {
          Shop.Remark remark = new Shop.Remark();
          remark.id = id;
          purchase.remarks.add(remark);
        }
      });
      shop.entities.merge(purchase);
    });
    assertThat(shop.number("SELECT count(*) FROM Remark")).isEqualTo(5);
  }

  static Stream<Named<Runnable>> nextSteps() {
    return Stream.of(
        Named.of("a flush", () -> shop.entities.flush()),
        Named.of("a query", JpaVersionsTest::query),
        Named.of("a locked call", () -> shop.service.locked(() -> {})),
        Named.of("a flush in a locked call", () -> shop.service.locked(shop.entities::flush)));
  }

  @ParameterizedTest
  @MethodSource("nextSteps")
  void noLaterStepLetsTheCallersChangeThrough(Runnable step) {
    assertConflict(() ->
        afterUpdate(purchase -> {
          shop.service.stock(() -> {});
          purchase.total++;
          step.run();
        }));
    assertThat(total()).isEqualTo(100);
  }

  @Test
  void theCallerOfAnUnchangedEntityMayChangeIt() {
    shop.withPurchase(purchase -> {
      shop.service.stock(() -> {});
      purchase.total++;
    });
    assertThat(total()).isOne();
  }

  @Test
  void laterAndNestedLockedCallsMayChangeTheEntity() {
    afterUpdate(purchase -> {
      shop.service.stock(() -> {});
      shop.service.locked(() -> {
        shop.service.withoutRefresh(() -> purchase.total++);
        purchase.total++;
        shop.entities.flush();
      });
      shop.service.locked(() -> purchase.total++);
    });
    assertThat(total()).isEqualTo(103);
  }

  @Test
  void aLaterMethodWithoutARefreshMayChangeTheEntity() {
    afterUpdate(purchase -> {
      shop.service.stock(() -> {});
      shop.service.withoutRefresh(() -> purchase.total++);
    });
    assertThat(total()).isEqualTo(101);
  }

  @Test
  void theChangeOfAMethodThatThrowsIsStored() {
    afterUpdate(purchase -> shop.declined(() -> purchase.total++));
    assertThat(total()).isEqualTo(101);
  }

  @Test
  void aChangeThatTheCallerNeverSavesFailsNoCallWithoutATransaction() {
    shop.inView(purchase -> {
      update();
      shop.service.stock(() -> {});
      purchase.address.city = "hidden";
      shop.service.stock(() -> assertThat(purchase.total).isEqualTo(100));
    });
  }

  @Test
  void aNewChildDoesNotHideTheRivalsValuesFromTheMethod() {
    afterUpdate(purchase -> {
      purchase.lines.add(Shop.line(purchase, 2));
      shop.service.locked(() -> assertThat(purchase.total).isEqualTo(100));
    });
    assertThat(shop.number("SELECT count(*) FROM Line")).isEqualTo(2);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void aChangeBeforeTheLockKeepsItsOldVersion(Consumer<Shop.Purchase> change) {
    assertConflict(() ->
        shop.withPurchase(purchase -> {
          change.accept(purchase);
          update();
          shop.service.locked(() -> assertThat(purchase.version).isZero());
        }));
    assertThat(total()).isEqualTo(100);
  }

  @Test
  void aLockedCallerIsACallerToo() {
    assertConflict(() ->
        shop.service.locked(() ->
            afterUpdate(purchase -> {
              shop.service.stock(() -> {});
              purchase.total++;
            })));
  }

  @Test
  void aLaterTransactionOfTheSameViewFailsToo() {
    shop.inView(purchase -> {
      update();
      shop.service.locked(() -> purchase.total++);
      update();
      shop.service.locked(() -> purchase.total++);
      shop.transaction.executeWithoutResult(_ -> query());
      assertConflict(() -> shop.transaction.executeWithoutResult(_ -> purchase.total = 0));
    });
    assertThat(total()).isEqualTo(202);
  }

  @Test
  void theCallerMayChangeWhatItHasReadAgainItself() {
    afterUpdate(purchase -> {
      shop.service.stock(() -> {});
      shop.entities.refresh(purchase);
      purchase.total++;
    });
    assertThat(total()).isEqualTo(101);
  }

  @Test
  void theInverseSideOfAnAssociationDoesNotCount() {
    afterUpdate(purchase -> {
      shop.service.stock(() -> {});
      purchase.lines.add(Shop.line(purchase, 2));
    });
    assertThat(shop.number("SELECT count(*) FROM Line")).isEqualTo(2);
  }

  static Stream<Named<Consumer<Shop.Line>>> removals() {
    return Stream.of(
        Named.of("directly", line -> shop.entities.remove(line)),
        Named.of("with its parent", line -> shop.entities.remove(line.purchase)),
        Named.of("as an orphan", line -> line.purchase.lines.clear()));
  }

  @ParameterizedTest
  @MethodSource("removals")
  void onlyALockedMethodMayRemoveTheEntity(Consumer<Shop.Line> removal) {
    Consumer<Consumer<Shop.Line>> withUpdatedLine =
        work ->
            shop.withPurchase(_ -> {
              Shop.Line line = shop.entities.find(Shop.Line.class, 1L);
              shop.meanwhile("UPDATE Line SET version = version + 1");
              work.accept(line);
            });
    assertConflict(() ->
        withUpdatedLine.accept(line -> {
          shop.service.stock(() -> {});
          removal.accept(line);
        }));

    withUpdatedLine.accept(line -> shop.service.locked(() -> removal.accept(line)));
    assertThat(shop.number("SELECT count(*) FROM Line")).isZero();
  }

  @Test
  void anExplicitOptimisticLockStillFailsUnlessTheLockedMethodUpdatesTheEntity() {
    assertConflict(() ->
        afterUpdate(purchase -> {
          shop.entities.lock(purchase, LockModeType.OPTIMISTIC);
          shop.service.stock(() -> {});
        }));
    afterUpdate(purchase -> {
      shop.entities.lock(purchase, LockModeType.OPTIMISTIC);
      shop.service.locked(() -> purchase.total++);
    });
    assertThat(total()).isEqualTo(201);
  }

  @Test
  void concurrentDebitsThatLoadBeforeTheLockAreExact() {
    IntStream.range(0, 40)
        .parallel()
        .forEach(i -> {
          Consumer<Shop.Purchase> debit = purchase -> shop.service.locked(() -> purchase.total--);
          if (i % 2 == 0) {
            shop.inView(debit);
          } else {
            shop.withPurchase(debit);
          }
        });
    assertThat(total()).isEqualTo(-40);
  }
}
