package dev.faultline.results.migration;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.util.StdConverter;

/**
 * Translates the scenario options that files of earlier releases contain. An instance does so for a
 * JSON object of options.
 */
public final class EarlierOptions extends StdConverter<Map<String, String>, Map<String, String>> {
  /** The last release that has the earlier versions of the simulation and of the disk model. */
  public static final String REPLAYING_RELEASE = "5b402ca7f";

  private static final String EMULATION = "emulation";
  private static final String DISK_MODEL = "disk-model";

  /** From the original name to the current one. */
  private static final Map<String, String> KEYS =
      Map.of(
          "for", "fault-duration",
          "bookmarks", "progress-requests",
          "sleepers", "stalled-holders");

  private static final Map<String, String> SIMULATOR_FAULTS =
      Map.ofEntries(
          Map.entry("repetition", "duplication"),
          Map.entry("flicker", "power-loss"),
          Map.entry("leap", "clock-jump"),
          Map.entry("outage", "disk-errors"),
          Map.entry("decay", "bit-rot"),
          Map.entry("tie", "split-votes"),
          Map.entry("ambush", "targeted-faults"),
          Map.entry("absence", "thread-stalls"),
          Map.entry("statics", "static-field-races"),
          Map.entry("blackout", "crash-after-write"),
          Map.entry("silence", "idle-clients"),
          Map.entry("operators", "concurrent-reconfiguration"),
          Map.entry("coups", "leader-churn"));

  private static final Pattern NAME = Pattern.compile("[\\w-]+");

  /** Returns {@code options} with current names, and without those that no longer exist. */
  @Override
  public Map<String, String> convert(Map<String, String> options) {
    Map<String, String> current = new LinkedHashMap<>();
    options.forEach((key, text) -> {
      if (!isRemoved(key, text)) {
        current.put(currentKey(key), currentValue(key, text));
      }
    });
    return current;
  }

  public static String currentKey(String key) {
    return KEYS.getOrDefault(key, key);
  }

  public static String currentValue(String key, String text) {
    return translateFaults(key, text, SIMULATOR_FAULTS);
  }

  /**
   * Returns whether this option selects a version of the simulation, which is no longer possible.
   */
  public static boolean isRemoved(String key, String text) {
    return key.equals(EMULATION) || (key.equals(DISK_MODEL) && text.equals("v1"));
  }

  /**
   * Returns whether only {@link #REPLAYING_RELEASE} can simulate {@code options}.
   *
   * @param isRecordedRun whether Faultline stored them for a simulated run. It has stored the disk
   *     model ever since it replaced the first one.
   */
  public static boolean needEarlierSimulation(Map<String, String> options, boolean isRecordedRun) {
    return List.of("v1", "v2").contains(options.getOrDefault(EMULATION, ""))
        || options.getOrDefault(DISK_MODEL, isRecordedRun ? "v1" : "").equals("v1");
  }

  /** Returns {@code options} in the original names, from which stored checksums are computed. */
  public static Map<String, String> original(Map<String, String> options) {
    Map<String, String> original = new LinkedHashMap<>();
    options.forEach((key, text) ->
        original.put(inverse(KEYS).getOrDefault(key, key), originalValue(key, text)));
    return original;
  }

  public static String originalValue(String key, String text) {
    return translateFaults(key, text, inverse(SIMULATOR_FAULTS));
  }

  /** Returns the original name of a configuration, whose parts can be {@code KEY-NUMBER}. */
  public static String originalConfiguration(String name) {
    String original = name;
    for (Map.Entry<String, String> key : KEYS.entrySet()) {
      original = original.replaceAll("(?<![^.])" + key.getValue() + "(?=-\\d)", key.getKey());
    }
    return original;
  }

  private static Map<String, String> inverse(Map<String, String> names) {
    return names.keySet().stream().collect(Collectors.toMap(names::get, name -> name));
  }

  private static String translateFaults(String key, String text, Map<String, String> names) {
    return key.equals("with") || key.equals("without")
        ? NAME.matcher(text).replaceAll(name -> names.getOrDefault(name.group(), name.group()))
        : text;
  }
}
