package dev.faultline.results.migration;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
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
      pairs(
          "for", "fault-duration",
          "bookmarks", "progress-requests",
          "sleepers", "stalled-holders");

  private static final Map<String, String> SIMULATOR_FAULTS =
      pairs(
          "repetition", "duplication",
          "flicker", "power-loss",
          "leap", "clock-jump",
          "outage", "disk-errors",
          "decay", "bit-rot",
          "tie", "split-votes",
          "ambush", "targeted-faults",
          "absence", "thread-stalls",
          "statics", "static-field-races",
          "blackout", "crash-after-write",
          "silence", "idle-clients",
          "operators", "concurrent-reconfiguration",
          "coups", "leader-churn");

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
    Map<String, String> inverse = new LinkedHashMap<>();
    names.forEach((original, current) -> inverse.put(current, original));
    return inverse;
  }

  private static Map<String, String> pairs(String... keysAndValues) {
    Map<String, String> map = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      map.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    return map;
  }

  private static String translateFaults(String key, String text, Map<String, String> names) {
    return key.equals("with") || key.equals("without")
        ? NAME.matcher(text).replaceAll(name -> names.getOrDefault(name.group(), name.group()))
        : text;
  }
}
