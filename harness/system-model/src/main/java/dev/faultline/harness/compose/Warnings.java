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
  private final Map<String, String> locationByMessage = new LinkedHashMap<>();

  private final Map<String, String> locationByIgnoredKey = new LinkedHashMap<>();

  void add(String location, String message) {
    locationByMessage.putIfAbsent(message, location);
  }

  /** Records that {@code key}, such as {@code deploy.placement}, has no effect. */
  void ignore(String location, String key) {
    locationByIgnoredKey.putIfAbsent(key, location);
  }

  /**
   * Checks the keys of {@code node}, apart from extensions, and records those that have no effect.
   *
   * @param path the dotted path of the node, for messages
   * @return the node as a mapping; an empty value is an empty mapping
   * @throws dev.faultline.harness.UserError if a key is in neither list
   */
  YamlNode.Mapping check(
      YamlNode node, String path, List<String> supportedKeys, List<String> ignoredKeys) {
    if (node instanceof YamlNode.Text text && text.value().isEmpty()) {
      return new YamlNode.Mapping(node.location(), Map.of());
    }
    String description = "'" + path + "'";
    Map<String, YamlNode.Entry> entries =
        new LinkedHashMap<>(node.mapping(description, List.of()).entries());
    entries.keySet().removeIf(key -> key.startsWith("x-"));
    entries.forEach((key, entry) -> {
      if (ignoredKeys.contains(key)) {
        ignore(entry.location(), path + "." + key);
      }
    });
    List<String> known = new ArrayList<>(supportedKeys);
    known.addAll(ignoredKeys);
    return new YamlNode.Mapping(node.location(), entries).mapping(description, known);
  }

  /** Like the other {@code check}, for the value in {@code parent} at the end of {@code path}. */
  YamlNode.Mapping checkChild(
      YamlNode.Mapping parent, String path, List<String> supportedKeys, List<String> ignoredKeys) {
    String key = path.substring(path.lastIndexOf('.') + 1);
    return check(
        parent.value(key).orElse(new YamlNode.Text(parent.location(), "")),
        path,
        supportedKeys,
        ignoredKeys);
  }

  /** Returns one line for each warning, and one for all ignored keys. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    locationByMessage.forEach((message, location) -> lines.add(location + ": " + message));
    if (!locationByIgnoredKey.isEmpty()) {
      StringJoiner keys = new StringJoiner(", ", "these Compose keys have no effect: ", "");
      locationByIgnoredKey.forEach((key, location) ->
          keys.add(key + location.replaceFirst("(?s).*:(\\d+):\\d+$", " (line $1)")));
      lines.add(keys.toString());
    }
    return lines;
  }
}
