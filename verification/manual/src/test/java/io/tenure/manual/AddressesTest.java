package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.tenure.consul.ConsulBackend;
import io.tenure.etcd.EtcdBackend;
import io.tenure.jdbc.JdbcBackend;
import io.tenure.kubernetes.backend.KubernetesBackend;
import io.tenure.postgres.PostgresBackend;
import io.tenure.redis.RedisBackend;
import io.tenure.spi.Backend;
import io.tenure.zookeeper.ZooKeeperBackend;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The table of addresses that every backend has to pass, both in {@link Backend#connect} and in its
 * own method. No backend connects to these hosts, because no client is created.
 */
final class AddressesTest {
  private enum Store {
    POSTGRESQL(PostgresBackend::connect),
    MARIADB(JdbcBackend::connect),
    MYSQL(JdbcBackend::connect),
    REDIS(RedisBackend::connect),
    ETCD(address -> EtcdBackend.connect(address)),
    CONSUL(ConsulBackend::connect),
    ZOOKEEPER(ZooKeeperBackend::connect),
    KUBERNETES(address -> KubernetesBackend.builder(address).build());

    private final Function<String, Backend> own;

    Store(Function<String, Backend> own) {
      this.own = own;
    }

    String write(String form) {
      return form.replace("SCHEME", name()).replace("scheme", name().toLowerCase(Locale.ROOT));
    }

    List<Function<String, Backend>> ways() {
      return List.of(own, Backend::connect);
    }
  }

  private static final List<Store> ALL = List.of(Store.values());
  private static final List<Store> WITH_SEVERAL_HOSTS = ALL.subList(0, Store.KUBERNETES.ordinal());
  private static final List<Store> WITH_LOGIN = ALL.subList(0, Store.ETCD.ordinal());

  private static Stream<Arguments> rows(List<Store> stores, String plain, String... forms) {
    return stores.stream()
        .flatMap(store -> Stream.of(forms).map(form -> arguments(store, form, plain)));
  }

  static Stream<Arguments> synonyms() {
    return Stream.of(
            rows(ALL, "scheme://a:1", "SCHEME://a:1", " scheme://a:1\n", "scheme://a:1/"),
            rows(ALL, "scheme://[::1]:1", "scheme://[::1]:1/"),
            rows(ALL, "scheme://a", "scheme://a/"),
            rows(
                WITH_SEVERAL_HOSTS,
                "scheme://a:1,b:2",
                "scheme://a:1, b:2",
                "scheme://a:1,scheme://b:2"),
            rows(
                WITH_LOGIN,
                "scheme://app:x@a:1",
                "scheme://app:canary@a:1",
                "scheme://app:can@ary:+%2F@a:1"))
        .flatMap(rows -> rows);
  }

  @ParameterizedTest
  @MethodSource("synonyms")
  void anAddressMeansTheSameInEveryWay(Store store, String form, String plain) {
    String expected = describe(Backend.connect(store.write(plain)));

    for (Function<String, Backend> way : store.ways()) {
      assertThat(describe(way.apply(store.write(form))))
          .isEqualTo(expected)
          .doesNotContain("canary");
    }
  }

  private static String describe(Backend backend) {
    return backend.traits().store() + " " + backend;
  }

  static Stream<Arguments> mistakes() {
    return rows(
        ALL,
        "",
        "scheme://a:0",
        "scheme://a:65536",
        "scheme://a:port",
        "scheme://a,,b",
        "scheme://a b",
        "scheme://app:canary/1@a",
        "scheme://app:canary%zz@a",
        "scheme://app:canary?x@a");
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aMistakeIsRefusedWithoutThePassword(Store store, String form) {
    for (Function<String, Backend> way : store.ways()) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> way.apply(store.write(form)))
          .satisfies(error -> assertThat(error).message().isNotBlank().doesNotContain("canary"));
    }
  }

  @Test
  void storesWithoutAServerHaveAddressesToo() {
    assertThat(Backend.connect("sqlite:tenure.db").traits().store()).isEqualTo("SQLite");
    assertThat(Backend.connect("memory:").traits().store()).isEqualTo("memory");
  }

  @Test
  void anUnsetVariableAndAnUnknownStoreAreExplained() {
    assertThatNullPointerException()
        .isThrownBy(() -> Backend.connect(null))
        .withMessageContaining("variable");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Backend.connect("mongodb://a"))
        .withMessageContaining("must begin with consul:// or etcd://");
  }
}
