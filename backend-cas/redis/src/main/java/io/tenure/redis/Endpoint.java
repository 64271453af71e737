package io.tenure.redis;

/** The host and port of a server. An IPv6 address has no brackets here. */
record Endpoint(String host, int port) {
  /** Reads {@code host:port}, where an IPv6 address may have brackets. */
  static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    return new Endpoint(
        text.substring(0, colon).replaceAll("[\\[\\]]", ""),
        Integer.parseInt(text.substring(colon + 1)));
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
