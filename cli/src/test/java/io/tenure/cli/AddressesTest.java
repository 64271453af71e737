package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tenure.spi.Backend;
import io.tenure.spi.StoreAccess;
import io.tenure.spi.StoreAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The URIs of all stores, which each backend reads itself. */
class AddressesTest {
  private static Backend connect(String uri) {
    return StoreAddress.parseConfidential("TENURE_STORE", uri, "elsewhere")
        .connect(StoreAccess.NONE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ' etcd://a '                       | EtcdBackend[tenure]
          ETCD://a:1, b,[::1]/               | EtcdBackend[tenure]
          etcd://https://a:1,https://b:1     | EtcdBackend[tenure]
          etcd://a:1,etcd://b:1              | EtcdBackend[tenure]
          Consul://a/, b:1                   | ConsulBackend[[http://a:8500, http://b:1] tenure]
          consul://https://a                 | ConsulBackend[[https://a:8501] tenure]
          etcd://me:canary@a                 | EtcdBackend[tenure]
          etcd://http://me:canary@a          | EtcdBackend[tenure]
          consul://:canary@a?tls=true        | ConsulBackend[[https://a:8501] tenure]
          zookeeper://me:canary@a?tick=2s    | ZooKeeperBackend[/tenure]
          consul:a                           | ConsulBackend[[http://a:8500] tenure]
          postgresql://a:1,b/app?ssl         | PostgresBackend[a:1,b/app]
          mysql://me@a/app?ssl-mode=REQUIRED | JdbcBackend[jdbc:mariadb://a/app]
          jdbc:sqlite:tenure.db              | JdbcBackend[jdbc:sqlite:tenure.db]
          postgres://a                       | PostgresBackend[a/postgres]
          jdbc:postgresql://a/app            | PostgresBackend[a/app]
          redis://a, b:1/2?sentinelMaster=m  | RedisBackend[a:26379, b:1]
          REDISS://a                         | RedisBackend[a:6379]
          zookeeper://a:1, b/chroot/?tick=2s | ZooKeeperBackend[/tenure]
          zookeeper://[::1]/?tick=500ms      | ZooKeeperBackend[/tenure]
          """)
  void aStoreIsNamedAsPeopleTypeIt(String uri, String backend) {
    assertThat(connect(uri)).hasToString(backend);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a:2379                         | TENURE_STORE 'a:2379' must begin with consul://
          mongo://a                      | TENURE_STORE 'mongo://a' must begin with consul://
          postgre://me:canary@a/b        | TENURE_STORE 'postgre://…@a/b' must begin with
          "redis://:canary@a"            | TENURE_STORE '"redis://…@a"' must begin with
          etcd://a:99999                 | TENURE_STORE 'etcd://a:99999': the servers must be
          zookeeper://a?tick=2           | TENURE_STORE 'zookeeper://a…': tick must be
          etcd://a#canary                | TENURE_STORE 'etcd://a…': the servers must be
          etcd://canary@a                | TENURE_STORE 'etcd://…@a': a login needs both
          me:canary@a                    | TENURE_STORE must not contain credentials
          consul://canary@a              | TENURE_STORE 'consul://…@a': the token takes
          kubernetes://can/ary@a         | TENURE_STORE 'kubernetes://…@a': it must be
          etcd://me:can?ary@a            | TENURE_STORE 'etcd://…': the address has an unknown
          etcd://a?key=-----BEGINcanary  | TENURE_STORE 'etcd://a…': the parameter key must name
          etcd://me:can/ary@a            | TENURE_STORE 'etcd://…@a': the servers must be
          consul://a?token=canary        | TENURE_STORE must not contain credentials
          """)
  void aMessageNamesTheSettingAndItsValueButNoSecret(String uri, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> connect(uri))
        .withMessageStartingWith(message)
        .satisfies(e -> assertThat(e.getMessage()).doesNotContain("canary", "ary"));
  }

  /** As a chroot. */
  @ParameterizedTest
  @ValueSource(strings = "zookeeper://a:2181/apps@home")
  void anAtSignInAPathIsNoCredential(String uri) {
    assertThat(connect(uri)).hasToString("ZooKeeperBackend[/tenure]");
  }
}
