package io.tenure.fencing;

import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.internal.annotation.CheckReturnValue;
import io.tenure.internal.queue.AttemptLease;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The data that the holder of a lock or leadership sends with its requests to other services. A
/// claim contains the name of the lock or election, the holder's id and its token. It also contains
/// a sequence number if the request must be applied at most once.
///
/// ```
/// FencingClaim claim = FencingClaim.of(lease, "worker-3");
/// HttpRequest request = HttpRequest.newBuilder(uri)
///     .header(FencingClaim.HEADER, claim.toText())
///     .POST(body)
///     .build();
/// ```
///
/// A claim is sent as one line of printable ASCII, in the HTTP header {@value #HEADER} or under the
/// gRPC metadata key {@value #METADATA_KEY}:
///
/// ```
/// v1;name=accounts%2F42;owner=worker-3;token=1234;sequence=7
/// ```
///
/// Names and owners are encoded in UTF-8, and every byte except `A-Z a-z 0-9 - . _ ~` is written as
/// `%XX` in uppercase. The order of the fields is fixed, numbers have no leading zeros, and
/// `sequence` is optional. Any other form is refused.
///
/// A claim does not authenticate its sender. Anyone who may send requests may send any claim, so
/// authenticate senders separately.
///
/// @param name the lock's or election's name, 1 to 255 bytes in UTF-8, no control characters
/// @param owner the holder's candidate id, with the same limits as the name
/// @param token the holder's token
/// @param sequence the request's number, greater than 0, or empty if the request may be applied
///   more than once
public record FencingClaim(String name, String owner, FencingToken token, OptionalLong sequence) {
  /// The name of the HTTP header that carries a claim.
  public static final String HEADER = "Tenure-Claim";

  /// The gRPC metadata key that carries a claim.
  public static final String METADATA_KEY = "tenure-claim";

  /*
   * The maximum length of a claim's text. It allows for a name and an owner of 255 bytes each, with
   * every byte escaped as %XX, plus 80 characters for the field names and numbers.
   */
  private static final int MAX_LENGTH = 2 * 3 * ResourceNames.MAX_BYTES + 80;

  private static final Pattern FORM =
      Pattern.compile(
          "v1;name=([^;]+);owner=([^;]+);token=([1-9][0-9]{0,18})"
              + "(?:;sequence=([1-9][0-9]{0,18}))?");

  /// The repetition is possessive, because a greedy one would recurse for each character.
  private static final Pattern ESCAPED = Pattern.compile("(?:[A-Za-z0-9._~-]|%[0-9A-F]{2})++");

  private static final String HEX = "0123456789ABCDEF";

  /// Validates the components.
  ///
  /// @throws IllegalArgumentException if a component is not allowed
  public FencingClaim {
    ResourceNames.check(name);
    ResourceNames.check("an owner", owner);
    Objects.requireNonNull(token, "token");
    sequence.ifPresent(number -> HighWaterMark.checkSequence(token, number));
  }

  /// Returns the claim of a lease, without a sequence number.
  ///
  /// @param lease the lease that the sender holds
  /// @param owner the id that the client was built with
  /// @return the claim
  /// @throws IllegalArgumentException if the owner is not allowed, or the lease has several names
  /// @throws io.tenure.LeaseLostException if the lease is that of a job's attempt that Tenure has
  ///   stopped
  public static FencingClaim of(Lease lease, String owner) {
    // The receiver would accept the token of a stopped attempt, because the term goes on.
    AttemptLease.refuseIfEnded(lease);
    return new FencingClaim(lease.name(), owner, lease.token(), OptionalLong.empty());
  }

  /// Returns a copy of this claim with a sequence number. The sender begins at
  /// `System.currentTimeMillis() * 1000`, once for each token, because a store that has lost its
  /// data can deal a token again. It counts up from there, and retries a request with the same
  /// number.
  ///
  /// @param number greater than 0
  /// @return the claim
  /// @throws IllegalArgumentException if the number is not positive, or the token is shared
  @CheckReturnValue
  public FencingClaim withSequence(long number) {
    return new FencingClaim(name, owner, token, OptionalLong.of(number));
  }

  /// Returns the text form.
  ///
  /// @return printable ASCII, at most 1610 characters
  public String toText() {
    String text = "v1;name=" + escape(name) + ";owner=" + escape(owner) + ";token=" + token;
    return sequence.isPresent() ? text + ";sequence=" + sequence.getAsLong() : text;
  }

  /// Reads the text form, exactly as [#toText] writes it.
  ///
  /// @param text a header's value
  /// @return the claim
  /// @throws IllegalArgumentException if it has another form; the message does not quote the text
  public static FencingClaim parse(String text) {
    if (text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "a claim must have at most " + MAX_LENGTH + " characters, but has " + text.length());
    }
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "a claim must have the form 'v1;name=NAME;owner=OWNER;token=NUMBER', optionally followed"
              + " by ';sequence=NUMBER', but this claim does not");
    }
    FencingClaim claim =
        new FencingClaim(
            unescape("name", parts.group(1)),
            unescape("owner", parts.group(2)),
            FencingToken.of(number("token", parts.group(3))),
            parts.group(4) == null
                ? OptionalLong.empty()
                : OptionalLong.of(number("sequence", parts.group(4))));
    if (!claim.toText().equals(text)) {
      throw new IllegalArgumentException(
          "a claim must use UTF-8 and escape only the bytes that require it, but this claim does"
              + " not");
    }
    return claim;
  }

  /// Reads the only claim among a header's values.
  ///
  /// @throws ClaimRefusedException if the claim is missing or invalid, or there are several claims
  static FencingClaim parseSingle(List<String> values) {
    if (values.isEmpty()) {
      throw new ClaimRefusedException(
          ClaimRefusedException.Reason.MISSING,
          "a request to this resource needs a claim in " + HEADER);
    }
    if (values.size() > 1) {
      throw new ClaimRefusedException(
          ClaimRefusedException.Reason.MALFORMED,
          "a request must have one claim, but has " + values.size());
    }
    try {
      return parse(values.getFirst());
    } catch (IllegalArgumentException e) {
      throw new ClaimRefusedException(
          ClaimRefusedException.Reason.MALFORMED, String.valueOf(e.getMessage()), e);
    }
  }

  private static long number(String what, String digits) {
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "a claim's " + what + " must be at most " + Long.MAX_VALUE + ", but this one is greater",
          e);
    }
  }

  private static String unescape(String what, String escaped) {
    if (!ESCAPED.matcher(escaped).matches()) {
      throw new IllegalArgumentException(
          "a claim's "
              + what
              + " must consist of A-Z a-z 0-9 - . _ ~ and %XX, but this one does not");
    }
    return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
  }

  private static String escape(String text) {
    StringBuilder escaped = new StringBuilder();
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xFF);
      if ((c >= 'a' && c <= 'z')
          || (c >= 'A' && c <= 'Z')
          || (c >= '0' && c <= '9')
          || "-._~".indexOf(c) >= 0) {
        escaped.append(c);
      } else {
        escaped.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 0xF));
      }
    }
    return escaped.toString();
  }
}
