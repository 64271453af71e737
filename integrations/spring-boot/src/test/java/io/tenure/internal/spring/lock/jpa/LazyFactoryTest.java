package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.spring.TenureAutoConfiguration;
import jakarta.persistence.EntityManagerFactory;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;

/// The application has a factory of JPA that it creates only when it needs it.
@Tag("full")
class LazyFactoryTest {
  static class Archive {
    @Bean
    @Lazy
    EntityManagerFactory archive(DataSource source) {
      LocalContainerEntityManagerFactoryBean bean =
          new Shop.Persistence().entityManagerFactory(source);
      bean.afterPropertiesSet();
      return bean.getObject();
    }
  }

  @Test
  void theStartDoesNotCreateItAndItStillNotesParts() {
    DataSource source = new DriverManagerDataSource(Shop.newDatabase());
    try (var context = new AnnotationConfigApplicationContext()) {
      TestPropertyValues.of("tenure.store=memory:").applyTo(context);
      context.registerBean(DataSource.class, () -> source);
      context.register(Archive.class, TenureAutoConfiguration.class);
      context.refresh();
      assertThat(context.getBeanFactory().containsSingleton("archive")).isFalse();

      EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
      new JdbcTemplate(source)
          .execute(
              """
              INSERT INTO Purchase (id, version, total, stamp) VALUES (1, 0, 0, 0);
              INSERT INTO Line (id, version, purchase_id) VALUES (1, 0, 1)
              """);
      try (Session session = factory.createEntityManager().unwrap(Session.class)) {
        session
            .createQuery("from Purchase p join fetch p.lines l where l.price = 0", Purchase.class)
            .getResultList();
        assertThat(Watch.find(session).orElseThrow().notes.hasCuts()).isTrue();
      }
    }
  }
}
