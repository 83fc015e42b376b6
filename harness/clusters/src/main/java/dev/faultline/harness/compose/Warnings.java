package dev.faultline.harness.compose;

import dev.faultline.harness.YamlNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Collects the settings of a Compose file that have no effect, or not the intended one. */
final class Warnings {

  /** The first location of each message. Anchors repeat a setting in many services. */
  private final Map<String, String> messages = new LinkedHashMap<>();

  private final Map<String, String> ignored = new LinkedHashMap<>();

  void add(String where, String message) {
    messages.putIfAbsent(message, where);
  }

  /** Records that {@code key}, such as {@code deploy.placement}, has no effect. */
  void ignore(String where, String key) {
    ignored.putIfAbsent(key, where);
  }

  /**
   * Checks the keys of {@code node}, apart from extensions, and records those that have no effect.
   *
   * @param path the dotted path of the node, for messages
   * @return the node as a mapping; an empty value is an empty mapping
   * @throws dev.faultline.harness.UserError if a key is in neither list
   */
  YamlNode.Mapping check(YamlNode node, String path, List<String> applied, List<String> unused) {
    if (node instanceof YamlNode.Text text && text.value().isEmpty()) {
      return new YamlNode.Mapping(node.where(), Map.of());
    }
    String what = "'" + path + "'";
    Map<String, YamlNode.Entry> entries =
        new LinkedHashMap<>(node.mapping(what, List.of()).entries());
    entries.keySet().removeIf(key -> key.startsWith("x-"));
    entries.forEach((key, entry) -> {
      if (unused.contains(key)) {
        ignore(entry.where(), path + "." + key);
      }
    });
    List<String> known = new ArrayList<>(applied);
    known.addAll(unused);
    return new YamlNode.Mapping(node.where(), entries).mapping(what, known);
  }

  /** Like the other {@code check}, for the value in {@code parent} at the end of {@code path}. */
  YamlNode.Mapping checkWithin(
      YamlNode.Mapping parent, String path, List<String> applied, List<String> unused) {
    String key = path.substring(path.lastIndexOf('.') + 1);
    return check(
        parent.value(key).orElse(new YamlNode.Text(parent.where(), "")), path, applied, unused);
  }

  /** Returns one line for each warning, and one for all ignored keys. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    messages.forEach((message, where) -> lines.add(where + ": " + message));
    if (!ignored.isEmpty()) {
      StringJoiner keys = new StringJoiner(", ", "these Compose keys have no effect: ", "");
      ignored.forEach(
          (key, where) -> keys.add(key + where.replaceFirst("(?s).*:(\\d+):\\d+$", " (line $1)")));
      lines.add(keys.toString());
    }
    return lines;
  }
}
