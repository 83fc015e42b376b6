package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;

/**
 * Parses lines of the form {@code w(key,value,session,transaction)}. The accessors refer to the
 * last line.
 */
final class PlumeLine {
  private static final int MAX_DIGITS_OF_LONG = 18;

  /** The length of the largest unsigned 64-bit integer. */
  private static final int MAX_DIGITS = 20;

  private final Json[] numbers = new Json[4];
  private boolean writes;

  /** Parses {@code bytes[0..length)}, and returns whether they have that form. */
  boolean parse(byte[] bytes, int length) {
    int at = skipSpace(bytes, 0, length);
    if (at + 1 >= length || (bytes[at] != 'r' && bytes[at] != 'w') || bytes[at + 1] != '(') {
      return false;
    }
    writes = bytes[at] == 'w';
    at += 2;
    for (int i = 0; i < numbers.length; i++) {
      int start = skipSpace(bytes, at, length);
      int first = start < length && bytes[start] == '-' ? start + 1 : start;
      long magnitude = 0;
      for (at = first; at < length && bytes[at] >= '0' && bytes[at] <= '9'; at++) {
        magnitude = magnitude * 10 + (bytes[at] - '0');
      }
      if (at == first || at - first > MAX_DIGITS) {
        return false;
      }
      numbers[i] =
          at - first <= MAX_DIGITS_OF_LONG
              ? Json.of(first == start ? magnitude : -magnitude)
              : Json.decimal(new String(bytes, start, at - start, UTF_8));
      at = skipSpace(bytes, at, length);
      if (at == length || bytes[at++] != (i == numbers.length - 1 ? ')' : ',')) {
        return false;
      }
    }
    return skipSpace(bytes, at, length) == length;
  }

  private static int skipSpace(byte[] bytes, int from, int length) {
    int at = from;
    while (at < length && bytes[at] <= ' ' && Character.isWhitespace(bytes[at])) {
      at++;
    }
    return at;
  }

  boolean writes() {
    return writes;
  }

  Json key() {
    return numbers[0];
  }

  Json value() {
    return numbers[1];
  }

  Json session() {
    return numbers[2];
  }

  Json transaction() {
    return numbers[3];
  }
}
