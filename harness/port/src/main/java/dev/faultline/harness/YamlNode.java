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
 * A piece of YAML that knows where it was written. Everything that people write for Faultline in
 * YAML is read here: scenarios, campaigns, and descriptions of systems.
 */
public sealed interface YamlNode {

  /** Returns the file, line and column of its beginning. */
  String where();

  /** Says what is wrong here. */
  default UserError wrong(String what) {
    return new UserError(where(), what);
  }

  /**
   * Returns this as a mapping.
   *
   * @param what what it is, for errors
   * @param keys the keys that it may have; any if there are none
   * @throws UserError if it is no mapping, or has another key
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

  /** A scalar, as it was written; nothing at all is the empty text. */
  record Text(String where, String value) implements YamlNode {

    /** Returns which of {@code among} this names. */
    public <T> T choice(Collection<T> among, Function<T, String> word) {
      return among.stream()
          .filter(one -> word.apply(one).equals(value))
          .findFirst()
          .orElseThrow(() -> wrong(notIn(among.stream().map(word).toList())));
    }

    /** Says that this is none of {@code words}. */
    public String notIn(List<String> words) {
      return "'%s' is not one of %s%s"
          .formatted(value, String.join(", ", words), NearestName.hint(value, words));
    }
  }

  /** A list. */
  record Items(String where, List<YamlNode> items) implements YamlNode {}

  /** A mapping in the order of the file. */
  record Mapping(String where, Map<String, Entry> entries) implements YamlNode {

    /** Returns the value of {@code key}, of any type. */
    public Optional<YamlNode> value(String key) {
      return Optional.ofNullable(entries.get(key)).map(Entry::value);
    }

    /** Returns the text of {@code key}; empty if nothing is said of it. */
    public Optional<Text> text(String key) {
      Optional<YamlNode> value = value(key);
      return value.isEmpty()
          ? Optional.empty()
          : Optional.of(plain(key, value.get())).filter(text -> !text.value().isBlank());
    }

    /** Returns the text of {@code key}, without which {@code why} is not known. */
    public Text required(String key, String why) {
      return text(key).orElseThrow(() -> wrong("'" + key + "' is missing: " + why));
    }

    /** Returns the list of {@code key}; a single text is a list of one. */
    public List<Text> list(String key) {
      if (!(value(key).orElse(null) instanceof Items(String unused, List<YamlNode> items))) {
        return text(key).stream().toList();
      }
      return items.stream().map(item -> plain(key, item)).toList();
    }

    /** Returns every key with its text, which may be empty. */
    public Map<String, Text> texts() {
      Map<String, Text> texts = new LinkedHashMap<>();
      for (Map.Entry<String, Entry> entry : entries.entrySet()) {
        texts.put(entry.getKey(), plain(entry.getKey(), entry.getValue().value()));
      }
      return texts;
    }

    /** Returns the mapping under {@code key}, with {@code keys} or any; empty if there is none. */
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
   * What a mapping says of one key.
   *
   * @param where where the key is
   */
  record Entry(String where, YamlNode value) {}

  /**
   * Reads a file; an empty one is an empty mapping. An alias stands for what its anchor names, and
   * {@code <<} adds the keys of other mappings that a mapping lacks.
   *
   * @throws IOException if it cannot be read
   * @throws UserError if it is no YAML, or says something twice
   */
  static YamlNode read(Path file) throws IOException {
    return parse(file, TextFile.read(file));
  }

  /** Does the same with the {@code content} of a file, which errors name. */
  static YamlNode parse(Path file, String content) {
    return YamlReader.parse(file, content);
  }
}
