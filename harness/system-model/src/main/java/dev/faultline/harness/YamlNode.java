package dev.faultline.harness;

import com.google.common.collect.Maps;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A YAML node with its source position, for error messages. All of Faultline's YAML input is parsed
 * into this form: scenarios, campaigns and system files.
 */
public sealed interface YamlNode {

  /** Returns the file, line and column at which this node starts. */
  String location();

  /** Returns an error with the message {@code message} at this node's position. */
  default UserError error(String message) {
    return new UserError(location(), message);
  }

  /**
   * Returns this node as a mapping.
   *
   * @param description a description of the node, for error messages
   * @param keys the allowed keys; an empty list allows any key
   * @throws UserError if this node is not a mapping, or has a key that is not allowed
   */
  default Mapping mapping(String description, List<String> keys) {
    if (!(this instanceof Mapping map)) {
      throw error(description + " must be a mapping of 'key: value' pairs");
    }
    for (Map.Entry<String, Entry> entry : map.entries().entrySet()) {
      if (!keys.isEmpty() && !keys.contains(entry.getKey())) {
        throw new UserError(
            entry.getValue().location(),
            "unknown key '" + entry.getKey() + "'" + NearestName.hint(entry.getKey(), keys));
      }
    }
    return map;
  }

  /** Returns all scalar values within this node, in file order. */
  default Stream<Text> scalars() {
    return switch (this) {
      case Text text -> Stream.of(text);
      case Items list -> list.items().stream().flatMap(YamlNode::scalars);
      case Mapping map -> map.entries().values().stream().flatMap(each -> each.value().scalars());
    };
  }

  /** Returns this node with {@code function} applied to all scalar values, but not to keys. */
  default YamlNode mapTexts(UnaryOperator<Text> function) {
    return switch (this) {
      case Text text -> function.apply(text);
      case Items(String location, List<YamlNode> items) ->
          new Items(location, items.stream().map(item -> item.mapTexts(function)).toList());
      case Mapping(String location, Map<String, Entry> entries) -> {
        Map<String, Entry> result = new LinkedHashMap<>();
        entries.forEach((key, entry) -> {
          YamlNode value = entry.value().mapTexts(function);
          // The result of an interpolation is a string, even if it looks like a number.
          boolean isString = entry.style() == Style.PLAIN && !value.equals(entry.value());
          result.put(
              key, new Entry(entry.location(), value, isString ? Style.OTHER : entry.style()));
        });
        yield new Mapping(location, result);
      }
    };
  }

  /**
   * A scalar. A null or missing value is the empty string.
   *
   * @param source the value before its {@link EnvironmentReferences} were expanded
   */
  record Text(String location, String value, String source) implements YamlNode {

    public Text(String location, String value) {
      this(location, value, value);
    }

    /**
     * Returns the element of {@code choices} whose name, given by {@code label}, equals this value.
     */
    public <T> T choice(Collection<T> choices, Function<T, String> label) {
      return choices.stream()
          .filter(one -> label.apply(one).equals(value))
          .findFirst()
          .orElseThrow(() -> error(invalidChoiceMessage(choices.stream().map(label).toList())));
    }

    /** Returns an error message that says this value is not one of {@code choices}. */
    public String invalidChoiceMessage(List<String> choices) {
      return "'%s' is not one of %s%s"
          .formatted(value, String.join(", ", choices), NearestName.hint(value, choices));
    }
  }

  /** A list. */
  record Items(String location, List<YamlNode> items) implements YamlNode {}

  /** A mapping, with its entries in file order. */
  record Mapping(String location, Map<String, Entry> entries) implements YamlNode {

    /** Returns the value of {@code key}, of any type. */
    public Optional<YamlNode> value(String key) {
      return Optional.ofNullable(entries.get(key)).map(Entry::value);
    }

    /** Returns the scalar value of {@code key}; empty if it is missing or blank. */
    public Optional<Text> text(String key) {
      Optional<YamlNode> value = value(key);
      return value.isEmpty()
          ? Optional.empty()
          : Optional.of(requireScalar(key, value.get())).filter(text -> !text.value().isBlank());
    }

    /**
     * Returns the scalar value of {@code key}, or throws an error that includes {@code hint} if it
     * is missing.
     */
    public Text required(String key, String hint) {
      return text(key).orElseThrow(() -> error("'" + key + "' is missing: " + hint));
    }

    /** Returns the list of scalars under {@code key}. A single scalar counts as a list of one. */
    public List<Text> list(String key) {
      if (!(value(key).orElse(null) instanceof Items(String _, List<YamlNode> items))) {
        return text(key).stream().toList();
      }
      return items.stream().map(item -> requireScalar(key, item)).toList();
    }

    /** Returns every key with its scalar value, which may be empty. */
    public Map<String, Text> texts() {
      return new LinkedHashMap<>(
          Maps.transformEntries(entries, (key, entry) -> requireScalar(key, entry.value())));
    }

    /**
     * Returns the mapping under {@code key}, or an empty mapping if there is none. Unless {@code
     * keys} is empty, only those keys are allowed.
     */
    public Mapping childMapping(String key, List<String> keys) {
      return value(key).orElse(new Mapping(location, Map.of())).mapping("'" + key + "'", keys);
    }

    private static Text requireScalar(String key, YamlNode value) {
      if (value instanceof Text text) {
        return text;
      }
      throw value.error(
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
   * @param location the position of the key
   */
  record Entry(String location, YamlNode value, Style style) {

    public Entry(String location, YamlNode value) {
      this(location, value, Style.OTHER);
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
