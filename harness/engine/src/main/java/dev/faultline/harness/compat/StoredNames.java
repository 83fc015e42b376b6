package dev.faultline.harness.compat;

import com.google.common.collect.ImmutableBiMap;
import dev.faultline.nemeses.NearestName;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates between the documented names of keys and simulator faults, and the names that stored
 * results use for them.
 *
 * <p>Some were renamed after the formats of {@code hunt.json}, {@code campaign.json} and a run's
 * {@code scenario.yaml} were fixed. Those files keep the original names, and all input accepts
 * both.
 */
public final class StoredNames {

  /** From the stored name to the documented one. */
  private static final ImmutableBiMap<String, String> KEYS =
      ImmutableBiMap.of(
          "for", "fault-duration",
          "bookmarks", "progress-requests",
          "sleepers", "stalled-holders");

  private static final ImmutableBiMap<String, String> SIMULATOR_FAULTS =
      ImmutableBiMap.<String, String>builder()
          .put("loss", "loss")
          .put("repetition", "duplication")
          .put("delay", "delay")
          .put("flicker", "power-loss")
          .put("drift", "drift")
          .put("leap", "clock-jump")
          .put("stall", "stall")
          .put("outage", "disk-errors")
          .put("decay", "bit-rot")
          .put("tie", "split-votes")
          .put("ambush", "targeted-faults")
          .put("race", "race")
          .put("absence", "thread-stalls")
          .put("statics", "static-field-races")
          .put("blackout", "crash-after-write")
          .put("silence", "idle-clients")
          .put("operators", "concurrent-reconfiguration")
          .put("coups", "leader-churn")
          .buildOrThrow();

  private static final Pattern NAME_PATTERN = Pattern.compile("[\\w-]+");

  private StoredNames() {}

  public static String documentedKey(String name) {
    return translate(name, KEYS);
  }

  public static String storedKey(String name) {
    return KEYS.inverse().getOrDefault(name, name);
  }

  /** Translates each simulator fault in a list, and keeps the punctuation. */
  public static String documentedFaults(String faultListText) {
    return translateEach(faultListText, SIMULATOR_FAULTS);
  }

  public static String storedFaults(String faultListText) {
    return translateEach(faultListText, SIMULATOR_FAULTS.inverse());
  }

  private static String translateEach(String faultListText, Map<String, String> translations) {
    return NAME_PATTERN
        .matcher(faultListText)
        .replaceAll(name -> Matcher.quoteReplacement(translate(name.group(), translations)));
  }

  private static String translate(String name, Map<String, String> translations) {
    return NearestName.matchNormalized(name, translations.keySet())
        .map(translations::get)
        .orElse(name);
  }
}
