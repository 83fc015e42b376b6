package dev.faultline.checkers.edn;

import dev.faultline.checkers.json.CanonicalOrder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads EDN values from a stream, one at a time. The package documentation describes their
 * conversion to JSON.
 *
 * <p>An invalid literal, such as {@code 10.0.0.1}, is read as a string. Check {@link
 * #literalErrors} before relying on a value.
 *
 * <p>This class is not thread-safe. The stream must support {@code mark}, as a buffered reader
 * does.
 */
public final class EdnReader extends EdnScanner {

  /** The {@linkplain #formOf form} of a set. */
  public static final String SET = "set";

  private static final int MAX_DEPTH = 256;

  private final BiConsumer<List<Json>, CharSequence> editor;
  private long valueLine;
  private int valueColumn;
  private int enteredSequenceDepth;
  private final Set<String> lastValueTags = new HashSet<>();
  private final IdentityHashMap<Json, Character> lastValueTypeMarkers = new IdentityHashMap<>();
  private final IdentityHashMap<Json, String> lastValueForms = new IdentityHashMap<>();

  /** Creates a reader for {@code in}, which the caller must close. */
  public EdnReader(Reader in) {
    this(in, (_, _) -> {});
  }

  /**
   * Creates a reader that lets {@code editor} modify the elements of each list or vector. The
   * editor also receives the first character of each element, such as {@code :} or {@code "}, which
   * indicates its EDN type.
   */
  public EdnReader(Reader in, BiConsumer<List<Json>, CharSequence> editor) {
    super(in);
    this.editor = editor;
  }

  /**
   * Returns the errors for invalid literals in the last value. The result has the first error in
   * each member of the outermost map, by member name, and the first error outside any member under
   * the empty name.
   */
  public Map<String, SyntaxException> literalErrors() {
    return literalErrors;
  }

  /** Returns the line on which the last value started, counting from 1. */
  public long valueLine() {
    return valueLine;
  }

  /** Returns the column at which the last value started, counting from 1. */
  public int valueColumn() {
    return valueColumn;
  }

  /** Returns whether the last value, or a value nested in it, had the given tag. */
  public boolean hasTag(String tag) {
    return lastValueTags.contains(tag);
  }

  /**
   * Returns the EDN type of a string in the last value: {@code "} for a string, {@code :} for a
   * keyword, a backslash for a character, and {@code '} for a symbol or a ratio.
   */
  public char typeMarkerOf(Json.Text text) {
    return lastValueTypeMarkers.getOrDefault(text, '"');
  }

  /**
   * Returns what a part of the last value lost in its conversion to JSON: its tag, that it is a
   * set, or the types of its keys. This is empty for a list, a vector or a map of keywords.
   */
  public String formOf(Json part) {
    return lastValueForms.getOrDefault(part, "");
  }

  /**
   * Enters the next value if it is a list or vector, so that {@link #next} returns its elements.
   * Otherwise returns false without consuming the value.
   */
  public boolean enterSequence() throws IOException {
    skipWhitespaceCommentsAndDiscards(0);
    if (peek() == '(' || peek() == '[') {
      skip();
      enteredSequenceDepth++;
      return true;
    }
    return false;
  }

  /**
   * Returns the next value, or null at the end of the stream or of the entered sequence.
   *
   * @throws SyntaxException if the input is not EDN, or anything follows the outermost entered
   *     sequence
   */
  public @Nullable Json next() throws IOException {
    skipWhitespaceCommentsAndDiscards(0);
    lastValueTags.clear(); // Ignore tags and errors in discarded (#_) forms.
    literalErrors.clear();
    lastValueTypeMarkers.clear();
    lastValueForms.clear();
    int c = peek();
    if (c == END) {
      if (enteredSequenceDepth > 0) {
        throw error("the file ends within a list", "a closing ) or ]");
      }
      return null;
    }
    if (enteredSequenceDepth > 0 && (c == ')' || c == ']')) {
      skip();
      enteredSequenceDepth--;
      if (enteredSequenceDepth == 0) {
        expectEnd();
      }
      return null;
    }
    long startLine = line;
    int startColumn = column;
    Json value = readValue(0);
    valueLine = startLine;
    valueColumn = startColumn;
    return value;
  }

  private void expectEnd() throws IOException {
    skipWhitespaceCommentsAndDiscards(0);
    if (peek() != END) {
      throw error("unexpected text after the list", "the end of the file");
    }
  }

  private Json readValue(int nestingDepth) throws IOException {
    if (nestingDepth > MAX_DEPTH) {
      throw error("values nested more than " + MAX_DEPTH + " deep", "fewer levels");
    }
    skipWhitespaceCommentsAndDiscards(nestingDepth);
    int c = peek();
    return switch (c) {
      case END -> throw error("the file ends where a value should be", "a value");
      case '(' -> readSequence(')', nestingDepth);
      case '[' -> readSequence(']', nestingDepth);
      case '{' -> readMap("", nestingDepth);
      case '#' -> dispatch(nestingDepth);
      case '^' -> {
        skip();
        skipValue(nestingDepth + 1); // Metadata is not part of the value.
        yield readValue(nestingDepth + 1);
      }
      case ')', ']', '}' -> throw error("unmatched '" + (char) c + "'", "a value");
      default -> {
        Json atom = readAtom();
        if (atom instanceof Json.Text && c != '"') {
          lastValueTypeMarkers.put(atom, c == ':' || c == '\\' ? (char) c : '\'');
        }
        yield atom;
      }
    };
  }

  private Json readSequence(char closingDelimiter, int nestingDepth) throws IOException {
    skip();
    List<Json> values = new ArrayList<>();
    StringBuilder typeMarkers = new StringBuilder();
    for (skipWhitespaceCommentsAndDiscards(nestingDepth);
        peek() != closingDelimiter;
        skipWhitespaceCommentsAndDiscards(nestingDepth)) {
      if (peek() == END) {
        throw error("the file ends within a list", "a closing " + closingDelimiter);
      }
      typeMarkers.append((char) peek());
      values.add(readValue(nestingDepth + 1));
    }
    skip();
    if (closingDelimiter == '}') {
      values.sort(CanonicalOrder.ELEMENTS); // Equal sets can be printed in different orders.
    } else {
      editor.accept(values, typeMarkers);
    }
    return new Json.Array(values);
  }

  /** Reads a map. {@code namespace} is that of {@code #:namespace{...}}, or empty. */
  private Json readMap(String namespace, int nestingDepth) throws IOException {
    skip();
    Map<String, Json> members = new LinkedHashMap<>();
    StringBuilder typeMarkers = new StringBuilder();
    for (skipWhitespaceCommentsAndDiscards(nestingDepth);
        peek() != '}';
        skipWhitespaceCommentsAndDiscards(nestingDepth)) {
      if (peek() == END) {
        throw error("the file ends within a map", "a closing }");
      }
      long keyLine = line;
      int keyColumn = column;
      char typeMarker = (char) peek();
      Json key = readValue(nestingDepth + 1);
      skipWhitespaceCommentsAndDiscards(nestingDepth);
      if (peek() == '}') {
        throw error("a map's last key has no value", "as many values as keys");
      }
      String text = key instanceof Json.Text(String string) ? string : CanonicalOrder.text(key);
      if (!namespace.isEmpty()
          && key instanceof Json.Text
          && (typeMarker == ':' || Character.isLetter(typeMarker))) {
        text =
            text.startsWith("_/")
                ? text.substring(2)
                : text.contains("/") ? text : namespace + "/" + text;
      }
      String name = text;
      while (members.containsKey(name)) {
        if (typeMarkerOfKey(name, members, typeMarkers) == typeMarker) {
          throw new SyntaxException(
              keyLine,
              keyColumn,
              "the map key " + text + " appears twice",
              "expected each key once");
        }
        name = withTypeMarker(name, typeMarker);
      }
      typeMarkers.append(typeMarker);
      boolean outermost = member.isEmpty();
      member = outermost ? name : member;
      members.put(name, readValue(nestingDepth + 1));
      member = outermost ? "" : member;
    }
    skip();
    Json map = new Json.Obj(members);
    if (typeMarkers.chars().anyMatch(marker -> marker != ':')) {
      lastValueForms.put(map, typesOfKeys(members, typeMarkers));
    }
    return map;
  }

  private static String typesOfKeys(Map<String, Json> members, CharSequence typeMarkers) {
    Map<String, Character> markerByName = new TreeMap<>();
    for (String name : members.keySet()) {
      char marker = typeMarkers.charAt(markerByName.size());
      markerByName.put(name, marker == ':' || marker == '"' ? marker : '\'');
    }
    return markerByName.values().toString();
  }

  /** Returns the first character, or type marker, of a previously read key. */
  private static char typeMarkerOfKey(
      String name, Map<String, Json> members, CharSequence typeMarkers) {
    return typeMarkers.charAt(List.copyOf(members.keySet()).indexOf(name));
  }

  /** Adds a type marker to a key, to distinguish keys such as {@code :n1} and {@code "n1"}. */
  public static String withTypeMarker(String name, char typeMarker) {
    return switch (typeMarker) {
      case '"' -> '"' + name + '"';
      case ':', '\\' -> typeMarker + name;
      default -> "'" + name;
    };
  }

  /** Reads a form that starts with the dispatch character {@code #}. */
  private Json dispatch(int nestingDepth) throws IOException {
    skip();
    int c = peek();
    if (c == '{') {
      Json set = readSequence('}', nestingDepth);
      lastValueForms.put(set, SET);
      return set;
    }
    if (c == '#') {
      return symbolic();
    }
    if (c == '"') {
      return regularExpression();
    }
    if (c == '<') {
      return unreadable();
    }
    if (c == '\'') {
      skip();
      return readAtom(); // A var is read as its name.
    }
    // Most tags do not change their value: #jepsen.history.Op{...} is a map.
    String tag = readToken();
    if (tag.isEmpty()) {
      throw error("unknown syntax after '#'", "a tag or a set");
    }
    lastValueTags.add(tag);
    skipWhitespaceCommentsAndDiscards(nestingDepth);
    if (tag.startsWith(":") && peek() == '{') {
      return readMap(tag.substring(1), nestingDepth);
    }
    Json value = TaggedLiterals.normalize(tag, readValue(nestingDepth + 1));
    lastValueForms.put(value, "#" + tag + formOf(value));
    return value;
  }

  private void skipValue(int nestingDepth) throws IOException {
    Map<String, SyntaxException> before = Map.copyOf(literalErrors);
    var _ = readValue(nestingDepth);
    literalErrors.keySet().retainAll(before.keySet());
  }

  private void skipWhitespaceCommentsAndDiscards(int nestingDepth) throws IOException {
    while (true) {
      int c = peek();
      if (c == ',' || Character.isWhitespace(c)) {
        skip();
      } else if (c == ';') {
        while (peek() != '\n' && peek() != END) {
          skip();
        }
      } else if (c == '#' && isFollowedBy('_')) {
        skip();
        skip();
        skipValue(nestingDepth + 1);
      } else {
        return;
      }
    }
  }
}
