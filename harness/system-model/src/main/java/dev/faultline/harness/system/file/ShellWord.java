package dev.faultline.harness.system.file;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A filled-in template that still distinguishes the user's own text from the values of variables.
 * Each value occupies one position.
 */
final class ShellWord {

  /** Stands at the position of a value; the shell gives it no special meaning. */
  private static final char PLACEHOLDER = '_';

  /** One occurrence of a variable. Words that are cut out of a script share it with the script. */
  static final class Value {

    final String original;

    /** What is written in its place; {@link ShellCommands} adds quoting. */
    String text;

    Value(String original) {
      this.original = original;
      this.text = original;
    }
  }

  private final StringBuilder text = new StringBuilder();

  /** The values, by the position of their placeholders in {@code text}. */
  private final SortedMap<Integer, Value> values = new TreeMap<>();

  static ShellWord literal(String text) {
    return new ShellWord().addLiteral(text);
  }

  /** Joins {@code words} with spaces, as {@code eval} and {@code ssh} do. */
  static ShellWord joined(List<ShellWord> words) {
    ShellWord all = new ShellWord();
    for (ShellWord word : words) {
      all.addLiteral(all.length() == 0 ? "" : " ").add(word, 0, word.length());
    }
    return all;
  }

  ShellWord addLiteral(String literal) {
    text.append(literal);
    return this;
  }

  void addValue(String value) {
    values.put(text.length(), new Value(value));
    text.append(PLACEHOLDER);
  }

  /** Appends the positions of {@code source} from {@code start} up to {@code end}. */
  ShellWord add(ShellWord source, int start, int end) {
    source
        .values
        .subMap(start, end)
        .forEach((at, value) -> values.put(length() + at - start, value));
    text.append(source.text, start, end);
    return this;
  }

  int length() {
    return text.length();
  }

  /** Returns the character at {@code position}, or NUL beyond the end. */
  char charAt(int position) {
    return position < length() ? text.charAt(position) : '\0';
  }

  @Nullable Value valueAt(int position) {
    return values.get(position);
  }

  Collection<Value> values() {
    return new ArrayList<>(values.values());
  }

  /** Returns the text with all values filled in. */
  @Override
  public String toString() {
    StringBuilder filled = new StringBuilder(text);
    values.reversed().forEach((at, value) -> filled.replace(at, at + 1, value.text));
    return filled.toString();
  }
}
