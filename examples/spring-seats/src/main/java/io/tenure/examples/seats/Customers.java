package io.tenure.examples.seats;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.Map;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.ErrorResponseException;

/// Stands in for your authentication, such as Spring Security's resource server.
@Component
class Customers {
  private final Map<String, String> tokens;

  Customers(Settings settings) {
    tokens = settings.tokens();
  }

  /// Returns the customer to whom the value of an `Authorization` header belongs, or throws a 401.
  String authenticate(String credentials) {
    for (Map.Entry<String, String> customer : tokens.entrySet()) {
      String expected = "Bearer " + customer.getValue();
      if (MessageDigest.isEqual(credentials.getBytes(UTF_8), expected.getBytes(UTF_8))) {
        return customer.getKey();
      }
    }
    var refusal = new ErrorResponseException(HttpStatus.UNAUTHORIZED);
    refusal.getHeaders().set(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
    throw refusal;
  }
}
