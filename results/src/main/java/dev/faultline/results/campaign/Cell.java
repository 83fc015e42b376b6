package dev.faultline.results.campaign;

import java.lang.module.ModuleDescriptor.Version;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One run of a campaign: a configuration in its matrix, with one seed. Immutable.
 *
 * @param place the configuration's descriptive name, which is stable across campaigns
 * @param repetition the number of this run within the configuration, from 1
 * @param options the scenario, as command-line options without the leading dashes
 * @param expectedNanos the estimated duration, which is used to balance shards
 */
public record Cell(
    String place,
    int repetition,
    String seed,
    Map<String, String> options,
    String system,
    @Nullable String deviation,
    String cluster,
    int nodes,
    String workload,
    List<String> faults,
    long expectedNanos,
    @Nullable RunOutcome outcome) {

  public Cell {
    options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
    faults = List.copyOf(faults);
  }

  /** Returns a name that is unique within the campaign. */
  public String name() {
    return place + "-" + repetition;
  }

  public String describeSystem() {
    return deviation == null ? system : system + " with " + deviation;
  }

  public String describeFaults() {
    return faults.isEmpty() ? "no faults" : String.join(", ", faults);
  }

  public Cell with(RunOutcome ended) {
    return copy(options, expectedNanos, ended);
  }

  /** Returns a copy with a different scenario and no outcome. */
  public Cell with(Map<String, String> otherOptions, long otherExpectedNanos) {
    return copy(otherOptions, otherExpectedNanos, null);
  }

  private Cell copy(Map<String, String> newOptions, long nanos, @Nullable RunOutcome ended) {
    return new Cell(
        place,
        repetition,
        seed,
        newOptions,
        system,
        deviation,
        cluster,
        nodes,
        workload,
        faults,
        nanos,
        ended);
  }

  /**
   * Reports whether {@code other}, from any campaign, tests the same configuration, so that its
   * passing is evidence about this cell's findings. The configuration's name is not enough, because
   * it stays the same when {@code --system}, {@code --faults} or {@code --cluster} change.
   */
  boolean hasSameConfiguration(Cell other) {
    return place.equals(other.place)
        && describeSystem().equals(other.describeSystem())
        && Objects.equals(options.get("arguments"), other.options.get("arguments"))
        && cluster.equals(other.cluster)
        && nodes == other.nodes
        && workload.equals(other.workload)
        && faults.equals(other.faults);
  }

  /**
   * Reports whether this run tested an older version of the system than {@code other}. Returns
   * false if either version is unknown or not numeric.
   */
  boolean hasOlderVersionThan(Cell other) {
    String version = outcome == null ? null : outcome.systemVersion();
    String others = other.outcome == null ? null : other.outcome.systemVersion();
    try {
      return version != null
          && others != null
          && Version.parse(version).compareTo(Version.parse(others)) < 0;
    } catch (IllegalArgumentException unused) {
      return false;
    }
  }
}
