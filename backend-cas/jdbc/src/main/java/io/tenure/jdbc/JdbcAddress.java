package io.tenure.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.tenure.internal.support.SettingText;
import io.tenure.spi.Printable;
import java.net.URL;
import java.net.URLDecoder;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A parsed URL. The parameters of MySQL and MariaDB are passed to the driver as properties, so that
 * no error message of a driver can repeat a password. No message of this class repeats the URL.
 */
final class JdbcAddress {
  private static final Pattern URL =
      Pattern.compile("(?is)(?:jdbc:)?(?<scheme>[a-z0-9]+):(?<rest>.*)");

  /**
   * Matches the part of a MySQL or MariaDB URL after the scheme. The group {@code mode} is an
   * optional prefix, such as {@code sequential:}, that selects the JDBC driver's own handling of
   * several hosts.
   */
  private static final Pattern SERVER =
      Pattern.compile(
          "(?s)(?<mode>[a-z-]+:)?//(?:(?<login>[^/?]*)@)?(?<hosts>[^/?@]+)"
              + "(?:/(?<database>[^/?@]*)/?)?(?:\\?(?<query>.*))?");

  private static final Pattern PLAIN_HOSTS = Pattern.compile("[\\w.:,\\[\\]%-]+");
  private static final Pattern SECURITY =
      Pattern.compile("(?i).*(ssl|tls|cert|keystore|truststore).*");
  private static final Set<String> SETTINGS =
      Set.of(
          "maxttl",
          "oldprimarytimeout",
          "allowtwoholdersafterdataloss",
          "waitoutquarantine",
          "schema");

  private final Product product;
  private final Driver driver;
  private final List<String> urls;
  private final String shown;
  private final Map<String, String> properties = new LinkedHashMap<>();
  private final Map<String, String> settings = new LinkedHashMap<>();

  private JdbcAddress(Product product, Driver driver, List<String> urls, String shown) {
    this.product = product;
    this.driver = driver;
    this.urls = urls;
    this.shown = shown;
  }

  static JdbcAddress parse(String text) {
    Matcher url = URL.matcher(text.strip());
    Optional<Product> product =
        url.matches() ? Product.named(url.group("scheme")) : Optional.empty();
    if (product.isEmpty()) {
      throw new IllegalArgumentException(
          "the URL must begin with jdbc:mysql://, jdbc:mariadb://, jdbc:sqlite: or jdbc:h2:;"
              + " PostgreSQL has its own artifact, io.tenure:tenure-backend-postgresql");
    }
    String rest = url.group("rest");
    return switch (product.get()) {
      case MYSQL, MARIADB -> ofServer(product.get(), rest);
      case SQLITE -> ofSqlite(rest);
      case H2 -> ofH2(rest);
    };
  }

  private static JdbcAddress ofSqlite(String rest) {
    String[] parts = rest.replaceFirst("^//", "").split("\\?", 2);
    String file = parts[0];
    if (file.isBlank() || file.contains(":memory:") || rest.contains("mode=memory")) {
      throw new IllegalArgumentException(Sqlite.NEEDS_FILE);
    }
    Map<String, String> parameters = parameters(parts.length > 1 ? parts[1] : "", value -> value);
    String query =
        parameters.entrySet().stream()
            .filter(parameter -> !isSetting(parameter.getKey()))
            .map(parameter -> parameter.getKey() + "=" + parameter.getValue())
            .collect(Collectors.joining("&"));
    String url = Product.SQLITE.urlPrefix() + file;
    JdbcAddress address =
        new JdbcAddress(
            Product.SQLITE,
            requireDriver(Product.SQLITE),
            List.of(query.isEmpty() ? url : url + "?" + query),
            url);
    parameters.keySet().removeIf(name -> !isSetting(name));
    address.settings.putAll(parameters);
    return address;
  }

  private static JdbcAddress ofH2(String rest) {
    String database = rest.split(";", 2)[0];
    if (database.isEmpty() || database.equals("mem:")) {
      throw new IllegalArgumentException(
          "H2 gives each connection an unnamed database of its own: write jdbc:h2:mem:NAME");
    }
    String prefix = Product.H2.urlPrefix();
    return new JdbcAddress(
        Product.H2, requireDriver(Product.H2), List.of(prefix + rest), prefix + database);
  }

  private static JdbcAddress ofServer(Product product, String rest) {
    Matcher parts = SERVER.matcher(rest);
    if (!parts.matches() || !hasValidHosts(parts.group("hosts"))) {
      throw new IllegalArgumentException(
          "the URL must have the form %s//user:password@host:3306/database?name=value, in which a"
                  .formatted(product.urlPrefix())
              + " password's characters / ? and % are percent-encoded");
    }
    // The JDBC drivers of MySQL and MariaDB each work with both servers, so use the other driver if
    // the driver that the URL names is not on the class path.
    Product other = product == Product.MYSQL ? Product.MARIADB : Product.MYSQL;
    Product speaker =
        findDriver(product).isEmpty() && findDriver(other).isPresent() ? other : product;
    String mode = requireNonNullElse(parts.group("mode"), "");
    String hosts = parts.group("hosts");
    String database = requireNonNullElse(parts.group("database"), "");
    Function<String, String> url =
        host -> speaker.urlPrefix() + mode + "//" + host + "/" + database;
    // Make one URL per host, so that Connector can look for the writable primary. Given the whole
    // list, the JDBC drivers would also accept a read-only host. If the URL selects a driver's own
    // multi-host mode, the list stays whole.
    String[] candidates = mode.isEmpty() ? hosts.split(",") : new String[] {hosts};
    JdbcAddress address =
        new JdbcAddress(
            product,
            requireDriver(speaker),
            Stream.of(candidates).map(url).toList(),
            url.apply(hosts));
    // Percent-decode the parameters only in a mysql: URL. That matches the JDBC drivers: MySQL's
    // driver decodes them, and MariaDB's driver does not.
    UnaryOperator<String> decoding =
        product == Product.MYSQL ? JdbcAddress::decode : UnaryOperator.identity();
    parameters(requireNonNullElse(parts.group("query"), ""), decoding).forEach(address::set);
    Optional.ofNullable(parts.group("login")).ifPresent(address::setLogin);
    address.refuseUnknownSecurityParameters();
    return address;
  }

  /**
   * Returns whether the text is a list of hosts with optional numeric ports. A non-numeric port is
   * rejected because it usually comes from user:password with an unescaped slash in the password,
   * and so must not reach the driver's error messages.
   */
  private static boolean hasValidHosts(String hosts) {
    return PLAIN_HOSTS.matcher(hosts).matches()
        && !hosts.endsWith(",")
        && Stream.of(hosts.split(",")).allMatch(host -> host.matches("(\\[.*]|[^:]+)(:\\d{1,5})?"));
  }

  private static Map<String, String> parameters(String query, UnaryOperator<String> decoding) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (String pair : query.split("&")) {
      String[] parts = pair.split("=", 2);
      if (!pair.isEmpty()) {
        parameters.put(parts[0], parts.length > 1 ? decoding.apply(parts[1]) : "true");
      }
    }
    return parameters;
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, UTF_8);
    } catch (IllegalArgumentException e) {
      // The original exception is not attached as the cause, because its message may quote a part
      // of the password.
      throw new IllegalArgumentException("a percent sign in the URL must be written as %25");
    }
  }

  private void setLogin(String login) {
    String[] parts = login.replace("+", "%2B").split(":", 2);
    set("user", decode(parts[0]));
    if (parts.length > 1) {
      set("password", decode(parts[1]));
    }
  }

  /** Sets a property of the driver, or a setting of Tenure. */
  void set(String name, String value) {
    if (isSetting(name)) {
      settings.put(name, value);
    } else {
      // Also accept ssl-mode for the driver's sslMode. That is how MySQL's command-line client
      // spells the option, and hosting providers print it in their connection URLs.
      properties.put(name.matches("(?i)ssl[-_]?mode") ? "sslMode" : name, value);
    }
  }

  private static boolean isSetting(String name) {
    return SETTINGS.contains(name.toLowerCase(Locale.ROOT));
  }

  /**
   * Rejects TLS and certificate parameters that the JDBC driver does not know. The drivers of MySQL
   * and MariaDB ignore unknown parameters, and so would connect without the requested protection.
   */
  private void refuseUnknownSecurityParameters() {
    for (String name : properties.keySet()) {
      if (SECURITY.matcher(name).matches() && !name.equals("useSSL") && !driverKnows(name)) {
        throw new IllegalArgumentException(
            "the JDBC driver %s does not list the parameter '%s', and might ignore it: use sslMode"
                    .formatted(driver.getClass().getName(), Printable.line(name))
                + " and the driver's own parameters for certificates");
      }
    }
  }

  boolean driverKnows(String property) {
    try {
      return Stream.of(driver.getPropertyInfo(urls.get(0), new Properties()))
          .anyMatch(known -> known.name.equals(property));
    } catch (SQLException e) {
      throw new IllegalArgumentException("the JDBC driver rejects the URL: " + e.getMessage(), e);
    }
  }

  private static Driver requireDriver(Product product) {
    return findDriver(product)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the JDBC driver for %s is missing: add %s to the class path, which for the CLI is TENURE_CLASSPATH"
                        .formatted(product.title(), product.driverArtifact())));
  }

  private static Optional<Driver> findDriver(Product product) {
    try {
      return Optional.of(DriverManager.getDriver(product.urlPrefix() + "//host/"));
    } catch (SQLException e) {
      return Optional.empty();
    }
  }

  void applySettingsTo(JdbcBackend.Builder builder) {
    settings.forEach((name, value) -> apply(builder, name, value));
  }

  private static void apply(JdbcBackend.Builder builder, String name, String value) {
    switch (name.toLowerCase(Locale.ROOT)) {
      case "maxttl" -> builder.maxTtl(SettingText.duration(name, value));
      case "oldprimarytimeout" -> builder.oldPrimaryTimeout(SettingText.duration(name, value));
      case "schema" -> builder.schema(value);
      case "waitoutquarantine" -> ifTrue(name, value, builder::waitOutQuarantine);
      default -> ifTrue(name, value, builder::allowTwoHoldersAfterDataLoss);
    }
  }

  private static void ifTrue(String name, String value, Runnable setting) {
    if (value.equalsIgnoreCase("true")) {
      setting.run();
    } else if (!value.equalsIgnoreCase("false")) {
      throw new IllegalArgumentException(
          "%s must be true or false, but is '%s'".formatted(name, Printable.line(value)));
    }
  }

  Product product() {
    return product;
  }

  Driver driver() {
    return driver;
  }

  /** Returns a URL for each host that may be the primary. */
  List<String> urls() {
    return urls;
  }

  /** Returns a copy of the driver's properties. */
  Properties properties() {
    Properties copy = new Properties();
    properties.forEach(copy::setProperty);
    return copy;
  }

  /** Returns the URL without credentials and parameters. */
  @Override
  public String toString() {
    return shown;
  }
}
