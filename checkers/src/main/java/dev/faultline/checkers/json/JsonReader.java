package dev.faultline.checkers.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads strict JSON (RFC 8259) from UTF-8 bytes.
 *
 * <p>To avoid losing data, the reader is stricter than the RFC in two ways: duplicate members and
 * numbers beyond the range of a {@code double} are errors. Nesting is limited to {@value
 * #MAX_DEPTH} levels, so that no input can overflow the stack.
 *
 * <p>This class is not thread-safe. An instance can be reset for the next input. It caches short
 * strings, which makes reading many similar lines cheap.
 */
public final class JsonReader extends JsonScanner {

  /** The maximum nesting depth of arrays and objects. */
  public static final int MAX_DEPTH = 256;

  /** A position in the text. The line and the column both start at 1. */
  public record TextPosition(int line, int column) {}

  /** Creates a reader. Call {@link #reset} to supply its input before using it. */
  public JsonReader() {}

  /**
   * Reads one whole document.
   *
   * @throws SyntaxException if {@code text} is not exactly one JSON value
   */
  public static Json parse(String text) {
    byte[] utf8 = text.getBytes(UTF_8);
    return parse(utf8, 0, utf8.length);
  }

  /**
   * Reads one whole document from {@code bytes[from..to)}.
   *
   * @throws SyntaxException if they are not exactly one JSON value
   */
  public static Json parse(byte[] bytes, int from, int to) {
    JsonReader reader = new JsonReader();
    reader.reset(bytes, from, to);
    reader.skipSpace();
    Json value = reader.readValue(0);
    reader.expectEnd();
    return value;
  }

  /** Parses the next object, and returns its members. */
  public Map<String, Json> readMembers() {
    skipSpace();
    return readObjectMembers(0);
  }

  /** Checks that only whitespace remains. */
  public void expectEnd() {
    skipSpace();
    if (peek() != END) {
      throw unexpectedInputError("the end of the input");
    }
  }

  /**
   * Returns the position of the value of {@code member} in the top-level object. If that value is
   * an array and {@code element} is not negative, returns the position of that element. If the
   * member is absent, returns the position of the object.
   */
  public TextPosition positionOf(String member, int element) {
    rewind();
    skipSpace();
    int start = position;
    if (!skipTo(member)) {
      return positionAt(start);
    }
    for (int i = peek() == '[' ? 0 : element + 1; i <= element; i++) {
      position++; // Skip the bracket or comma.
      skipSpace();
      if (i < element) {
        Json unused = readValue(1);
        skipSpace();
      }
    }
    return positionAt(position);
  }

  private Json readValue(int depth) {
    return switch (peek()) {
      case '{' -> new Json.Obj(readObjectMembers(depth));
      case '[' -> readArray(depth);
      case '"' -> {
        position++;
        yield new Json.Text(string());
      }
      case 't' -> consumeKeywordAs("true", new Json.Bool(true));
      case 'f' -> consumeKeywordAs("false", new Json.Bool(false));
      case 'n' -> consumeKeywordAs("null", Json.NULL);
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> readNumber();
      default -> throw unexpectedInputError("a value");
    };
  }

  private Json readArray(int depth) {
    consumeOpeningBracket('[', "an array", depth);
    Integers integers = integers();
    if (integers != null) {
      return new Json.Array(integers);
    }
    List<Json> values = new ArrayList<>();
    while (peek() != ']') {
      if (!values.isEmpty()) {
        expect(',', "',' or ']'");
        skipSpace();
      }
      values.add(readValue(depth + 1));
      skipSpace();
    }
    position++;
    return new Json.Array(values);
  }

  private Map<String, Json> readObjectMembers(int depth) {
    consumeOpeningBracket('{', "an object", depth);
    String[] names = new String[SmallMap.MAX_SIZE];
    Json[] values = new Json[SmallMap.MAX_SIZE];
    Map<String, Json> large = null;
    int size = 0;
    for (; peek() != '}'; size++) {
      int start = skipComma(size);
      String name = readMemberNameAndColon();
      Json value = readValue(depth + 1);
      if (size == SmallMap.MAX_SIZE) {
        large = new LinkedHashMap<>();
        new SmallMap(names, values, size).forEach(large::put);
      }
      if (large == null
          ? SmallMap.indexOf(name, names, size) >= 0
          : large.put(name, value) != null) {
        TextPosition location = positionAt(start);
        throw new SyntaxException(
            location.line(),
            location.column(),
            "member \"" + name + "\" appears twice",
            "remove one of them");
      }
      if (large == null) {
        names[size] = name;
        values[size] = value;
      }
      skipSpace();
    }
    position++;
    return large == null ? new SmallMap(names, values, size) : large;
  }

  /** Reads an object up to the value of {@code member}. Returns whether it has that member. */
  private boolean skipTo(String member) {
    consumeOpeningBracket('{', "an object", 0);
    for (int i = 0; peek() != '}'; i++) {
      skipComma(i);
      if (readMemberNameAndColon().equals(member)) {
        return true;
      }
      Json unused = readValue(1);
      skipSpace();
    }
    return false;
  }

  /** Advances to the member with the given index, and returns its position. */
  private int skipComma(int index) {
    if (index > 0) {
      expect(',', "',' or '}'");
      skipSpace();
    }
    return position;
  }

  private String readMemberNameAndColon() {
    expect('"', "a member name in quotes");
    String name = string();
    skipSpace();
    expect(':', "':'");
    skipSpace();
    return name;
  }

  private void consumeOpeningBracket(char bracket, String expectedDescription, int depth) {
    if (depth == MAX_DEPTH) {
      throw error(position, "nested deeper than " + MAX_DEPTH);
    }
    expect(bracket, expectedDescription);
    skipSpace();
  }
}
