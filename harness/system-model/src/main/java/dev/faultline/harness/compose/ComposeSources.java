package dev.faultline.harness.compose;

import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The files of a project: a Compose file, or a system file whose key {@code compose} names some.
 * The latter holds Faultline's settings, so that the user's files need no change.
 *
 * @param files the Compose files, of which later ones override earlier ones. Relative paths in all
 *     of them refer to the directory of the first
 * @param contents the content of each of these files
 * @param settings the settings in the system file, which override those under {@code x-faultline}
 */
record ComposeSources(
    List<Path> files, List<YamlNode.Mapping> contents, Map<String, YamlNode.Entry> settings) {
  static final String KEY = "compose";
  static final String EXTENSION_KEY = "x-faultline";

  /** The settings in whose values a literal brace is doubled. */
  private static final List<String> TEMPLATE_KEYS = List.of("client", "faults");

  static ComposeSources read(Path file, YamlNode.Mapping content) throws IOException {
    if (content.list(KEY).isEmpty()) {
      return new ComposeSources(List.of(file), List.of(content), Map.of());
    }
    List<Path> files = new ArrayList<>();
    List<YamlNode.Mapping> contents = new ArrayList<>();
    for (YamlNode.Text name : content.list(KEY)) {
      Path path = file.resolveSibling(name.value()).normalize();
      files.add(path);
      contents.add(YamlNode.read(path).mapping("a Compose file", List.of()));
    }
    Map<String, YamlNode.Entry> settings = new LinkedHashMap<>(content.entries());
    settings.remove(KEY);
    return new ComposeSources(files, contents, settings);
  }

  /**
   * Returns the top-level keys of all files. Only {@link ServiceDefinitions} merges services
   * correctly.
   */
  YamlNode.Mapping merged() {
    return contents.stream()
        .reduce((base, override) ->
            new YamlNode.Mapping(base.location(), ServiceDefinitions.merge("", base, override)))
        .orElseThrow();
  }

  /** Returns Faultline's settings from all files, with their variables interpolated. */
  YamlNode.Mapping interpolatedSettings(Variables variables) {
    YamlNode.Mapping extension = merged().childMapping(EXTENSION_KEY, List.of());
    Map<String, YamlNode.Entry> all = new LinkedHashMap<>(extension.entries());
    all.putAll(settings);
    all.replaceAll((key, entry) ->
        new YamlNode.Entry(
            entry.location(),
            EnvironmentReferences.resolve(
                variables.interpolateSettings(
                    entry.value(),
                    value ->
                        TEMPLATE_KEYS.contains(key) ? value.replaceAll("[{}]", "$0$0") : value)),
            entry.style()));
    return new YamlNode.Mapping(
        settings.values().stream()
            .findFirst()
            .map(YamlNode.Entry::location)
            .orElse(extension.location()),
        all);
  }
}
