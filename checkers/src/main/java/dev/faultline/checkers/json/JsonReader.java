package dev.faultline.checkers.json;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.dataformat.yaml.YAMLFactory;

/**
 * Reads strict JSON (RFC 8259), or YAML, into {@link Json} values with Jackson's streaming parser.
 *
 * <p>To avoid losing data, duplicate members and numbers beyond the range of a {@code double} are
 * errors. Nesting is limited to {@value #MAX_DEPTH} levels, so that no input can overflow the
 * stack. This class is not thread-safe.
 */
public final class JsonReader {
  /** The maximum nesting depth of arrays and objects. */
  public static final int MAX_DEPTH = 256;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /** Matches the parts of Jackson's messages that only concern programmers. */
  private static final Pattern INTERNALS =
      Pattern.compile(
          " \\(code \\d+[^)]*\\)|, from `[^`]*`|: enable `.*|: was expecting \\(JSON.*| \\(JSON String.*| \\((not recognized|consider|start marker|for \\w+ starting).*",
          Pattern.DOTALL);

  private static final int CACHE_SLOTS = 1 << 12;
  private static final int MAX_CACHED_LENGTH = 12;

  private final JsonParser parser;

  /** The strings that recur in a stream, such as "invoke" and "k3", in a direct-mapped cache. */
  private final Json.@Nullable Text[] cache;

  private long[] integers = new long[16];
  private long line = 1;
  private int column = 1;

  private JsonReader(JsonParser parser, int cacheSlots) {
    this.parser = parser;
    this.cache = new Json.@Nullable Text[cacheSlots];
  }

  /** Returns a reader of the objects in {@code in}. The caller must close the stream. */
  public static JsonReader of(InputStream in) throws IOException {
    try {
      return new JsonReader(JSON.createParser(ObjectReadContext.empty(), in), CACHE_SLOTS);
    } catch (JacksonIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Reads one whole document.
   *
   * @throws SyntaxException if {@code text} is not exactly one JSON value
   */
  public static Json parse(String text) {
    return document(() -> JSON.createParser(ObjectReadContext.empty(), text));
  }

  /**
   * Reads one whole document from {@code bytes[from..to)}.
   *
   * @throws SyntaxException if they are not exactly one JSON value
   */
  public static Json parse(byte[] bytes, int from, int to) {
    return document(() -> JSON.createParser(ObjectReadContext.empty(), bytes, from, to - from));
  }

  /**
   * Reads one YAML document.
   *
   * @throws SyntaxException if {@code text} is not exactly one YAML value
   */
  public static Json parseYaml(String text) {
    return document(() -> new YAMLFactory().createParser(ObjectReadContext.empty(), text));
  }

  private static Json document(Supplier<JsonParser> source) {
    try (JsonParser parser = source.get()) {
      JsonReader reader = new JsonReader(parser, 0);
      Json value = reader.readValue(parser.nextToken());
      if (parser.nextToken() != null) {
        throw reader.error("expected the end of the input");
      }
      return value;
    } catch (JacksonException e) {
      throw syntaxError(e, TokenStreamLocation.NA);
    }
  }

  /** Enters the next object, and stops before the value of {@code member}, if it has one. */
  public boolean enter(String member) throws IOException {
    try {
      return parser.nextToken() == JsonToken.START_OBJECT && skipTo(member);
    } catch (JacksonIOException e) {
      throw e.getCause();
    } catch (JacksonException e) {
      throw syntaxError(e, parser.currentLocation());
    }
  }

  /**
   * Returns the members of the next object, or null at the end of the input or of the member that
   * was {@linkplain #enter entered}. Objects may follow each other, or be in arrays of any depth.
   *
   * @throws SyntaxException if the input is malformed, or has another kind of value there
   */
  public @Nullable Map<String, Json> nextObject() throws IOException {
    try {
      return advanceToObject() ? readMembers() : null;
    } catch (JacksonIOException e) {
      throw e.getCause();
    } catch (JacksonException e) {
      throw syntaxError(e, parser.currentLocation());
    }
  }

  /**
   * Moves the {@linkplain #line position} to the value of {@code member} in the next object, or to
   * its given element unless that is negative. Without the member, it moves to the object.
   */
  public void locate(String member, int element) {
    if (advanceToObject() && skipTo(member)) {
      if (parser.nextToken() == JsonToken.START_ARRAY) {
        for (int i = 0; i <= element; i++) {
          if (parser.nextToken().isStructStart() && i < element) {
            parser.skipChildren();
          }
        }
      }
      markPosition();
    }
  }

  /** Returns the line on which the last object started, counting from 1. */
  public long line() {
    return line;
  }

  /** Returns the byte of its line at which the last object started, counting from 1. */
  public int column() {
    return column;
  }

  /** Returns whether an object or an array is open. */
  public boolean isInsideValue() {
    return !parser.streamReadContext().inRoot();
  }

  private boolean advanceToObject() {
    JsonToken token = parser.nextToken();
    while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
      token = parser.nextToken();
    }
    if (token != null && token.isScalarValue()) {
      throw error("expected an object");
    }
    markPosition();
    return token == JsonToken.START_OBJECT;
  }

  private void markPosition() {
    TokenStreamLocation location = parser.currentTokenLocation();
    line = location.getLineNr();
    column = location.getColumnNr();
  }

  private boolean skipTo(String member) {
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      if (name.equals(member)) {
        return true;
      }
      parser.nextToken();
      parser.skipChildren();
    }
    return false;
  }

  private Json readValue(@Nullable JsonToken token) {
    if (token == JsonToken.VALUE_STRING) {
      return readString();
    }
    if (isLong(token)) {
      return new Json.Int(parser.getLongValue());
    }
    return switch (token) {
      case START_OBJECT -> new Json.Obj(readMembers());
      case START_ARRAY -> readArray();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> readDecimal();
      case VALUE_TRUE, VALUE_FALSE -> Json.of(token == JsonToken.VALUE_TRUE);
      case VALUE_NULL -> Json.NULL;
      case null, default -> throw error("expected a value");
    };
  }

  private boolean isLong(@Nullable JsonToken token) {
    return token == JsonToken.VALUE_NUMBER_INT
        && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
  }

  private Json readString() {
    int length = cache.length == 0 ? Integer.MAX_VALUE : parser.getStringLength();
    if (length > MAX_CACHED_LENGTH) {
      return new Json.Text(parser.getString());
    }
    char[] chars = parser.getStringCharacters();
    int offset = parser.getStringOffset();
    int hash = 0;
    for (int i = 0; i < length; i++) {
      hash = 31 * hash + chars[offset + i];
    }
    int slot = (hash ^ (hash >>> 12)) & (CACHE_SLOTS - 1);
    Json.Text text = cache[slot];
    if (text == null || !hasChars(text.value(), chars, offset, length)) {
      text = new Json.Text(new String(chars, offset, length));
      cache[slot] = text;
    }
    return text;
  }

  private static boolean hasChars(String text, char[] chars, int offset, int length) {
    int i = text.length() == length ? 0 : length + 1;
    while (i < length && text.charAt(i) == chars[offset + i]) {
      i++;
    }
    return i == length;
  }

  private Json readDecimal() {
    String text = parser.getString();
    if (text.startsWith(".")) {
      return Json.of(text); // Only YAML has such numbers, and a mapping means a field by .inf.
    }
    if (Double.isInfinite(Double.parseDouble(text))) {
      throw error("the number is too large");
    }
    try {
      return Json.decimal(text);
    } catch (NumberFormatException tooSmall) {
      throw error("the number is too small");
    }
  }

  private Json readArray() {
    int count = 0;
    JsonToken token = parser.nextToken();
    for (; isLong(token); token = parser.nextToken()) {
      if (count == integers.length) {
        integers = Arrays.copyOf(integers, 2 * count);
      }
      integers[count++] = parser.getLongValue();
    }
    if (token == JsonToken.END_ARRAY) {
      return new Json.Array(new Integers(Arrays.copyOf(integers, count)));
    }
    List<Json> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      values.add(Json.of(integers[i]));
    }
    for (; token != JsonToken.END_ARRAY; token = parser.nextToken()) {
      values.add(readValue(token));
    }
    return new Json.Array(values);
  }

  private Map<String, Json> readMembers() {
    String[] names = new String[SmallMap.MAX_SIZE];
    Json[] values = new Json[SmallMap.MAX_SIZE];
    Map<String, Json> large = null;
    int size = 0;
    for (String name = parser.nextName(); name != null; name = parser.nextName(), size++) {
      if (size == SmallMap.MAX_SIZE) {
        large = new LinkedHashMap<>();
        new SmallMap(names, values, size).forEach(large::put);
      }
      if (large == null ? SmallMap.indexOf(name, names, size) >= 0 : large.containsKey(name)) {
        markPosition();
        throw new SyntaxException(
            line, column, "member \"" + name + "\" appears twice", "remove one of them");
      }
      Json value = readValue(parser.nextToken());
      if (large == null) {
        names[size] = name;
        values[size] = value;
      } else {
        large.put(name, value);
      }
    }
    return large == null ? new SmallMap(names, values, size) : large;
  }

  private SyntaxException error(String problem) {
    markPosition();
    return new SyntaxException(Math.max(1, line), Math.max(1, column), problem, null);
  }

  private static SyntaxException syntaxError(JacksonException e, TokenStreamLocation fallback) {
    TokenStreamLocation location = e.getLocation() == null ? fallback : e.getLocation();
    String message =
        INTERNALS
            .matcher(e.getOriginalMessage())
            .replaceAll("")
            .replace("inputexpected", "input: expected")
            .strip();
    return new SyntaxException(
        Math.max(1, location.getLineNr()),
        Math.max(1, location.getColumnNr()),
        Character.toLowerCase(message.charAt(0)) + message.substring(1),
        null);
  }
}
