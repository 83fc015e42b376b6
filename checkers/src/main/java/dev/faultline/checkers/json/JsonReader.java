package dev.faultline.checkers.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
  public record Place(int line, int column) {}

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
    Json value = reader.value(0);
    reader.expectEnd();
    return value;
  }

  /** Parses the next object into {@code members}, which must be empty. */
  public void readMembers(Map<String, Json> members) {
    skipSpace();
    boolean unused = members(members, 0, null);
  }

  /** Checks that only whitespace remains. */
  public void expectEnd() {
    skipSpace();
    if (peek() != END) {
      throw unexpected("the end of the input");
    }
  }

  /**
   * Returns the position of the value of {@code member} in the top-level object. If that value is
   * an array and {@code element} is not negative, returns the position of that element. If the
   * member is absent, returns the position of the object.
   */
  public Place placeOf(String member, int element) {
    restart();
    skipSpace();
    int start = position;
    if (!members(new LinkedHashMap<>(), 0, member)) {
      return placeAt(start);
    }
    for (int i = peek() == '[' ? 0 : element + 1; i <= element; i++) {
      position++; // Skip the bracket or comma.
      skipSpace();
      if (i < element) {
        Json unused = value(1);
        skipSpace();
      }
    }
    return placeAt(position);
  }

  private Json value(int depth) {
    return switch (peek()) {
      case '{' -> {
        Map<String, Json> members = new LinkedHashMap<>();
        boolean unused = members(members, depth, null);
        yield new Json.Obj(members);
      }
      case '[' -> array(depth);
      case '"' -> {
        position++;
        yield new Json.Text(string());
      }
      case 't' -> literal("true", new Json.Bool(true));
      case 'f' -> literal("false", new Json.Bool(false));
      case 'n' -> literal("null", Json.NULL);
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
      default -> throw unexpected("a value");
    };
  }

  private Json array(int depth) {
    enter('[', "an array", depth);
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
      values.add(value(depth + 1));
      skipSpace();
    }
    position++;
    return new Json.Array(values);
  }

  /**
   * Reads an object, stopping before the value of the member {@code until}. Returns whether that
   * member was found.
   */
  private boolean members(Map<String, Json> members, int depth, @Nullable String until) {
    enter('{', "an object", depth);
    while (peek() != '}') {
      if (!members.isEmpty()) {
        expect(',', "',' or '}'");
        skipSpace();
      }
      int start = position;
      expect('"', "a member name in quotes");
      String name = string();
      skipSpace();
      expect(':', "':'");
      skipSpace();
      if (name.equals(until)) {
        return true;
      }
      if (members.putIfAbsent(name, value(depth + 1)) != null) {
        Place place = placeAt(start);
        throw new SyntaxException(
            place.line(),
            place.column(),
            "member \"" + name + "\" appears twice",
            "remove one of them");
      }
      skipSpace();
    }
    position++;
    return false;
  }

  private void enter(char bracket, String expected, int depth) {
    if (depth == MAX_DEPTH) {
      throw error(position, "nested deeper than " + MAX_DEPTH);
    }
    expect(bracket, expected);
    skipSpace();
  }
}
