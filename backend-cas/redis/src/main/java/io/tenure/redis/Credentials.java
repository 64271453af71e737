package io.tenure.redis;

import static java.util.Objects.requireNonNull;

import java.util.Optional;

/** An ACL user and its password. */
record Credentials(String user, String password) {
  /** The user whose password is the server's {@code requirepass}. */
  private static final String DEFAULT_USER = "default";

  Credentials {
    requireNonNull(user, "user");
    requireNonNull(password, "password");
  }

  /** Returns a login if either part is present. A user with {@code nopass} takes any password. */
  static Optional<Credentials> of(Optional<String> user, Optional<String> password) {
    return user.isEmpty() && password.isEmpty()
        ? Optional.empty()
        : Optional.of(new Credentials(user.orElse(DEFAULT_USER), password.orElse("")));
  }

  @Override
  public String toString() {
    return "Credentials[hidden]";
  }
}
