package io.tenure.redis;

import static java.util.function.Predicate.not;

import io.tenure.internal.support.Artifacts;
import io.tenure.internal.support.SettingText;
import io.tenure.internal.support.StoreUrl;
import io.tenure.internal.support.StoreUrl.Parameter;
import io.tenure.spi.Printable;
import io.tenure.spi.ServerAddresses;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An address such as {@code redis://user:password@host:6379/0?maxTtl=1m}. Error messages never
 * repeat a part of the address that may be a password.
 */
final class RedisAddress {
  // This class needs the core's internals before the engine has checked the core's version.
  static {
    try {
      Artifacts.warnIfMixed();
    } catch (NoClassDefFoundError e) {
      throw new LinkageError(
          "tenure-core is an older version than tenure-backend-redis; import the BOM tenure-bom",
          e);
    }
  }

  private static final int SERVER_PORT = 6379;
  private static final int SENTINEL_PORT = 26379;

  private static final List<String> PARAMETERS =
      List.of(
          "allowTwoHoldersAfterDataLoss",
          "maxTtl",
          "oldPrimaryTimeout",
          "root",
          "sentinelMaster",
          "sentinelPassword",
          "sentinelUser",
          "waitOutQuarantine");

  private final boolean tls;
  private final List<Endpoint> servers;
  private final int database;
  private final Optional<String> user;
  private final Optional<String> password;
  private final Map<String, String> parameters;

  private RedisAddress(StoreUrl url) {
    tls = url.scheme().equals("rediss");
    parameters = parseParameters(url.parameters());
    int port = sentinelMaster().isPresent() ? SENTINEL_PORT : SERVER_PORT;
    servers =
        ServerAddresses.parse(url.hosts(), false, port, port).servers().stream()
            .map(Endpoint::parse)
            .toList();
    database = url.path().isEmpty() ? 0 : Integer.parseInt(url.path());
    user = url.user().filter(not(String::isEmpty));
    password = url.password().filter(not(String::isEmpty));
  }

  static RedisAddress parse(String address) {
    String text = address.strip();
    return StoreUrl.parse(text.matches("(?is)rediss?://.*") ? text : "redis://" + text)
        .filter(url -> !url.hosts().isEmpty() && url.path().matches("[0-9]{0,9}"))
        .map(RedisAddress::new)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the address must be redis://[[user]:password@]host[:port][/database]"
                        + "[?name=value], or rediss://… for TLS; write / and ? in a password as %2F"
                        + " and %3F"));
  }

  private static Map<String, String> parseParameters(List<Parameter> written) {
    Map<String, String> parameters = new HashMap<>();
    for (Parameter parameter : written) {
      String name =
          PARAMETERS.stream()
              .filter(parameter.name()::equalsIgnoreCase)
              .findFirst()
              .orElseThrow(() -> unknown(parameter, written));
      String value = parameter.value().orElse("");
      if (value.isEmpty()) {
        throw new IllegalArgumentException("the parameter " + name + " needs a value");
      }
      if (parameters.put(name, StoreUrl.decode(value)) != null) {
        throw new IllegalArgumentException("the address has the parameter " + name + " twice");
      }
    }
    return parameters;
  }

  private static IllegalArgumentException unknown(Parameter parameter, List<Parameter> all) {
    // If a password contains an unescaped question mark or ampersand, the rest of the password is
    // parsed as a parameter's name.
    boolean mayBeSecret =
        all.stream().anyMatch(any -> any.text().matches("(?is).*(@|password=).*"));
    return new IllegalArgumentException(
        "the address has an unknown parameter%s (allowed: %s)"
            .formatted(
                mayBeSecret ? "" : " '" + Printable.line(parameter.name()) + "'",
                String.join(", ", PARAMETERS)));
  }

  boolean tls() {
    return tls;
  }

  List<Endpoint> servers() {
    return servers;
  }

  int database() {
    return database;
  }

  Optional<String> user() {
    return user;
  }

  Optional<String> password() {
    return password;
  }

  Optional<Credentials> login() {
    return Credentials.of(user, password);
  }

  Optional<String> sentinelMaster() {
    return parameter("sentinelMaster");
  }

  Optional<Credentials> sentinelLogin() {
    return Credentials.of(parameter("sentinelUser"), parameter("sentinelPassword"));
  }

  Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  Optional<Duration> duration(String name) {
    return parameter(name).map(text -> SettingText.duration(name, text));
  }

  boolean isEnabled(String name) {
    return parameter(name).filter(text -> SettingText.flag(name, text)).isPresent();
  }
}
