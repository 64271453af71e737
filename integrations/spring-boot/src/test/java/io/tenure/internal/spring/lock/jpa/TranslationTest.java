package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.persistence.EntityManagerFactory;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;

/// The statements of a refresh fail with the exceptions that a commit would throw.
@Tag("full")
class TranslationTest {
  @AutoClose private final Shop shop = new Shop();

  @BeforeEach
  void reset() {
    shop.reset();
    shop.meanwhile("INSERT INTO Line (id, version, price, purchase_id) VALUES (2, 0, 20, 1)");
  }

  private void addALineWithAPriceThatExists() {
    shop.inEmptyView(() -> {
      PartsTest.fetchDrafts(shop);
      shop.service.locked(() -> shop.purchase().lines.add(Shop.line(shop.purchase(), 3)));
    });
  }

  @Test
  void theFlushOfABorrowedCollectionUsesTheFactorysDialect() {
    shop.meanwhile("ALTER TABLE Line ADD UNIQUE (price)");
    assertThatThrownBy(this::addALineWithAPriceThatExists)
        .isInstanceOf(DataIntegrityViolationException.class);

    var factory = (EntityManagerFactoryInfo) shop.context.getBean(EntityManagerFactory.class);
    ((HibernateJpaDialect) factory.getJpaDialect())
        .setJdbcExceptionTranslator((_, _, e) -> new TransientDataAccessResourceException("", e));
    assertThatThrownBy(this::addALineWithAPriceThatExists)
        .isInstanceOf(TransientDataAccessResourceException.class);
  }

  @Test
  void guardedWorkFailsAsSpringsOptimisticLockingDoes() {
    shop.inView(purchase -> {
      Hibernate.initialize(purchase.tags);
      shop.meanwhile("UPDATE Purchase SET version = 1; DELETE FROM Purchase_tags");
      assertThatThrownBy(() -> GuardedWorkTest.guarded(shop, () -> purchase.tags.add("own")))
          .isInstanceOf(OptimisticLockingFailureException.class);
    });
  }

  @Test
  void theReadsBeforeAndAfterTheMethodAreTranslatedToo() {
    shop.inEmptyView(() -> {
      PartsTest.fetchDrafts(shop);
      Runnable migration = () -> shop.meanwhile("ALTER TABLE Line DROP COLUMN price");
      assertThatThrownBy(() -> shop.service.stock(migration))
          .isInstanceOf(InvalidDataAccessResourceUsageException.class);
      assertThatThrownBy(() -> shop.service.stock(Assertions::fail))
          .isInstanceOf(InvalidDataAccessResourceUsageException.class);
    });
  }
}
