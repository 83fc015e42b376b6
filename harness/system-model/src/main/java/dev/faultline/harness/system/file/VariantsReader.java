package dev.faultline.harness.system.file;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.Variants;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Reads the {@link Variants} of a system file:
 *
 * <pre>
 * variants:
 *   nodes: [1, 3, 3]
 *   --snapshot-count: [default, 10, 100]
 * variant-probe: [--version]
 * snapshot-after:
 *   - {writes: 5200, arguments: [--snapshot-count=100]}
 * </pre>
 */
final class VariantsReader {

  static final String VARIANTS = "variants";
  static final String VARIANT_PROBE_KEY = "variant-probe";
  static final String SNAPSHOT_AFTER = "snapshot-after";

  private VariantsReader() {}

  /** Parses the keys of {@code system}, which declares the options {@code optionNames}. */
  static Variants read(YamlNode.Mapping system, Set<String> optionNames) {
    YamlNode.Mapping section = system.childMapping(VARIANTS, List.of());
    List<Variants.Setting> settings = new ArrayList<>();
    section
        .entries()
        .forEach((key, entry) ->
            settings.add(parseSetting(key, entry.location(), section.list(key), optionNames)));
    return new Variants(
        settings,
        parseSnapshotRules(system, optionNames),
        system.list(VARIANT_PROBE_KEY).stream().map(YamlNode.Text::value).toList(),
        HuntProfileReader.read(system));
  }

  private static Variants.Setting parseSetting(
      String key, String location, List<YamlNode.Text> values, Set<String> optionNames) {
    List<String> names = List.of(key.split("\\s*\\|\\s*", -1));
    boolean isFlag = names.stream().allMatch(VariantsReader::isProgramSetting);
    if (!isFlag && !key.matches("[a-z][a-z-]*")) {
      throw new UserError(
          location,
          "'%s' is not a valid variant; name a flag such as --pre-vote, a property with dots, one of the file's options, or a run option such as nodes"
              .formatted(key));
    }
    if (values.isEmpty()) {
      throw new UserError(
          location, "the variant '" + key + "' has no values; list some, as in [1, 3]");
    }
    for (YamlNode.Text value : values) {
      if (!value.value().matches("\\S+")) {
        throw value.error(
            "a value of the variant '%s' must be one word; write '%s' to leave it unset"
                .formatted(key, Variants.DEFAULT));
      }
    }
    return new Variants.Setting(
        names,
        values.stream().map(YamlNode.Text::value).toList(),
        isFlag || optionNames.contains(key),
        location);
  }

  /** Returns whether {@code name} is a flag, or a property such as {@code log.segment.size}. */
  private static boolean isProgramSetting(String name) {
    return name.matches("-[^\\s=]+|[\\w-]+(\\.[\\w-]+)+");
  }

  private static List<Variants.SnapshotRule> parseSnapshotRules(
      YamlNode.Mapping system, Set<String> optionNames) {
    List<Variants.SnapshotRule> rules = new ArrayList<>();
    for (YamlNode section : system.value(SNAPSHOT_AFTER).stream().toList()) {
      for (YamlNode item :
          section instanceof YamlNode.Items list ? list.items() : List.of(section)) {
        rules.add(
            parseSnapshotRule(
                item.mapping("'" + SNAPSHOT_AFTER + "'", List.of("writes", "arguments")),
                optionNames));
      }
    }
    return rules;
  }

  private static Variants.SnapshotRule parseSnapshotRule(
      YamlNode.Mapping rule, Set<String> optionNames) {
    YamlNode.Text writes =
        rule.required(
            "writes", "give the number of writes that a node must miss to need a snapshot");
    if (!writes.value().matches("[1-9]\\d{0,5}")) {
      throw writes.error(
          "'writes' must be a number from 1 to 999999, not '" + writes.value() + "'");
    }
    for (YamlNode.Text argument : rule.list("arguments")) {
      String name = argument.value().split("=", 2)[0];
      if (!argument.value().matches("[^\\s=]+=\\S+")
          || !(isProgramSetting(name) || optionNames.contains(name))) {
        throw argument.error(
            "'%s' must have the form --FLAG=VALUE, or NAME=VALUE for one of the file's options"
                .formatted(argument.value()));
      }
    }
    return new Variants.SnapshotRule(
        Integer.parseInt(writes.value()),
        rule.list("arguments").stream().map(YamlNode.Text::value).toList());
  }
}
