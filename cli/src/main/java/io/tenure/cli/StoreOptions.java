package io.tenure.cli;

import io.tenure.internal.support.SettingText;
import io.tenure.spi.Backend;
import io.tenure.spi.StoreAddress;
import io.tenure.spi.StoreProvider;
import io.tenure.spi.StoreProvider.Login;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options that select the store and give the credentials and TLS settings for it. */
final class StoreOptions {
  static final List<String> NAMES =
      List.of(
          "--store",
          "--namespace",
          "--root",
          "--user",
          "--password-file",
          "--token-file",
          "--tls",
          "--trust",
          "--certificate",
          "--key");

  private final Map<String, String> environment;
  private String storeSetting = "TENURE_STORE";
  private Optional<String> store;
  private Optional<String> namespace;
  private Optional<String> root = Optional.empty();
  private Optional<String> user = Optional.empty();
  private Optional<Path> passwordFile = Optional.empty();
  private Optional<Path> tokenFile = Optional.empty();
  private boolean tls;
  private Optional<Path> trust = Optional.empty();
  private Optional<Path> certificate = Optional.empty();
  private Optional<Path> key = Optional.empty();

  StoreOptions(Map<String, String> environment) {
    this.environment = environment;
    this.store = Optional.ofNullable(environment.get(storeSetting)).filter(uri -> !uri.isBlank());
    this.namespace = Optional.ofNullable(environment.get("TENURE_NAMESPACE"));
  }

  /** Reads an option and its value. Returns false if the option is not a store option. */
  boolean take(String option, CommandLine line) {
    switch (option) {
      case "--store" -> {
        storeSetting = option;
        store = Optional.of(line.valueOf(option));
      }
      case "--namespace" -> namespace = Optional.of(line.valueOf(option));
      case "--root" -> root = Optional.of(line.valueOf(option));
      case "--user" -> user = SettingText.credential(line.valueOf(option));
      case "--password-file" -> passwordFile = Optional.of(file(option, line));
      case "--token-file" -> tokenFile = Optional.of(file(option, line));
      case "--tls" -> tls = true;
      case "--trust" -> trust = Optional.of(file(option, line));
      case "--certificate" -> certificate = Optional.of(file(option, line));
      case "--key" -> key = Optional.of(file(option, line));
      default -> {
        return false;
      }
    }
    return true;
  }

  private static Path file(String option, CommandLine line) {
    try {
      return Path.of(line.valueOf(option));
    } catch (InvalidPathException e) {
      // Do not print the argument, because it may be a misplaced secret.
      throw new IllegalArgumentException(
          "this locale cannot encode the file name after " + option + LocaleText.REMEDY, e);
    }
  }

  /** Returns the given namespace, or the clients' default namespace if none was given. */
  String namespace() {
    return namespace.orElse("default");
  }

  boolean hasNamespace() {
    return namespace.isPresent();
  }

  /**
   * Creates the backend. Reads files, but does no other I/O.
   *
   * @throws IllegalArgumentException if options are missing or contradict each other
   */
  Backend backend() {
    GrpcLog.quieten();
    String text =
        store.orElseThrow(() -> new IllegalArgumentException("give --store, with the store's URI"));
    String remedy = "see --user and --token-file";
    // The URI may contain a password only if it comes from the environment variable, because other
    // users of the machine can read a process's arguments but not its environment.
    StoreAddress uri =
        storeSetting.equals("--store")
            ? StoreAddress.parse(storeSetting, text, remedy)
            : StoreAddress.parseConfidential(storeSetting, text, remedy);
    StoreProvider provider =
        uri.provider()
            .filter(StoreProvider::isShared)
            .orElseThrow(() -> uri.unknown(StoreProvider::isShared));
    return uri.connect(access(provider));
  }

  private Access access(StoreProvider provider) {
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException("--certificate and --key must be given together");
    }
    if (!tls && (trust.isPresent() || key.isPresent())) {
      throw new IllegalArgumentException("--trust, --certificate and --key need --tls");
    }
    if (user.isEmpty() && passwordFile.isPresent() && !provider.hasLoginInAddress()) {
      throw new IllegalArgumentException("--password-file needs --user");
    }
    Optional<String> token = Secrets.find(tokenFile, environment, "TENURE_TOKEN");
    if (token.isPresent() && provider.login() != Login.TOKEN) {
      throw new IllegalArgumentException(
          provider.scheme() + " has no token: give --user and a password");
    }
    if (user.isPresent() && provider.login() != Login.USER) {
      throw new IllegalArgumentException(provider.scheme() + " has no users: give --token-file");
    }
    return new Access(
        root, user, token.isPresent() ? token : password(provider), tls, trust, certificate, key);
  }

  private Optional<String> password(StoreProvider provider) {
    boolean userInAddress =
        provider.hasLoginInAddress()
            && store.filter(uri -> uri.matches("(?s)[^?]*@.*|.*[?&]user=.*")).isPresent();
    if (user.isEmpty() && !userInAddress && passwordFile.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> password = Secrets.find(passwordFile, environment, "TENURE_PASSWORD");
    if (password.isEmpty() && !provider.hasLoginInAddress()) {
      throw new IllegalArgumentException(
          "--user needs a password, in --password-file or TENURE_PASSWORD");
    }
    return password;
  }
}
