package io.tenure.zookeeper;

import static io.tenure.testkit.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.SaslServerPrincipal;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.junit.jupiter.api.Test;

/// The principal that ZooKeeper's client derives shows whether it has looked the name up.
class NoReverseLookupTest extends StoreTest {
  private static final String AS_WRITTEN = "zookeeper/zk.test";
  private static final String SECTION = "OfThisTest";
  private static final String DIGEST = DigestLoginModule.class.getName();
  private static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";

  private static String principal(ZKClientConfig config) throws Exception {
    InetAddress named = InetAddress.getByAddress("zk.test", new byte[] {127, 0, 0, 1});
    return principal(new InetSocketAddress(named, 2181), config);
  }

  private static String principal(InetSocketAddress server, ZKClientConfig config)
      throws Exception {
    Method derive =
        SaslServerPrincipal.class.getDeclaredMethod(
            "getServerPrincipal", InetSocketAddress.class, ZKClientConfig.class);
    derive.setAccessible(true);
    return (String) derive.invoke(null, server, config);
  }

  /// Returns the principal while JAAS has the given logins in the client's section.
  private String principalWith(Supplier<Stream<String>> modules) throws Exception {
    Configuration before = Configuration.getConfiguration();
    closeLater(() -> Configuration.setConfiguration(before));
    Configuration.setConfiguration(
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String section) {
            return section.equals(SECTION)
                ? modules
                    .get()
                    .map(it ->
                        new AppConfigurationEntry(it, LoginModuleControlFlag.REQUIRED, Map.of()))
                    .toArray(AppConfigurationEntry[]::new)
                : before.getAppConfigurationEntry(section);
          }
        });
    ZKClientConfig given = new ZKClientConfig();
    given.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, SECTION);
    return principal(new NoReverseLookup(given, () -> true));
  }

  @Test
  void aClientWithoutALoginLooksNothingUp() throws Exception {
    Handle handle = answer(closeLater(connections(server.connectString())).newest().handle());

    assertThat(principal(handle.zooKeeper().getClientConfig())).isEqualTo(AS_WRITTEN);
    assertThat(principal(new ZKClientConfig())).as("ZooKeeper's default").isNotEqualTo(AS_WRITTEN);
  }

  /// The client 3.10 reads the setting without a default, and the build has an older one.
  @Test
  void theSettingIsAlsoOffWithoutADefault() {
    String setting = ZKClientConfig.ZK_SASL_CLIENT_CANONICALIZE_HOSTNAME;

    assertThat(new NoReverseLookup(new ZKClientConfig(), () -> true).getProperty(setting))
        .isEqualTo("false");
    assertThat(new NoReverseLookup(new ZKClientConfig(), () -> false).getProperty(setting))
        .isEqualTo("true");
  }

  @Test
  void aClientWithADigestPasswordLooksNothingUp() throws Exception {
    assertThat(principalWith(() -> Stream.of(DIGEST))).isEqualTo(AS_WRITTEN);
  }

  @Test
  void norDoesOneWhoseJaasFileIsUnusable() throws Exception {
    for (RuntimeException unusable :
        new RuntimeException[] {new SecurityException(), new IllegalArgumentException()}) {
      String principal =
          principalWith(() -> {
            throw unusable;
          });
      assertThat(principal).isEqualTo(AS_WRITTEN);
    }
  }

  @Test
  void aClientThatMayUseKerberosGetsTheCanonicalName() throws Exception {
    assertThat(principalWith(() -> Stream.of(DIGEST, KERBEROS)))
        .isEqualTo(principal(new ZKClientConfig()));
  }

  @Test
  void anUnknownHostStillEndsTheAttemptWithItsName() {
    // An IPv6 address with an unknown interface fails to resolve without a question to the DNS.
    ServerList servers =
        new ServerList(
            "[::1%nowhere]:2181",
            CompletableFuture::new, 1, System::nanoTime, new Attempts(), _ -> {});
    ZKClientConfig config = new NoReverseLookup(new ZKClientConfig(), servers::isResolved);
    InetSocketAddress unknown = servers.next(0);

    assertThatThrownBy(() -> principal(unknown, config))
        .cause()
        .hasMessageContainingAll("nowhere", "not resolvable");
  }
}
