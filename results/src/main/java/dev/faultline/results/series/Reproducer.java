package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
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
 * @param variation the number of a variation with other random choices and timing; 0 for none
 * @param unplannedFaults those that the simulator injected outside the plan
 */
public record Reproducer(
    String configuration,
    @JsonDeserialize(converter = EarlierOptions.class) Map<String, String> options,
    Conditions leftOut,
    int variation,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<UnplannedFault> unplannedFaults) {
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
    return new Reproducer(configuration, options, Conditions.NONE, 0, List.of());
  }

  /** Identifies what is tested, apart from the seed, the build and the places of its files. */
  public static String configurationKey(String name, String system, Map<String, String> options) {
    Map<String, String> lasting = new TreeMap<>(EarlierOptions.original(options));
    lasting.keySet().removeAll(NIGHTLY_OPTIONS);
    return EarlierOptions.originalConfiguration(name)
        + FindingIds.of(system, lasting.toString()).substring(1);
  }

  /** Returns the variation {@code number} of the original run, without these kinds of fault. */
  public Reproducer varied(Conditions kinds, int number) {
    return new Reproducer(configuration, options, kinds, number, unplannedFaults);
  }

  /** Returns this variation without these further kinds of fault. */
  public Reproducer without(Conditions kinds) {
    return varied(leftOut.plus(kinds), variation);
  }

  /** Records the unplanned faults of the original run, which its variations keep. */
  Reproducer after(List<UnplannedFault> failures) {
    boolean isOriginal = variation == 0 && leftOut.equals(Conditions.NONE);
    return isOriginal ? new Reproducer(configuration, options, leftOut, variation, failures) : this;
  }
}
