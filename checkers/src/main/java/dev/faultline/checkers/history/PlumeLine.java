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

  /** The key, value, session and transaction of the last line. */
  private final Json[] numbers = new Json[4];

  private boolean writes;

  /** Parses {@code bytes[0..length)}, and returns whether they have that form. */
  boolean parse(byte[] bytes, int length) {
    int position = skipSpace(bytes, 0, length);
    if (position + 1 >= length
        || (bytes[position] != 'r' && bytes[position] != 'w')
        || bytes[position + 1] != '(') {
      return false;
    }
    writes = bytes[position] == 'w';
    position += 2;
    for (int i = 0; i < numbers.length; i++) {
      int start = skipSpace(bytes, position, length);
      int first = start < length && bytes[start] == '-' ? start + 1 : start;
      long magnitude = 0;
      for (position = first;
          position < length && bytes[position] >= '0' && bytes[position] <= '9';
          position++) {
        magnitude = magnitude * 10 + (bytes[position] - '0');
      }
      if (position == first || position - first > MAX_DIGITS) {
        return false;
      }
      numbers[i] =
          position - first <= MAX_DIGITS_OF_LONG
              ? Json.of(first == start ? magnitude : -magnitude)
              : Json.decimal(new String(bytes, start, position - start, UTF_8));
      position = skipSpace(bytes, position, length);
      if (position == length || bytes[position++] != (i == numbers.length - 1 ? ')' : ',')) {
        return false;
      }
    }
    return skipSpace(bytes, position, length) == length;
  }

  private static int skipSpace(byte[] bytes, int from, int length) {
    int position = from;
    while (position < length && bytes[position] <= ' ' && Character.isWhitespace(bytes[position])) {
      position++;
    }
    return position;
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
