package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.internal.spring.lock.jpa.Shop.Line;
import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The caller has fetched only the first of two lines. Most tests have no rival, and all of them
/// notice if Hibernate renames the field that [PartialFetches] reads.
@Tag("full")
class PartsTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
    shop.meanwhile("INSERT INTO Line (id, version, price, purchase_id) VALUES (2, 0, 20, 1)");
  }

  static Purchase fetchDrafts(Shop shop) {
    return shop.entities
        .createQuery(
            "select p from Purchase p join fetch p.lines l where l.price = 0", Purchase.class)
        .getSingleResult();
  }

  private static void withDrafts(Consumer<Purchase> work) {
    shop.write(() -> work.accept(fetchDrafts(shop)));
  }

  private static void deleteInBulk(List<Line> lines) {
    shop.entities
        .createQuery("delete from Line l where l in :lines")
        .setParameter("lines", lines)
        .executeUpdate();
  }

  private static List<Integer> storedLines() {
    return shop.jdbc.queryForList("SELECT id FROM Line", Integer.class);
  }

  @Test
  void theCallersBulkDeleteTakesOnlyItsPart() {
    withDrafts(purchase -> {
      shop.service.locked(() -> {});
      deleteInBulk(purchase.lines);
    });
    assertThat(storedLines()).containsOnly(2);
  }

  @Test
  void soDoesItsRemovalOfOrphans() {
    withDrafts(purchase -> {
      shop.service.stock(() -> {});
      purchase.lines.clear();
    });
    assertThat(storedLines()).containsOnly(2);
  }

  @Test
  void anOwnerThatWasLoadedBeforeTheQueryHasAPartToo() {
    shop.withPurchase(purchase -> {
      fetchDrafts(shop);
      shop.service.locked(() -> {});
      assertThat(purchase.lines).hasSize(1);
    });
  }

  @Test
  void eachMethodThatLooksTheOwnerUpGetsAllElements() {
    withDrafts(purchase -> {
      List<Line> drafts = purchase.lines;
      for (int call = 0; call < 2; call++) {
        shop.service.locked(() -> assertThat(shop.purchase().lines).hasSize(2));
        assertThat(purchase.lines).isSameAs(drafts).hasSize(1);
      }
    });
  }

  @Test
  void theElementsThatTheMethodReturnsStayReadable() {
    withDrafts(_ -> {
      List<List<Line>> result = new ArrayList<>();
      shop.service.locked(() -> result.add(shop.purchase().lines));
      assertThat(result.getFirst()).hasSize(2);
    });
  }

  @Test
  void theMethodsChangesAreFlushedAndReachTheCallersPart() {
    withDrafts(purchase -> {
      shop.service.locked(() -> {
        Purchase own = shop.purchase();
        own.lines.removeIf(line -> line.id == 1);
        own.lines.add(Shop.line(own, 3));
      });
      assertThat(storedLines()).containsOnly(2, 3);
      assertThat(purchase.lines).extracting(line -> line.id).containsExactly(3L);
    });
    assertThat(storedLines()).containsOnly(2, 3);
  }

  @Test
  void theCallerSavesWhatAMethodWithoutATransactionHasAdded() {
    shop.inEmptyView(() -> {
      Purchase purchase = fetchDrafts(shop);
      shop.service.stock(() -> shop.purchase().lines.add(Shop.line(shop.purchase(), 3)));
      assertThat(purchase.lines).extracting(line -> line.id).containsExactly(1L, 3L);
      shop.write(() -> shop.entities.merge(purchase));
    });
    assertThat(storedLines()).containsOnly(1, 2, 3);
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void andWhatItHasRemovedInsideOrOutsideThePart(long removed, int kept) {
    shop.inEmptyView(() -> {
      Purchase purchase = fetchDrafts(shop);
      shop.service.stock(() -> shop.purchase().lines.removeIf(line -> line.id == removed));
      assertThat(purchase.lines).noneMatch(line -> line.id == 2 || line.id == removed);
      shop.write(() -> {});
    });
    assertThat(storedLines()).containsOnly(kept);
  }

  /// Hibernate would write an empty part by taking all rows from their owner.
  @Test
  void ifTheOwnerWritesTheRowsSuchAMethodLeavesTheWholeCollection() {
    shop.meanwhile(
        "INSERT INTO Purchase (id, version, total, stamp, origin) VALUES (2, 0, 0, 0, 1), (3, 0, 5, 0, 1)");
    shop.inEmptyView(() -> {
      shop.entities
          .createQuery("from Purchase p join fetch p.followUps f where f.total = 0")
          .getResultList();
      shop.service.stock(() -> shop.purchase().followUps.removeIf(it -> it.id == 2));
      shop.write(() -> {});
    });
    assertThat(shop.jdbc.queryForList("SELECT id FROM Purchase WHERE origin = 1", Integer.class))
        .containsOnly(3);
  }

  @Test
  void itsChangeOfAValueInPlaceIsSavedToo() {
    shop.meanwhile(
        "INSERT INTO Purchase_stops (Purchase_id, stops_KEY, city) VALUES (1, 'a', 'Bern'), (1, 'b', 'Chur')");
    shop.inEmptyView(() -> {
      shop.entities
          .createQuery("from Purchase p join fetch p.stops s where s.city = 'Bern'")
          .getResultList();
      shop.service.stock(() -> shop.purchase().stops.get("b").city = "Basel");
      shop.write(() -> {});
    });
    assertThat(shop.jdbc.queryForList("SELECT city FROM Purchase_stops", String.class))
        .containsOnly("Bern", "Basel");
  }

  @Test
  void ifTheMethodThrowsAfterAChangeTheCallerCannotCommit() {
    assertThatThrownBy(() -> withDrafts(_ -> shop.declined(() -> shop.purchase().lines.clear())))
        .hasMessageContaining("Purchase.lines cannot be saved");
    assertThat(storedLines()).containsOnly(1, 2);
  }

  static Stream<Named<Consumer<Purchase>>> callsWithTheOwner() {
    return Stream.of(
        Named.of("an argument", it -> shop.service.given(it, owner -> owner.lines.clear())),
        Named.of("a lambda", it -> shop.service.locked(() -> it.lines.clear())),
        Named.of(
            "a bulk delete",
            it -> shop.service.stock(() -> shop.write(() -> deleteInBulk(List.copyOf(it.lines))))),
        Named.of("a read", it -> shop.service.stock(() -> Hibernate.initialize(it.lines))));
  }

  @ParameterizedTest
  @MethodSource("callsWithTheOwner")
  void aMethodThatIsGivenTheOwnerMustNotReadTheCollection(Consumer<Purchase> call) {
    assertThatThrownBy(() -> shop.inEmptyView(() -> call.accept(fetchDrafts(shop))))
        .hasMessageContainingAll("only a part of", "Purchase.lines", "pass the id");
    assertThat(storedLines()).containsOnly(1, 2);
  }

  @Test
  void itMayChangeTheOwnersColumns() {
    withDrafts(purchase -> shop.service.given(purchase, it -> it.total++));
    assertThat(shop.number("SELECT total FROM Purchase")).isOne();
  }

  @Test
  void itMayReadTheCollectionIfThereAreNoMoreRows() {
    withDrafts(purchase -> {
      shop.meanwhile("DELETE FROM Line");
      shop.service.given(purchase, it -> assertThat(it.lines).isEmpty());
    });
    assertThat(storedLines()).isEmpty();
  }

  @Test
  void aMethodCanBeGivenTheElements() {
    withDrafts(purchase -> shop.service.given(purchase.lines, PartsTest::deleteInBulk));
    assertThat(storedLines()).containsOnly(2);
  }

  @Test
  void aPartWithUnflushedChangesIsLeftAlone() {
    withDrafts(purchase -> {
      purchase.lines.add(Shop.line(purchase, 3));
      shop.service.given(purchase, it -> assertThat(it.lines).hasSize(2));
    });
    assertThat(storedLines()).containsOnly(1, 2, 3);
  }

  @Test
  void theCallerCannotChangeAPartThatHibernateWritesAsAWhole() {
    shop.meanwhile("INSERT INTO Purchase_tags VALUES (1, 'paid')");
    assertThatThrownBy(() ->
            shop.write(() -> {
              Purchase purchase =
                  shop.entities
                      .createQuery(
                          "from Purchase p join fetch p.tags t where t = 'gift'", Purchase.class)
                      .getSingleResult();
              shop.service.locked(() -> {});
              purchase.tags.add("own");
            }))
        .hasMessageContaining("Purchase.tags cannot be saved");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          join fetch p.lines l where l.price = 0                                    | lines
          LEFT JOIN Fetch p.lines AS l WHERE l IS NULL OR l.price = 0               | lines
          join fetch lines l where l.price = 0                                      | lines
          join fetch p.lines l join l.product x where x.name = :name                | lines
          join fetch p.tags join fetch p.lines l where l.price = 0                  | lines
          join (from Rate r where r.id = 1) s join fetch p.lines l where l.id = 1   | lines
          join fetch p.lines l where p.id in (from X order by id) and l.price = 0   | lines
          join fetch p.lines l                                                      | ""
          join fetch p.lines where p.id = 1                                         | ""
          join fetch p.lines l where p.id = :l order by l.id                        | ""
          join fetch p.lines l where p.l = 1 order by abs(l.id)                     | ""
          join fetch p.lines l where p.size = 'l'                                   | ""
          join fetch p.lines l join p.remarks r where r.stars = 5                   | ""
          """)
  void onlyConditionsOnTheFetchedElementsCutACollection(String clauses, String cut) {
    assertThat(
            String.join(",", PartialFetches.attributesCutBy("from Purchase p " + clauses).toList()))
        .isEqualTo(cut);
  }
}
