package io.tenure.spring;

import io.tenure.internal.spring.KnownBeans;
import io.tenure.internal.spring.SetupMistakes;
import io.tenure.spi.ClientLog;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.data.mongodb.MongoDatabaseFactory;
import org.springframework.data.mongodb.core.MongoOperations;
import org.springframework.data.mongodb.core.MongoTemplate;

/**
 * Warns once about each template bean that writes to a guarded database outside its transactions.
 * Spring binds a transaction to the manager's factory, and a template with another factory does not
 * join it. This class is thread-safe.
 */
final class UnfencedTemplates {
  private static final ClientLog log = ClientLog.of(SpringMongoGuard.class);

  private final ConfigurableListableBeanFactory beans;
  private final Mentions mentions;

  UnfencedTemplates(ConfigurableListableBeanFactory beans, Mentions mentions) {
    this.beans = beans;
    this.mentions = mentions;
  }

  /** Every transaction calls this method, because a lazy template can appear at any time. */
  void mention(MongoDatabaseFactory guarded) {
    KnownBeans.created(beans, MongoOperations.class)
        .forEach((name, bean) -> {
          if (bean instanceof MongoTemplate template
              && bypasses(template.getMongoDatabaseFactory(), guarded)
              && mentions.isFirst(name)) {
            beans
                .getBean(SetupMistakes.class)
                .warn(
                    log,
                    "the MongoTemplate '%s' does not have the transaction manager's MongoDatabaseFactory, so it does not join the transaction of a fenced job or method, and neither its writes nor those of its repositories are fenced: create the template and the MongoTransactionManager from the same factory"
                        .formatted(name));
          }
        });
  }

  private static boolean bypasses(MongoDatabaseFactory other, MongoDatabaseFactory guarded) {
    try {
      return !other.equals(guarded)
          && other.getMongoDatabase().getName().equals(guarded.getMongoDatabase().getName());
    } catch (RuntimeException e) {
      // A factory for several tenants may have no database for this thread, and so cannot write.
      return false;
    }
  }
}
