package dev.faultline.checkers.edn;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads EDN values from a stream, one at a time; see the package for what becomes of them.
 *
 * <p>A literal that is no EDN, such as {@code 10.0.0.1}, is taken for a text; ask for the {@link
 * #mistakes} before relying on a value.
 *
 * <p>Not safe for use by several threads. The stream must be one that can be marked, such as a
 * buffered one.
 */
public final class EdnReader extends EdnScanner {

  private static final int DEEPEST = 256;

  private final BiConsumer<List<Json>, CharSequence> editor;
  private long valueLine;
  private int valueColumn;
  private int depth;
  private final Set<String> tags = new HashSet<>();

  /** Reads from {@code in}, which the caller closes. */
  public EdnReader(Reader in) {
    this(in, (unused, unused2) -> {});
  }

  /**
   * Does the same, and has {@code editor} edit the elements of every sequence that is read, of
   * which it is also told the characters with which they began: {@code :}, {@code "}…
   */
  public EdnReader(Reader in, BiConsumer<List<Json>, CharSequence> editor) {
    super(in);
    this.editor = editor;
  }

  /**
   * Returns the literals in the value read last that are no EDN: the first in each member of its
   * outermost map, and by an empty name the first outside of any.
   */
  public Map<String, SyntaxException> mistakes() {
    return mistakes;
  }

  /** Returns the line, from 1, on which the value read last began. */
  public long valueLine() {
    return valueLine;
  }

  /** Returns the character of that line, from 1. */
  public int valueColumn() {
    return valueColumn;
  }

  /** Tells whether the value read last is or holds one with {@code tag}. */
  public boolean hasTag(String tag) {
    return tags.contains(tag);
  }

  /**
   * If the next thing is a list or a vector, goes into it, so that {@link #next} returns its
   * elements; false and nothing happens if it is something else.
   */
  public boolean enterSequence() throws IOException {
    skip(0);
    if (peek() == '(' || peek() == '[') {
      skip();
      depth++;
      return true;
    }
    return false;
  }

  /**
   * Returns the next value, or null at the end of the stream or of the sequence that was entered.
   *
   * @throws SyntaxException if what follows is not EDN, or anything follows the outermost sequence
   *     that was entered
   */
  public @Nullable Json next() throws IOException {
    skip(0);
    tags.clear(); // What was discarded does not count.
    mistakes.clear();
    int c = peek();
    if (c == END) {
      if (depth > 0) {
        throw error("the file ends within a list", "a closing ) or ]");
      }
      return null;
    }
    if (depth > 0 && (c == ')' || c == ']')) {
      skip();
      depth--;
      if (depth == 0) {
        expectEnd();
      }
      return null;
    }
    long startLine = line;
    int startColumn = column;
    Json value = value(0);
    valueLine = startLine;
    valueColumn = startColumn;
    return value;
  }

  private void expectEnd() throws IOException {
    skip(0);
    if (peek() != END) {
      throw error("unexpected text after the list", "the end of the file");
    }
  }

  private Json value(int nesting) throws IOException {
    if (nesting > DEEPEST) {
      throw error("values nested more than " + DEEPEST + " deep", "fewer levels");
    }
    skip(nesting);
    int c = peek();
    return switch (c) {
      case END -> throw error("the file ends where a value should be", "a value");
      case '(' -> sequence(')', nesting);
      case '[' -> sequence(']', nesting);
      case '{' -> map(nesting);
      case '#' -> dispatch(nesting);
      case '^' -> {
        skip();
        discard(nesting + 1); // What is told about a value is no part of it.
        yield value(nesting + 1);
      }
      case ')', ']', '}' -> throw error("unmatched '" + (char) c + "'", "a value");
      default -> atom();
    };
  }

  private Json sequence(char end, int nesting) throws IOException {
    skip();
    List<Json> values = new ArrayList<>();
    StringBuilder marks = new StringBuilder();
    for (skip(nesting); peek() != end; skip(nesting)) {
      if (peek() == END) {
        throw error("the file ends within a list", "a closing " + end);
      }
      marks.append((char) peek());
      values.add(value(nesting + 1));
    }
    skip();
    editor.accept(values, marks);
    return new Json.Array(values);
  }

  private Json map(int nesting) throws IOException {
    skip();
    Map<String, Json> members = new LinkedHashMap<>();
    StringBuilder marks = new StringBuilder();
    for (skip(nesting); peek() != '}'; skip(nesting)) {
      if (peek() == END) {
        throw error("the file ends within a map", "a closing }");
      }
      long keyLine = line;
      int keyColumn = column;
      char mark = (char) peek();
      Json key = value(nesting + 1);
      skip(nesting);
      if (peek() == '}') {
        throw error("a map's last key has no value", "as many values as keys");
      }
      String text = key instanceof Json.Text(String word) ? word : JsonWriter.toString(key);
      String name = text;
      while (members.containsKey(name)) {
        if (markOf(name, members, marks) == mark) {
          throw new SyntaxException(
              keyLine,
              keyColumn,
              "the map key " + text + " appears twice",
              "expected each key once");
        }
        name = withMark(name, mark);
      }
      marks.append(mark);
      boolean outermost = member.isEmpty();
      member = outermost ? name : member;
      members.put(name, value(nesting + 1));
      member = outermost ? "" : member;
    }
    skip();
    return new Json.Obj(members);
  }

  /** Returns the character with which a key began that was read before. */
  private static char markOf(String name, Map<String, Json> members, CharSequence marks) {
    return marks.charAt(List.copyOf(members.keySet()).indexOf(name));
  }

  /** Spells a key with its mark: {@code :n1} and {@code "n1"} are two keys. */
  public static String withMark(String name, char mark) {
    return switch (mark) {
      case '"' -> '"' + name + '"';
      case ':', '\\' -> mark + name;
      default -> "'" + name;
    };
  }

  private Json dispatch(int nesting) throws IOException {
    skip();
    int c = peek();
    if (c == '{') {
      return sequence('}', nesting);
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
      return atom(); // A var is its name.
    }
    // A tag does not change its value: #jepsen.history.Op{...} is a map.
    String tag = token();
    if (tag.isEmpty()) {
      throw error("unknown syntax after '#'", "a tag or a set");
    }
    tags.add(tag);
    return value(nesting + 1);
  }

  private void discard(int nesting) throws IOException {
    Map<String, SyntaxException> before = Map.copyOf(mistakes);
    Json unused = value(nesting);
    mistakes.keySet().retainAll(before.keySet());
  }

  private void skip(int nesting) throws IOException {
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
        discard(nesting + 1);
      } else {
        return;
      }
    }
  }
}
