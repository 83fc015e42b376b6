package dev.faultline.checkers.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.JsonReader.TextPosition;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * Scans JSON strings and numbers, and reports syntax errors with their positions.
 *
 * <p>A history consists mostly of strings that recur on every line ({@code "process"}, {@code
 * "invoke"}, {@code "k3"}) and of small integers. Such strings are looked up in a small
 * direct-mapped cache, and integers are accumulated digit by digit, so neither needs a temporary
 * string.
 */
abstract class JsonScanner {

  static final int END = -1;

  private static final int CACHE_SLOTS = 1024;
  private static final int MAX_CACHED_LENGTH = 24;

  /** Any integer with this many digits fits in a {@code long}. */
  private static final int SAFE_DIGITS = 18;

  private final @Nullable String[] cache = new @Nullable String[CACHE_SLOTS];
  private final byte[][] cachedBytes = new byte[CACHE_SLOTS][];
  private long[] integers = new long[16];
  private byte[] bytes = new byte[0];
  private int from;
  private int to;
  int position;

  /** Sets the input to {@code bytes[from..to)}, which must not change while it is being read. */
  public void reset(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.from = from;
    this.to = to;
    position = from;
  }

  final void rewind() {
    position = from;
  }

  final int peek() {
    return position < to ? bytes[position] & 0xff : END;
  }

  final void skipSpace() {
    if (position < to && bytes[position] <= ' ') {
      skipSpaceSlowPath();
    }
  }

  private void skipSpaceSlowPath() {
    int c = peek();
    while (c == ' ' || c == '\n' || c == '\t' || c == '\r') {
      position++;
      c = peek();
    }
  }

  final void expect(char wanted, String expectedDescription) {
    if (peek() != wanted) {
      throw unexpectedInputError(expectedDescription);
    }
    position++;
  }

  final Json consumeKeywordAs(String keyword, Json value) {
    int start = position;
    for (int i = 0; i < keyword.length(); i++, position++) {
      if (peek() != keyword.charAt(i)) {
        position = start;
        throw unexpectedInputError("a value");
      }
    }
    return value;
  }

  /** Reads the rest of a string after its opening quote. */
  final String string() {
    int start = position;
    int hash = 0;
    for (int i = start; i < to; i++) {
      byte b = bytes[i];
      if (b == '"') {
        position = i + 1;
        return cachedAsciiString(start, i - start, hash);
      }
      if (b < 0x20 || b == '\\') { // Non-ASCII bytes are negative, so they also match.
        position = i;
        return stringSlowPath(start);
      }
      hash = 31 * hash + b;
    }
    throw error(to, "expected '\"', found the end");
  }

  private String cachedAsciiString(int start, int length, int hash) {
    if (length > MAX_CACHED_LENGTH) {
      return new String(bytes, start, length, ISO_8859_1);
    }
    int slot = (hash ^ (hash >>> 10) ^ (hash >>> 20)) & (CACHE_SLOTS - 1);
    String text = cache[slot];
    if (text == null || !regionMatches(start, length, cachedBytes[slot])) {
      text = new String(bytes, start, length, ISO_8859_1);
      cache[slot] = text;
      cachedBytes[slot] = Arrays.copyOfRange(bytes, start, start + length);
    }
    return text;
  }

  private boolean regionMatches(int start, int length, byte[] text) {
    int i = text.length == length ? 0 : length + 1;
    while (i < length && text[i] == bytes[start + i]) {
      i++;
    }
    return i == length;
  }

  private String stringSlowPath(int start) {
    StringBuilder text = new StringBuilder();
    int runStart = start;
    for (int c = peek(); c != '"'; c = peek()) {
      if (c == END) {
        throw error(to, "expected '\"', found the end");
      }
      if (c < 0x20) {
        throw error(position, String.format("control character U+%04X must be escaped", c));
      }
      if (c == '\\') {
        text.append(utf8(runStart));
        text.append(readEscape());
        runStart = position;
      } else {
        position++;
      }
    }
    text.append(utf8(runStart));
    position++;
    return text.toString();
  }

  private char readEscape() {
    int start = position++;
    int c = peek();
    position++;
    return switch (c) {
      case '"', '\\', '/' -> (char) c;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> {
        int code = 0;
        for (int i = 0; i < 4; i++) {
          int digit = Character.digit(peek(), 16);
          if (digit < 0) {
            throw error(position, "expected four hexadecimal digits after \\u");
          }
          code = code * 16 + digit;
          position++;
        }
        yield (char) code;
      }
      case END -> throw error(to, "expected the rest of an escape, found the end");
      default -> throw error(start, "unknown escape \\" + (char) c);
    };
  }

  /** Decodes the bytes from {@code start} to the current position. */
  private CharSequence utf8(int start) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, position - start));
    } catch (CharacterCodingException malformed) {
      throw error(start, "the string is not valid UTF-8");
    }
  }

  final Json readNumber() {
    int start = position;
    position += bytes[start] == '-' ? 1 : 0;
    int first = position;
    long magnitude = digits("a digit");
    if (position - first > 1 && bytes[first] == '0') {
      throw error(first, "a number must not begin with a zero");
    }
    boolean isInteger = peek() != '.' && !isAtExponent();
    if (isInteger && position - first <= SAFE_DIGITS) {
      return new Json.Int(first == start ? magnitude : -magnitude);
    }
    if (peek() == '.') {
      position++;
      long unused = digits("a digit after the point");
    }
    if (isAtExponent()) {
      position++;
      position += peek() == '+' || peek() == '-' ? 1 : 0;
      long unused = digits("a digit of the exponent");
    }
    String text = new String(bytes, start, position - start, ISO_8859_1);
    if (Double.isInfinite(Double.parseDouble(text))) {
      throw error(start, "the number is too large");
    }
    try {
      return Json.decimal(text);
    } catch (NumberFormatException tooSmall) {
      throw error(start, "the number is too small");
    }
  }

  private boolean isAtExponent() {
    return peek() == 'e' || peek() == 'E';
  }

  /** Reads digits and returns their value, which overflows silently if there are too many. */
  private long digits(String expectedDescription) {
    int i = position;
    long value = 0;
    while (i < to && bytes[i] >= '0' && bytes[i] <= '9') {
      value = value * 10 + (bytes[i++] - '0');
    }
    if (i == position) {
      throw unexpectedInputError(expectedDescription);
    }
    position = i;
    return value;
  }

  /**
   * Fast path for the rest of an array, after its opening bracket, that has only short integers and
   * no whitespace. For any other array, returns null without consuming input.
   */
  final @Nullable Integers integers() {
    int count = 0;
    int i = position;
    while (true) {
      boolean negative = i < to && bytes[i] == '-';
      int first = negative ? i + 1 : i;
      long magnitude = 0;
      for (i = first; i < to && bytes[i] >= '0' && bytes[i] <= '9'; i++) {
        magnitude = magnitude * 10 + (bytes[i] - '0');
      }
      int digits = i - first;
      if (digits == 0 || digits > SAFE_DIGITS || i == to || (digits > 1 && bytes[first] == '0')) {
        return null;
      }
      if (count == integers.length) {
        integers = Arrays.copyOf(integers, 2 * count);
      }
      integers[count++] = negative ? -magnitude : magnitude;
      if (bytes[i] == ']') {
        position = i + 1;
        return new Integers(Arrays.copyOf(integers, count));
      }
      if (bytes[i++] != ',') {
        return null;
      }
    }
  }

  final SyntaxException unexpectedInputError(String expectedDescription) {
    String found = "the end";
    int c = peek();
    if (c != END) {
      // The unexpected character may span several bytes, so decode all of it.
      String rest = new String(bytes, position, Math.min(4, to - position), UTF_8);
      found =
          c < 0x20 || c == 0x7f
              ? String.format("control character U+%04X", c)
              : "'" + Character.toString(rest.codePointAt(0)) + "'";
    }
    return error(position, "expected " + expectedDescription + ", found " + found);
  }

  final SyntaxException error(int offset, String problem) {
    TextPosition location = positionAt(offset);
    return new SyntaxException(location.line(), location.column(), problem, null);
  }

  final TextPosition positionAt(int offset) {
    int line = 1;
    int column = 1;
    for (int i = from; i < offset; i++) {
      if (bytes[i] == '\n') {
        line++;
        column = 1;
      } else if ((bytes[i] & 0xc0) != 0x80) { // UTF-8 continuation bytes do not start a character.
        column++;
      }
    }
    return new TextPosition(line, column);
  }

  /**
   * An immutable list of integers, backed by a {@code long} array. Lists read by transactions make
   * up most of a history, and this representation needs a fifth of the memory.
   */
  static final class Integers extends AbstractList<Json> implements RandomAccess {

    private final long[] numbers;

    /** Takes ownership of {@code numbers}, which the caller must not modify. */
    Integers(long[] numbers) {
      this.numbers = numbers;
    }

    @Override
    public Json get(int index) {
      return new Json.Int(numbers[index]);
    }

    @Override
    public int size() {
      return numbers.length;
    }
  }
}
