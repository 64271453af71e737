package io.tenure.redis;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.function.Supplier;

/** An ACL user, and the source of its password. */
record Credentials(String user, Supplier<char[]> passwords) {
  /** The user whose password is the server's {@code requirepass}. */
  private static final String DEFAULT_USER = "default";

  Credentials {
    requireNonNull(user, "user");
    requireNonNull(passwords, "password");
  }

  static Credentials of(String user, char[] password) {
    return new Credentials(user, requireNonNull(password, "password").clone()::clone);
  }

  /**
   * Returns credentials if either part is present. A user with {@code nopass} takes any password.
   */
  static Optional<Credentials> of(Optional<String> user, Optional<String> password) {
    return user.isEmpty() && password.isEmpty()
        ? Optional.empty()
        : Optional.of(of(user.orElse(DEFAULT_USER), password.orElse("").toCharArray()));
  }

  /** Asks for the present password. */
  String password() {
    return new String(requireNonNull(passwords.get(), "the supplier returned no password"));
  }

  /** Also hides the user, because some programs write a password in that place of an address. */
  @Override
  public String toString() {
    return "Credentials[hidden]";
  }
}
