package dev.faultline.results.campaign;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.campaign.CampaignFinding.Identity;
import dev.faultline.results.compat.StoredNames;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a campaign: a configuration in its matrix, with one seed. Immutable.
 *
 * @param configuration the configuration's descriptive name, which is stable across campaigns
 * @param repetition the number of this run within the configuration, from 1
 * @param options the scenario, as command-line options without the leading dashes
 * @param deviation the bug that is injected on purpose; null if none is
 * @param expectedNanos the estimated duration, which is used to balance shards
 * @param replacedAttempts the inconclusive attempts with other seeds that preceded the outcome
 */
public record CampaignCell(
    @JsonProperty(value = StoredNames.CONFIGURATION, required = true) String configuration,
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
    @Nullable RunOutcome outcome,
    @JsonProperty(value = StoredNames.REPLACED_ATTEMPTS, isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(Include.NON_EMPTY)
        List<RunOutcome> replacedAttempts) {

  public CampaignCell {
    options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
    faults = List.copyOf(faults);
    replacedAttempts = List.copyOf(replacedAttempts);
  }

  /** Returns a name that is unique within the campaign. */
  public String name() {
    return configuration + "-" + repetition;
  }

  public String describeSystem() {
    return deviation == null ? system : system + " with " + deviation;
  }

  public String describeFaults() {
    return faults.isEmpty() ? "no faults" : String.join(", ", faults);
  }

  public CampaignCell with(RunOutcome newOutcome) {
    return copy(options, expectedNanos, newOutcome);
  }

  /** Returns a copy with a different scenario and no outcome. */
  public CampaignCell with(Map<String, String> otherOptions, long otherExpectedNanos) {
    return copy(otherOptions, otherExpectedNanos, null);
  }

  /**
   * Returns a copy that is to run with {@code nextSeed}, because {@code attempt} proved nothing.
   */
  public CampaignCell withRetry(RunOutcome attempt, String nextSeed) {
    List<RunOutcome> attempts = new ArrayList<>(replacedAttempts);
    attempts.add(attempt);
    return new CampaignCell(
        configuration,
        repetition,
        nextSeed,
        options,
        system,
        deviation,
        cluster,
        nodes,
        workload,
        faults,
        expectedNanos,
        null,
        attempts);
  }

  /** Returns the replaced attempts, followed by the outcome if there is one. */
  public List<RunOutcome> attempts() {
    return Stream.concat(replacedAttempts.stream(), Stream.ofNullable(outcome)).toList();
  }

  private CampaignCell copy(
      Map<String, String> newOptions, long newExpectedNanos, @Nullable RunOutcome newOutcome) {
    return new CampaignCell(
        configuration,
        repetition,
        seed,
        newOptions,
        system,
        deviation,
        cluster,
        nodes,
        workload,
        faults,
        newExpectedNanos,
        newOutcome,
        replacedAttempts);
  }

  /**
   * Reports whether {@code other}, from any campaign, tests the same configuration, so that its
   * passing is evidence about this cell's findings. The configuration's name is not enough, because
   * it stays the same when {@code --system}, {@code --faults} or {@code --cluster} change.
   */
  boolean hasSameConfiguration(CampaignCell other) {
    return configuration.equals(other.configuration)
        && Identity.withoutVersion(describeSystem())
            .equals(Identity.withoutVersion(other.describeSystem()))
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
  boolean hasOlderVersionThan(CampaignCell other) {
    String version = outcome == null ? null : outcome.systemVersion();
    String otherVersion = other.outcome == null ? null : other.outcome.systemVersion();
    try {
      return version != null
          && otherVersion != null
          && Version.parse(version).compareTo(Version.parse(otherVersion)) < 0;
    } catch (IllegalArgumentException unused) {
      return false;
    }
  }
}
