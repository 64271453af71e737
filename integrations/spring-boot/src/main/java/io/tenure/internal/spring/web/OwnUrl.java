package io.tenure.internal.spring.web;

import io.tenure.internal.spring.KnownBeans;
import io.tenure.internal.spring.SetupException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.StringUtils;

/// Finds the URL at which the other replicas reach this one, without a slash at its end.
final class OwnUrl {
  private static final String REMEDY =
      "set tenure.own-url to where the other replicas reach this one, as in http://10.0.0.5:8080, because ";

  private OwnUrl() {}

  /// Call this once the web server listens. Returns empty in a test without a server.
  ///
  /// @param property the value of `tenure.own-url`
  static Optional<String> find(ApplicationContext context, Optional<String> property) {
    if (property.filter(StringUtils::hasText).isPresent()) {
      return property.map(OwnUrl::checked);
    }
    Binder settings = Binder.get(context.getEnvironment());
    int port = settings.bind("local.server.port", Integer.class).orElse(-1);
    if (port >= 0) {
      return Optional.of(ofServer(settings, port));
    }
    if (KnownBeans.mayBeTest(context)) {
      return Optional.empty();
    }
    throw new SetupException(REMEDY + "the application has no embedded web server");
  }

  private static String checked(String property) {
    String url = StringUtils.trimTrailingCharacter(property.strip(), '/');
    try {
      URI parsed = new URI(url);
      if (parsed.isAbsolute() && parsed.getAuthority() != null) {
        return url;
      }
      throw new SetupException(REMEDY + "'" + property + "' lacks a scheme or a host");
    } catch (URISyntaxException e) {
      throw new SetupException(REMEDY + "'" + property + "' is no URL: " + e.getReason(), e);
    }
  }

  private static String ofServer(Binder settings, int port) {
    try {
      InetAddress bound = settings.bind("server.address", InetAddress.class).orElse(null);
      InetAddress host =
          bound == null || bound.isAnyLocalAddress() ? InetAddress.getLocalHost() : bound;
      return new URI(scheme(settings), null, host.getHostAddress(), port, null, null, null)
          .toString();
    } catch (UnknownHostException | URISyntaxException e) {
      throw new SetupException(REMEDY + "this host's address is unknown: " + e.getMessage(), e);
    }
  }

  /// Any setting below `server.ssl` turns TLS on, unless `enabled` is false.
  private static String scheme(Binder settings) {
    Map<String, String> ssl =
        settings.bind("server.ssl", Bindable.mapOf(String.class, String.class)).orElse(Map.of());
    boolean isSecure =
        !ssl.isEmpty() && settings.bind("server.ssl.enabled", Boolean.class).orElse(true);
    return isSecure ? "https" : "http";
  }
}
