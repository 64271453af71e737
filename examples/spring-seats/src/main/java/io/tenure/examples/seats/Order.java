package io.tenure.examples.seats;

import java.util.regex.Pattern;

/// A request for the next free seat of an event.
///
/// @param event the event's number
/// @param key the idempotency key, which the customer chooses. An order that is repeated with the
///   same key gets the same seat
record Order(long event, String key) {
  private static final Pattern KEY = Pattern.compile("[\\w-]{1,100}");

  Order {
    if (event < 1 || !KEY.matcher(key).matches()) {
      throw new IllegalArgumentException(
          "an order needs a positive event, and a key of 1 to 100 letters, digits, - or _");
    }
  }

  /// Returns the key that chooses the event's shard. A number has only this one spelling.
  String shardKey() {
    return Long.toString(event);
  }
}
