package io.tenure.internal.spring.lock.jpa;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.spring.TenureAutoConfiguration;
import io.tenure.spring.WithLock;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ConstraintMode;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.sql.Blob;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.OptimisticLock;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SQLSelect;
import org.hibernate.stat.Statistics;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/// An application with Hibernate, whose locked methods run what a test gives them.
public final class Shop implements AutoCloseable {
  @Entity(name = "Purchase")
  public static class Purchase {
    @Id long id = 1;
    @Version int version;
    public int total;
    long stamp;

    @OptimisticLock(excluded = true)
    @ColumnDefault("0")
    int views;

    Address address = new Address();

    /// With a value, each flush writes the entity.
    @Convert(converter = DraftText.class)
    Draft memo;

    @ManyToOne(cascade = CascadeType.PERSIST)
    Coupon coupon;

    @ElementCollection public List<String> tags = new ArrayList<>();

    @ElementCollection Map<String, Address> stops = new HashMap<>();

    @OneToMany(mappedBy = "purchase", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Line> lines = new ArrayList<>();

    /// This mapping gives each remark a back reference.
    @OneToMany(cascade = CascadeType.ALL)
    @JoinColumn(name = "owner", nullable = false)
    Set<Remark> remarks = new HashSet<>();

    @OneToMany
    @JoinColumn(name = "purchase")
    Set<Voucher> vouchers = new HashSet<>();

    @OneToMany
    @JoinColumn(name = "origin", foreignKey = @ForeignKey(ConstraintMode.NO_CONSTRAINT))
    Set<Purchase> followUps = new HashSet<>();

    @PreUpdate
    void stamp() {
      stamp++;
    }
  }

  @Embeddable
  static class Address {
    String city = "Bern";
  }

  @Entity(name = "Line")
  static class Line {
    @Id long id;
    @Version int version;

    @ColumnDefault("0")
    int price;

    @ManyToOne Purchase purchase;
  }

  @Entity(name = "Coupon")
  static class Coupon {
    @Id @GeneratedValue Long id;
  }

  @Entity(name = "Remark")
  public static class Remark {
    @Id long id = 1;
    int stars;
  }

  /// It has no version, and the database does not keep all of its values exactly.
  @Entity(name = "Account")
  public static class Account {
    @Id long id = 1;
    int balance;
    String note;
    Instant opened = Instant.ofEpochSecond(1, 123_456_789);
    Limit overdraft = new Limit();
    @ManyToOne Coupon coupon;
    @Lob Blob photo;

    @Column(insertable = false, updatable = false)
    Integer created;

    @Convert(converter = DraftText.class)
    Draft draft = new Draft("");

    @Convert(converter = SaltedText.class)
    Draft secret;

    @ElementCollection public Set<String> labels = new HashSet<>();

    @ElementCollection @OrderColumn List<String> steps = new ArrayList<>();
    @ElementCollection Map<String, String> settings = new HashMap<>();

    @OneToOne(mappedBy = "account", cascade = CascadeType.ALL, orphanRemoval = true)
    Card card;

    @Transient int balanceAtLoad;

    /// It lets a test act in the middle of a refresh.
    static final AtomicReference<Runnable> afterNextLoad = new AtomicReference<>(() -> {});

    @PostLoad
    void noteBalance() {
      balanceAtLoad = balance;
      afterNextLoad.getAndSet(() -> {}).run();
    }
  }

  @Entity(name = "Card")
  static class Card {
    @Id long id = 1;
    @OneToOne Account account;
  }

  @Embeddable
  static class Limit {
    BigDecimal amount = new BigDecimal("1.2345");

    @ManyToOne
    @JoinColumn(name = "reason")
    Coupon reason;

    @Column(insertable = false, updatable = false)
    Integer granted;

    Instant expires;

    @Convert(converter = DraftText.class)
    Draft terms;

    Address branch;
  }

  /// Hibernate itself cannot compare this mutable value, which is not serializable and has no
  /// equals.
  static class Draft {
    String text;

    Draft(String text) {
      this.text = text;
    }
  }

  static class DraftText implements AttributeConverter<Draft, String> {
    @Override
    public String convertToDatabaseColumn(Draft draft) {
      return draft == null ? null : draft.text;
    }

    @Override
    public Draft convertToEntityAttribute(String text) {
      return text == null ? null : new Draft(text);
    }
  }

  /// Like an encryption, it never gives the same text twice.
  static class SaltedText implements AttributeConverter<Draft, String> {
    @Override
    public String convertToDatabaseColumn(Draft draft) {
      return draft == null ? null : UUID.randomUUID() + ":" + draft.text;
    }

    @Override
    public Draft convertToEntityAttribute(String text) {
      return text == null ? null : new Draft(text.substring(text.indexOf(':') + 1));
    }
  }

  /// Its hash code changes with its columns, as that of a data class does.
  @Entity(name = "Voucher")
  @FilterDef(
      name = "valid",
      defaultCondition = "uses < 100",
      autoEnabled = true,
      applyToLoadByKey = true)
  @Filter(name = "valid")
  static class Voucher {
    @Id long id;
    int uses;
    @ElementCollection @OrderColumn String[] codes;

    @Override
    public boolean equals(Object other) {
      return other instanceof Voucher voucher && id == voucher.id && uses == voucher.uses;
    }

    @Override
    public int hashCode() {
      return Objects.hash(id, uses);
    }
  }

  @Entity(name = "Letter")
  @SQLRestriction("not deleted")
  static class Letter {
    @Id long id;
    boolean deleted;
  }

  @Entity(name = "Parcel")
  @SQLSelect(sql = "SELECT * FROM Parcel WHERE id = ? AND NOT deleted")
  static class Parcel {
    @Id long id;
    boolean deleted;
  }

  /// Its callback converts a column in place, as a decryption would.
  @Entity(name = "Rate")
  @Immutable
  static class Rate {
    @Id long id;
    int amount;
    String currency;

    @PostLoad
    void toCents() {
      amount *= 100;
    }
  }

  @Entity(name = "Seat")
  @IdClass(SeatId.class)
  static class Seat {
    @Id int coach;
    @Id int place;
    int price;
  }

  record SeatId(int coach, int place) {}

  /// It does not roll a transaction back.
  static final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  @Entity(name = "Total")
  static class Total {
    @Id long id;
    long amount;
  }

  public static class Service {
    @WithLock(name = "purchase", waitFor = "1m")
    @Transactional(noRollbackFor = Declined.class)
    public void locked(Runnable work) {
      work.run();
    }

    @WithLock(name = "purchase", waitFor = "1m")
    @Transactional(noRollbackFor = Declined.class)
    public <T> void given(T argument, Consumer<T> work) {
      work.accept(argument);
    }

    @WithLock(name = "purchase", waitFor = "1m")
    public <T> void givenWithoutTransaction(T argument, Consumer<T> work) {
      work.accept(argument);
    }

    @WithLock(name = "stock", waitFor = "1m")
    public void stock(Runnable work) {
      work.run();
    }

    @WithLock(name = "numbers", waitFor = "1m", refresh = false)
    public void withoutRefresh(Runnable work) {
      work.run();
    }
  }

  @EnableTransactionManagement
  static class Persistence {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source) {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(source);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setManagedTypes(
          PersistenceManagedTypes.of(
              Stream.of(
                      Purchase.class,
                      Line.class,
                      Coupon.class,
                      Remark.class,
                      Total.class,
                      Voucher.class,
                      Letter.class,
                      Parcel.class,
                      Rate.class,
                      Seat.class,
                      Account.class,
                      Card.class)
                  .map(Class::getName)
                  .toArray(String[]::new)));
      factory.setJpaPropertyMap(
          Map.of(
              "hibernate.hbm2ddl.auto", "create-only",
              "hibernate.generate_statistics", "true",
              "hibernate.session.events.log", "false"));
      return factory;
    }

    @Bean
    JpaTransactionManager transactionManager(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }
  }

  final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
  public final JdbcTemplate jdbc;
  public final Service service;
  public final EntityManager entities;
  public final TransactionTemplate transaction;

  public Shop() {
    this(newDatabase());
  }

  public static String newDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
  }

  Shop(String url, String... properties) {
    this(new DriverManagerDataSource(url), properties);
  }

  public Shop(DataSource source, String... properties) {
    TestPropertyValues.of(properties).applyTo(context);
    TestPropertyValues.of("tenure.store=memory:", "tenure.lease-ttl=5m").applyTo(context);
    context.registerBean(DataSource.class, () -> source);
    context.register(Persistence.class, Service.class, TenureAutoConfiguration.class);
    context.refresh();
    jdbc = new JdbcTemplate(source);
    jdbc.execute("DROP TABLE Total");
    service = context.getBean(Service.class);
    entities =
        SharedEntityManagerCreator.createSharedEntityManager(
            context.getBean(EntityManagerFactory.class));
    transaction = new TransactionTemplate(context.getBean(JpaTransactionManager.class));
  }

  /// Stores one purchase with a line, a remark and a tag, and nothing else.
  public void reset() {
    deleteAll();
    Purchase purchase = new Purchase();
    purchase.tags.add("gift");
    purchase.lines.add(line(purchase, 1));
    purchase.remarks.add(new Remark());
    transaction.executeWithoutResult(_ -> entities.persist(purchase));
  }

  void deleteAll() {
    Stream.of(
            "Voucher_codes",
            "Voucher",
            "Rate",
            "Seat",
            "Line",
            "Remark",
            "Purchase_stops",
            "Purchase_tags",
            "Purchase")
        .forEach(table -> meanwhile("DELETE FROM " + table));
  }

  static Line line(Purchase purchase, long id) {
    Line line = new Line();
    line.id = id;
    line.purchase = purchase;
    return line;
  }

  void withPurchase(Consumer<Purchase> work) {
    transaction.executeWithoutResult(_ -> work.accept(entities.find(Purchase.class, 1L)));
  }

  void inView(Consumer<Purchase> work) {
    inEmptyView(() -> work.accept(entities.find(Purchase.class, 1L)));
  }

  Purchase purchase() {
    return entities.find(Purchase.class, 1L);
  }

  void write(Runnable work) {
    transaction.executeWithoutResult(_ -> work.run());
  }

  /// Calls a locked method that throws after its work, and catches that.
  void declined(Runnable work) {
    Runnable failing =
        () -> {
          work.run();
          throw new Declined();
        };
    assertThatThrownBy(() -> service.locked(failing)).isInstanceOf(Declined.class);
  }

  /// Returns how many statements Hibernate sends for the work.
  long statementsOf(Runnable work) {
    Statistics statistics =
        context.getBean(EntityManagerFactory.class).unwrap(SessionFactory.class).getStatistics();
    long before = statistics.getPrepareStatementCount();
    work.run();
    return statistics.getPrepareStatementCount() - before;
  }

  /// Keeps one session for several transactions, as open-in-view does.
  void inEmptyView(Runnable work) {
    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    try (EntityManager view = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
      work.run();
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  /// Commits a statement outside the thread's transaction.
  public void meanwhile(String sql) {
    CompletableFuture.runAsync(() -> jdbc.execute(sql)).join();
  }

  public int number(String query) {
    return jdbc.queryForObject(query, Integer.class);
  }

  @Override
  public void close() {
    context.close();
  }
}
