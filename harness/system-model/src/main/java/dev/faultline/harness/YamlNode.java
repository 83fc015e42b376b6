package dev.faultline.harness;

import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A YAML node with its source position, for error messages. All of Faultline's YAML input is parsed
 * into this form: scenarios, campaigns and system files.
 */
public sealed interface YamlNode {

  /** Returns the file, line and column at which this node starts. */
  String where();

  /** Returns an error with the message {@code what} at this node's position. */
  default UserError wrong(String what) {
    return new UserError(where(), what);
  }

  /**
   * Returns this node as a mapping.
   *
   * @param what a description of the node, for error messages
   * @param keys the allowed keys; an empty list allows any key
   * @throws UserError if this node is not a mapping, or has a key that is not allowed
   */
  default Mapping mapping(String what, List<String> keys) {
    if (!(this instanceof Mapping map)) {
      throw wrong(what + " must be a mapping of 'key: value' pairs");
    }
    for (Map.Entry<String, Entry> entry : map.entries().entrySet()) {
      if (!keys.isEmpty() && !keys.contains(entry.getKey())) {
        throw new UserError(
            entry.getValue().where(),
            "unknown key '" + entry.getKey() + "'" + NearestName.hint(entry.getKey(), keys));
      }
    }
    return map;
  }

  /** A scalar, as it was written. A null or missing value is the empty string. */
  record Text(String where, String value) implements YamlNode {

    /**
     * Returns the element of {@code among} whose name, given by {@code word}, equals this value.
     */
    public <T> T choice(Collection<T> among, Function<T, String> word) {
      return among.stream()
          .filter(one -> word.apply(one).equals(value))
          .findFirst()
          .orElseThrow(() -> wrong(notIn(among.stream().map(word).toList())));
    }

    /** Returns an error message that says this value is not one of {@code words}. */
    public String notIn(List<String> words) {
      return "'%s' is not one of %s%s"
          .formatted(value, String.join(", ", words), NearestName.hint(value, words));
    }
  }

  /** A list. */
  record Items(String where, List<YamlNode> items) implements YamlNode {}

  /** A mapping, with its entries in file order. */
  record Mapping(String where, Map<String, Entry> entries) implements YamlNode {

    /** Returns the value of {@code key}, of any type. */
    public Optional<YamlNode> value(String key) {
      return Optional.ofNullable(entries.get(key)).map(Entry::value);
    }

    /** Returns the scalar value of {@code key}; empty if it is missing or blank. */
    public Optional<Text> text(String key) {
      Optional<YamlNode> value = value(key);
      return value.isEmpty()
          ? Optional.empty()
          : Optional.of(plain(key, value.get())).filter(text -> !text.value().isBlank());
    }

    /**
     * Returns the scalar value of {@code key}, or throws an error that includes {@code why} if it
     * is missing.
     */
    public Text required(String key, String why) {
      return text(key).orElseThrow(() -> wrong("'" + key + "' is missing: " + why));
    }

    /** Returns the list of scalars under {@code key}. A single scalar counts as a list of one. */
    public List<Text> list(String key) {
      if (!(value(key).orElse(null) instanceof Items(String unused, List<YamlNode> items))) {
        return text(key).stream().toList();
      }
      return items.stream().map(item -> plain(key, item)).toList();
    }

    /** Returns every key with its scalar value, which may be empty. */
    public Map<String, Text> texts() {
      Map<String, Text> texts = new LinkedHashMap<>();
      for (Map.Entry<String, Entry> entry : entries.entrySet()) {
        texts.put(entry.getKey(), plain(entry.getKey(), entry.getValue().value()));
      }
      return texts;
    }

    /**
     * Returns the mapping under {@code key}, or an empty mapping if there is none. Unless {@code
     * keys} is empty, only those keys are allowed.
     */
    public Mapping within(String key, List<String> keys) {
      return value(key).orElse(new Mapping(where, Map.of())).mapping("'" + key + "'", keys);
    }

    private static Text plain(String key, YamlNode value) {
      if (value instanceof Text text) {
        return text;
      }
      throw value.wrong(
          "'%s' must be a single value here%s"
              .formatted(
                  key,
                  value instanceof Mapping
                      ? "; put quotes around a value that starts with {"
                      : ""));
    }
  }

  /**
   * The value of one key in a mapping.
   *
   * @param where the position of the key
   */
  record Entry(String where, YamlNode value, Style style) {

    public Entry(String where, YamlNode value) {
      this(where, value, Style.OTHER);
    }
  }

  /** How the value of a key was written, which matters only in Compose files. */
  enum Style {
    /** A missing value or YAML's null, as opposed to an empty string. */
    NULL,
    /** A scalar without quotes. */
    PLAIN,
    /** Tagged {@code !reset}. */
    RESET,
    /** Tagged {@code !override}. */
    OVERRIDE,
    OTHER
  }

  /**
   * Reads and parses a file. An empty file yields an empty mapping. Aliases are resolved, and the
   * merge key {@code <<} adds those keys of other mappings that a mapping lacks.
   *
   * @throws IOException if the file cannot be read
   * @throws UserError if it is not valid YAML, has a duplicate key, or is too large or too deep
   */
  static YamlNode read(Path file) throws IOException {
    return parse(file, TextFile.read(file, YamlReader.MAX_MEGABYTES));
  }

  /** Parses {@code content} as {@code read} does; {@code file} is used only in error messages. */
  static YamlNode parse(Path file, String content) {
    return YamlReader.parse(file, content);
  }
}
