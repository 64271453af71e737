package io.tenure.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.spi.Backend;
import io.tenure.spi.ServerAddresses;
import io.tenure.spi.StoreAccess;
import io.tenure.spi.StoreProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;

/**
 * Creates a backend from an address of the form {@code
 * zookeeper://host:2181,host:2181/chroot?tick=2s}. The default port is 2181. The tick is the
 * servers' {@code tickTime}, which clients cannot read. {@link io.tenure.spi.StoreAddress} finds
 * this provider through the service loader. Applications use {@link ZooKeeperBackend} instead.
 *
 * <p>If a user is given, the client authenticates with the {@code digest} scheme. Only that user
 * can change the client's nodes. Everybody can read them, because an operator may have different
 * credentials.
 */
public final class ZooKeeperStoreProvider implements StoreProvider {
  private static final int PORT = 2181;
  private static final Pattern TICK = Pattern.compile("tick=([0-9]{1,9})(ms|s)");

  /** Called by the service loader. */
  public ZooKeeperStoreProvider() {}

  @Override
  public String scheme() {
    return "zookeeper";
  }

  @Override
  public Login login() {
    return Login.USER;
  }

  @Override
  public Backend connect(String address, StoreAccess access) {
    Address parsed = Address.parse(address, access.tls());
    ZooKeeperBackend.Builder builder = ZooKeeperBackend.builder(parsed.connectString());
    access.root().ifPresent(builder::root);
    access
        .user()
        .ifPresent(
            user ->
                builder
                    .authorization(
                        "digest", (user + ":" + access.password().orElse("")).getBytes(UTF_8))
                    .acl(ownAndReadable()));
    if (access.tls()) {
      builder.clientConfig(TlsConfig.of(access));
    }
    return new UriBackend(
        parsed.connectString(), parsed.tick(), every -> builder.tickTime(every).build());
  }

  /** The parts of the text after {@code zookeeper://}. */
  private record Address(String connectString, Optional<Duration> tick) {
    static Address parse(String text, boolean tls) {
      String[] parts = text.split("\\?", 2);
      int path = (parts[0] + "/").indexOf('/');
      List<String> servers =
          ServerAddresses.parse(parts[0].substring(0, path), tls, PORT, PORT).servers();
      String chroot = parts[0].substring(path).replaceFirst("/+$", "");
      return new Address(
          String.join(",", servers) + chroot,
          parts.length == 1 ? Optional.empty() : Optional.of(parseTick(parts[1])));
    }
  }

  /** Returns a builder for the text after {@code zookeeper://}. */
  static ZooKeeperBackend.Builder builder(String address) {
    Address parsed = Address.parse(address, false);
    ZooKeeperBackend.Builder builder = ZooKeeperBackend.builder(parsed.connectString());
    parsed.tick().ifPresent(builder::tickTime);
    return builder;
  }

  private static Duration parseTick(String option) {
    Matcher tick = TICK.matcher(option);
    if (!tick.matches()) {
      throw new IllegalArgumentException(
          "after the servers and the chroot comes only the servers' tickTime, as in ?tick=2s or"
              + " ?tick=500ms");
    }
    long number = Long.parseLong(tick.group(1));
    return tick.group(2).equals("s") ? Duration.ofSeconds(number) : Duration.ofMillis(number);
  }

  private static List<ACL> ownAndReadable() {
    List<ACL> acl = new ArrayList<>(Ids.CREATOR_ALL_ACL);
    acl.addAll(Ids.READ_ACL_UNSAFE);
    return acl;
  }
}
