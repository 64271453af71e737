package io.tenure.internal.kubernetes;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses and writes the API server's JSON. Objects become maps, arrays become lists, and all other
 * values become strings. Members whose value is null are left out.
 */
public final class Json {
  /** The value with which a request sends an explicit null. Parsing drops null members instead. */
  public static final Object NULL =
      new Object() {
        @Override
        public String toString() {
          return "null";
        }
      };

  private static final int HEX = 16;
  private static final int ESCAPE_DIGITS = 4;

  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  /**
   * Parses a JSON object.
   *
   * @throws IllegalArgumentException if the text is not a JSON object
   */
  public static Map<String, Object> parse(String text) {
    try {
      if (new Json(text).value() instanceof Map<?, ?> map) {
        return object(map);
      }
    } catch (IndexOutOfBoundsException | NumberFormatException e) {
      throw new IllegalArgumentException("the JSON is truncated or malformed", e);
    }
    throw new IllegalArgumentException("the text is not a JSON object");
  }

  /**
   * Returns a value as a JSON object. A value of any other type is treated as missing and yields an
   * empty map.
   */
  @SuppressWarnings("unchecked")
  public static Map<String, Object> object(Object value) {
    return value instanceof Map<?, ?> map ? (Map<String, Object>) map : Map.of();
  }

  /** Returns a member that is an object, or an empty map if it is missing. */
  public static Map<String, Object> object(Map<String, Object> parent, String name) {
    return object(parent.getOrDefault(name, ""));
  }

  /** Returns a member that is an array, or an empty list if it is missing. */
  public static List<?> list(Map<String, Object> parent, String name) {
    return parent.get(name) instanceof List<?> list ? list : List.of();
  }

  /** Returns a member's text, or an empty string if it is missing. */
  public static String text(Map<String, Object> parent, String name) {
    return parent.getOrDefault(name, "").toString();
  }

  private char next() {
    while (text.charAt(at) <= ' ') {
      at++;
    }
    return text.charAt(at);
  }

  private Object value() {
    return switch (next()) {
      case '{' -> members();
      case '[' -> elements();
      case '"' -> string();
      default -> literal();
    };
  }

  private Map<String, Object> members() {
    Map<String, Object> members = new LinkedHashMap<>();
    for (at++; next() != '}'; skipComma()) {
      String name = string();
      expect(':');
      Object value = value();
      if (value != NULL) {
        members.put(name, value);
      }
    }
    at++;
    return members;
  }

  private List<Object> elements() {
    List<Object> elements = new ArrayList<>();
    for (at++; next() != ']'; skipComma()) {
      elements.add(value());
    }
    at++;
    return elements;
  }

  private void skipComma() {
    if (next() == ',') {
      at++;
    }
  }

  private void expect(char wanted) {
    if (next() != wanted) {
      throw new IllegalArgumentException("the JSON lacks " + wanted + " at position " + at);
    }
    at++;
  }

  private Object literal() {
    int begin = at;
    while (at < text.length() && ",]} \t\r\n".indexOf(text.charAt(at)) < 0) {
      at++;
    }
    String literal = text.substring(begin, at);
    if (literal.isEmpty()) {
      throw new IllegalArgumentException("the JSON lacks a value at position " + at);
    }
    return literal.equals("null") ? NULL : literal;
  }

  private String string() {
    expect('"');
    int begin = at;
    while (text.charAt(at) != '"' && text.charAt(at) != '\\') {
      at++;
    }
    if (text.charAt(at) == '"') {
      return text.substring(begin, at++);
    }
    StringBuilder plain = new StringBuilder(text.substring(begin, at));
    for (; text.charAt(at) != '"'; at++) {
      plain.append(text.charAt(at) == '\\' ? escaped() : text.charAt(at));
    }
    at++;
    return plain.toString();
  }

  /** Reads an escape sequence, and leaves the position on its last character. */
  private char escaped() {
    char kind = text.charAt(++at);
    if (kind == 'u') {
      at += ESCAPE_DIGITS;
      return (char) Integer.parseInt(text.substring(at - ESCAPE_DIGITS + 1, at + 1), HEX);
    }
    int control = "bfnrt".indexOf(kind);
    return control < 0 ? kind : "\b\f\n\r\t".charAt(control);
  }

  /**
   * Writes maps, lists and strings as JSON. Any other value is written with its {@code toString()},
   * without quotes.
   */
  public static String write(Object value) {
    StringBuilder out = new StringBuilder();
    write(value, out);
    return out.toString();
  }

  private static void write(Object value, StringBuilder out) {
    if (value instanceof Map<?, ?> map) {
      char before = '{';
      for (Map.Entry<?, ?> member : map.entrySet()) {
        write(member.getKey().toString(), out.append(before));
        write(member.getValue(), out.append(':'));
        before = ',';
      }
      out.append(map.isEmpty() ? "{}" : "}");
    } else if (value instanceof List<?> list) {
      char before = '[';
      for (Object element : list) {
        write(element, out.append(before));
        before = ',';
      }
      out.append(list.isEmpty() ? "[]" : "]");
    } else if (value instanceof String string) {
      quote(string, out);
    } else {
      out.append(value);
    }
  }

  private static void quote(String text, StringBuilder out) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ') {
        out.append(String.format("\\u%04x", (int) c));
      } else {
        out.append(c);
      }
    }
    out.append('"');
  }
}
