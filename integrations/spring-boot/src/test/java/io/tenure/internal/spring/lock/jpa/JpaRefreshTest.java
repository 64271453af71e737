package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.internal.spring.lock.jpa.Shop.Line;
import io.tenure.internal.spring.lock.jpa.Shop.Remark;
import io.tenure.internal.spring.lock.jpa.Shop.Voucher;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.List;
import org.hibernate.Session;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a new lock reads again, and what it leaves alone.
@Tag("full")
class JpaRefreshTest {
  @AutoClose private static final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
  }

  @Test
  void aMethodCanTurnTheRefreshOff() {
    shop.withPurchase(purchase -> {
      shop.meanwhile("UPDATE Purchase SET total = 5");
      shop.service.withoutRefresh(() -> assertThat(purchase.total).isZero());
      shop.service.locked(() -> assertThat(purchase.total).isEqualTo(5));
    });
  }

  @Test
  void aLoadedCollectionIsRefreshed() {
    shop.withPurchase(purchase -> {
      assertThat(purchase.tags).containsExactly("gift");
      shop.meanwhile("INSERT INTO Purchase_tags VALUES (1, 'paid')");
      shop.meanwhile("UPDATE Purchase SET total = 5, version = 1");
      shop.service.locked(() -> {
        assertThat(purchase.total).isEqualTo(5);
        purchase.tags.add("express");
      });
    });
    assertThat(shop.jdbc.queryForList("SELECT tags FROM Purchase_tags", String.class))
        .containsExactlyInAnyOrder("gift", "paid", "express");
  }

  @Test
  void deletedEntitiesLeaveTheSessionWithTheirCollections() {
    shop.withPurchase(purchase -> {
      Shop.Remark remark = shop.entities.find(Shop.Remark.class, 1L);
      assertThat(purchase.tags).hasSize(1);
      shop.deleteAll();
      shop.service.locked(() -> shop.entities.persist(new Shop.Coupon()));
      assertThat(shop.entities.contains(purchase)).isFalse();
      assertThat(shop.entities.contains(remark)).isFalse();
      assertThat(shop.entities.unwrap(Session.class).getStatistics().getCollectionCount()).isZero();
    });
    assertThat(shop.number("SELECT count(*) FROM Purchase")).isZero();
  }

  @Test
  void aDeletedRowStaysAbsentAfterTheCall() {
    shop.withPurchase(_ -> {
      shop.entities.find(Line.class, 1L);
      shop.meanwhile("DELETE FROM Line");
      shop.service.locked(() -> {});
      assertThat(shop.entities.find(Line.class, 1L)).isNull();
    });
  }

  @Test
  void aCompositeIdIsNoChange() {
    shop.meanwhile("INSERT INTO Seat (coach, place, price) VALUES (1, 1, 0), (1, 2, 0)");
    shop.write(() -> {
      List<Shop.Seat> seats =
          shop.entities.createQuery("from Seat order by place", Shop.Seat.class).getResultList();
      shop.meanwhile("DELETE FROM Seat WHERE place = 2; UPDATE Seat SET price = 100");
      shop.service.locked(() -> seats.getFirst().price += 10);
    });
    assertThat(shop.number("SELECT price FROM Seat")).isEqualTo(110);
  }

  @Test
  void aChangeToTheOnlyEntityFailsIfItsRowIsGone() {
    assertThatThrownBy(() ->
            shop.write(() -> {
              Remark remark = shop.entities.find(Remark.class, 1L);
              shop.meanwhile("DELETE FROM Remark");
              shop.service.locked(() -> {});
              remark.stars++;
            }))
        .hasMessageContaining("Remark cannot be saved");
  }

  @Test
  void aMethodCannotInsertItsDeletedArgumentAgain() {
    shop.meanwhile("INSERT INTO Voucher (id, uses) VALUES (1, 0)");
    shop.inEmptyView(() -> {
      Voucher voucher = shop.entities.find(Voucher.class, 1L);
      shop.meanwhile("DELETE FROM Voucher");
      assertThatThrownBy(() -> shop.service.given(voucher, shop.entities::merge))
          .hasMessageContaining("Voucher cannot be saved");
    });
    assertThat(shop.number("SELECT count(*) FROM Voucher")).isZero();
  }

  @Test
  void theSessionsFiltersDecideWhetherARowIsGone() {
    shop.meanwhile("INSERT INTO Voucher (id, uses) VALUES (1, 0)");
    shop.write(() -> {
      Voucher voucher = shop.entities.find(Voucher.class, 1L);
      shop.meanwhile("UPDATE Voucher SET uses = 100");
      shop.service.stock(() -> assertThat(shop.entities.contains(voucher)).isFalse());
    });
    shop.write(() -> {
      shop.entities.unwrap(Session.class).disableFilter("valid");
      Voucher voucher = shop.entities.find(Voucher.class, 1L);
      shop.service.stock(() -> assertThat(shop.entities.contains(voucher)).isTrue());
    });
  }

  @Test
  void aRowThatTheTransactionItselfHasHiddenIsNotGone() {
    shop.meanwhile("INSERT INTO Voucher (id, uses) VALUES (1, 0)");
    shop.write(() -> {
      Voucher voucher = shop.entities.find(Voucher.class, 1L);
      voucher.uses = 100;
      shop.entities.flush();
      shop.service.locked(() -> voucher.uses = 1);
    });
    assertThat(shop.number("SELECT uses FROM Voucher")).isOne();
  }

  @Test
  void theEndOfACallFlushesNoHalfBuiltEntity() {
    shop.withPurchase(purchase -> {
      shop.meanwhile("UPDATE Purchase SET total = 5, version = 1");
      Line line = Shop.line(purchase, 2);
      purchase.lines.add(line);
      shop.service.locked(() -> line.price = ++purchase.total);
      assertThat(shop.number("SELECT count(*) FROM Line")).isOne();
    });
    assertThat(shop.number("SELECT sum(price) FROM Line")).isEqualTo(6);
  }

  @Test
  void theBackReferenceOfAnEntityIsAPlaceholder() {
    shop.withPurchase(_ -> {
      Shop.Remark remark = shop.entities.find(Shop.Remark.class, 1L);
      Object[] values =
          shop.entities
              .unwrap(SessionImplementor.class)
              .getEntityPersister(null, remark)
              .getValues(remark);
      assertThat(values).filteredOn(Values::isPlaceholder).hasSize(1);
    });
    assertThat(Values.isPlaceholder(LazyPropertyInitializer.UNFETCHED_PROPERTY)).isTrue();
  }

  @Test
  void onlyATypeWithoutATableIsSkipped() {
    assertThatOnlyTheResultIsSkipped(shop);
  }

  @Test
  @NeedsStore("postgresql")
  void onPostgreSqlTheSearchForTheTableLeavesTheTransactionUsable() {
    try (StoreServer server = Servers.postgresql().unsafeNoFsync().start();
        Shop onServer = new Shop(server.url())) {
      onServer.reset();
      assertThatOnlyTheResultIsSkipped(onServer);
    }
  }

  private static void assertThatOnlyTheResultIsSkipped(Shop shop) {
    shop.transaction.executeWithoutResult(_ -> {
      shop.jdbc.update("UPDATE Remark SET stars = 3");
      Object result =
          shop.entities
              .createNativeQuery("SELECT 1 AS id, 250 AS amount", Shop.Total.class)
              .getSingleResult();
      Shop.Purchase purchase =
          (Shop.Purchase)
              shop.entities
                  .createNativeQuery("SELECT * FROM Purchase", Shop.Purchase.class)
                  .getSingleResult();
      shop.meanwhile("UPDATE Purchase SET total = 5");
      shop.service.locked(() -> purchase.total++);
      assertThat(shop.entities.contains(result)).isTrue();
    });
    assertThat(shop.number("SELECT total FROM Purchase")).isEqualTo(6);
    assertThat(shop.number("SELECT stars FROM Remark")).isEqualTo(3);

    shop.jdbc.execute("ALTER TABLE Remark RENAME COLUMN stars TO moons");
    try {
      assertThatThrownBy(() ->
              shop.transaction.executeWithoutResult(_ -> {
                shop.entities
                    .createNativeQuery(
                        "SELECT id, owner, moons AS stars FROM Remark", Shop.Remark.class)
                    .getResultList();
                shop.service.locked(() -> {});
              }))
          .hasStackTraceContaining("StoredRows");
    } finally {
      shop.jdbc.execute("ALTER TABLE Remark RENAME COLUMN moons TO stars");
    }
  }
}
