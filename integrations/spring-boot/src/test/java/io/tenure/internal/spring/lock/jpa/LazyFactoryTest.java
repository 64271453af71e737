package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.spring.lock.jpa.Shop.Purchase;
import io.tenure.spring.TenureAutoConfiguration;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;

/// The application has factories of JPA that it creates only when it needs them.
@Tag("full")
class LazyFactoryTest {
  static class Archives {
    @Bean
    @Lazy
    LocalContainerEntityManagerFactoryBean factoryBean() {
      return newFactoryBean();
    }

    @Bean
    @Lazy
    EntityManagerFactory factory() {
      LocalContainerEntityManagerFactoryBean bean = newFactoryBean();
      bean.afterPropertiesSet();
      return bean.getObject();
    }

    private static LocalContainerEntityManagerFactoryBean newFactoryBean() {
      return new Shop.Persistence()
          .entityManagerFactory(new DriverManagerDataSource(Shop.newDatabase()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"factory", "&factoryBean"})
  void theStartCreatesNoneAndALaterOneNotesParts(String name) {
    try (var context = new AnnotationConfigApplicationContext()) {
      TestPropertyValues.of(Map.of("tenure.store", "memory:")).applyTo(context);
      context.register(Archives.class, TenureAutoConfiguration.class);
      context.refresh();
      assertThat(context.getBeanFactory().getSingletonNames())
          .doesNotContain("factory", "factoryBean");

      Object bean = context.getBean(name);
      EntityManagerFactory factory =
          bean instanceof LocalContainerEntityManagerFactoryBean maker
              ? maker.getObject()
              : (EntityManagerFactory) bean;
      new JdbcTemplate(((EntityManagerFactoryInfo) bean).getDataSource())
          .execute(
              """
              INSERT INTO Purchase (id, version, total, stamp) VALUES (1, 0, 0, 0);
              INSERT INTO Line (id, version, purchase_id) VALUES (1, 0, 1)
              """);
      try (Session session = factory.createEntityManager().unwrap(Session.class)) {
        session
            .createQuery("from Purchase p join fetch p.lines l where l.price = 0", Purchase.class)
            .getResultList();
        assertThat(Watch.find(session)).hasValueSatisfying(it -> assertThat(it.notes.hasCuts()).isTrue());
      }
    }
  }
}
