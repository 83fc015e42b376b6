package dev.faultline.results.series;

import dev.faultline.results.migration.EarlierOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * Describes a run so that a later night can repeat it with its own build.
 *
 * @param configuration see {@link #configurationKey}; empty if the run cannot be repeated
 * @param options what it adds to that configuration, at least its seed
 * @param leftOut the kinds of fault that are removed from its plan
 * @param variation the number of its variation, as {@code confirm} makes them; 0 for none
 */
public record Reproducer(
    String configuration,
    @JsonDeserialize(converter = EarlierOptions.class) Map<String, String> options,
    Conditions leftOut,
    int variation) {
  private static final List<String> NIGHTLY_OPTIONS =
      List.of(
          "seed",
          "name",
          "system",
          "program",
          "image",
          "upgrade-to",
          "plugin",
          "commands",
          "plan",
          "arguments");

  public static Reproducer of(String configuration, Map<String, String> options) {
    return new Reproducer(configuration, options, Conditions.NONE, 0);
  }

  /** Identifies what is tested, apart from the seed, the build and the places of its files. */
  public static String configurationKey(String name, String system, Map<String, String> options) {
    Map<String, String> lasting = new TreeMap<>(EarlierOptions.original(options));
    lasting.keySet().removeAll(NIGHTLY_OPTIONS);
    return EarlierOptions.originalConfiguration(name)
        + Identity.identifier(system, lasting.toString()).substring(1);
  }

  public Reproducer without(Conditions kinds) {
    return new Reproducer(configuration, options, leftOut.plus(kinds), variation);
  }

  public Reproducer varied(int number) {
    return new Reproducer(configuration, options, leftOut, number);
  }

  /** Returns whether it is a run of the series itself, or such a run with fewer faults. */
  boolean canBeVaried() {
    return !configuration.isEmpty() && variation == 0;
  }
}
