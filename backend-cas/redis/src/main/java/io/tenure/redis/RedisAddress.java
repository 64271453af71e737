package io.tenure.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.internal.support.SettingText;
import io.tenure.spi.Printable;
import io.tenure.spi.ServerAddresses;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An address such as {@code redis://user:password@host:6379/0?maxTtl=1m}. Error messages never
 * repeat a part of the address that may be a password.
 */
final class RedisAddress {
  private static final int SERVER_PORT = 6379;
  private static final int SENTINEL_PORT = 26379;

  private static final Pattern FORM =
      Pattern.compile(
          "(?i)(redis(?<tls>s)?://)?((?<login>[^/?]*)@)?(?<hosts>[^/?@]+)"
              + "(/(?<database>[0-9]{1,9})?)?(\\?(?<parameters>.*))?");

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

  private RedisAddress(Matcher parts) {
    tls = parts.group("tls") != null;
    parameters = parseParameters(parts.group("parameters"));
    int port = sentinelMaster().isPresent() ? SENTINEL_PORT : SERVER_PORT;
    servers =
        ServerAddresses.parse(parts.group("hosts"), false, port, port).servers().stream()
            .map(Endpoint::parse)
            .toList();
    database = Optional.ofNullable(parts.group("database")).map(Integer::parseInt).orElse(0);

    String[] login = Optional.ofNullable(parts.group("login")).orElse("").split(":", 2);
    user = decodeUnlessEmpty(login[0]);
    password = login.length == 2 ? decodeUnlessEmpty(login[1]) : Optional.empty();
  }

  static RedisAddress parse(String address) {
    Matcher parts = FORM.matcher(address.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "the address must be redis://[[user]:password@]host[:port][/database][?name=value], or"
              + " rediss://… for TLS; write / and ? in a password as %2F and %3F");
    }
    return new RedisAddress(parts);
  }

  private static Map<String, String> parseParameters(@Nullable String query) {
    Map<String, String> parameters = new HashMap<>();
    if (query == null || query.isEmpty()) {
      return parameters;
    }
    for (String pair : query.split("&")) {
      String[] parts = pair.split("=", 2);
      if (!PARAMETERS.contains(parts[0])) {
        // Do not show the unknown parameter's name if it may be secret. If a password contains an
        // unescaped question mark or ampersand, the rest of the password is parsed as a parameter
        // name.
        boolean mayBeSecret = query.contains("@") || query.contains("Password=");
        throw new IllegalArgumentException(
            "the address has an unknown parameter%s (allowed: %s)"
                .formatted(
                    mayBeSecret ? "" : " '" + Printable.line(parts[0]) + "'",
                    String.join(", ", PARAMETERS)));
      }
      if (parts.length < 2 || parts[1].isEmpty()) {
        throw new IllegalArgumentException("the parameter " + parts[0] + " needs a value");
      }
      if (parameters.put(parts[0], decode(parts[1])) != null) {
        throw new IllegalArgumentException("the address has the parameter " + parts[0] + " twice");
      }
    }
    return parameters;
  }

  private static Optional<String> decodeUnlessEmpty(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(decode(text));
  }

  @SuppressWarnings("UnusedException") // The cause would repeat a part of a password.
  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("write a percent sign in the address as %25");
    }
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
    String value = parameter(name).orElse("false");
    if (!value.equals("true") && !value.equals("false")) {
      throw new IllegalArgumentException(
          "%s must be true or false, but is '%s'".formatted(name, Printable.line(value)));
    }
    return value.equals("true");
  }
}
