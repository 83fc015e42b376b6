package dev.faultline.results.campaign;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.migration.EarlierOptions;
import dev.faultline.results.series.Conditions;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.RunContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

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
    @JsonProperty(value = "place", required = true) String configuration,
    int repetition,
    String seed,
    @JsonDeserialize(converter = EarlierOptions.class) Map<String, String> options,
    String system,
    @Nullable String deviation,
    String cluster,
    int nodes,
    String workload,
    List<String> faults,
    long expectedNanos,
    @Nullable RunOutcome outcome,
    @JsonProperty(value = "replaced", isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(Include.NON_EMPTY)
        List<RunOutcome> replacedAttempts) {

  /** The workload of a cell that is a whole hunt, and the option that holds its time limit. */
  public static final String HUNT = "hunt";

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

  /** Returns whether this cell is a hunt instead of a single run. */
  public boolean hunts() {
    return options.containsKey(HUNT);
  }

  /** Returns the violations of its run, the most important first. */
  List<Identity> symptoms() {
    return outcome == null
        ? List.of()
        : outcome.kinds().stream()
            .map(kind -> new Identity(describeSystem(), workload, kind))
            .toList();
  }

  /** Returns the circumstances of its run. Earlier releases recorded only its configuration. */
  RunContext context() {
    if (outcome != null && outcome.context() != null) {
      return outcome.context();
    }
    return RunContext.of(
        Identity.withoutVersion(describeSystem()),
        faults.stream()
            .map(fault ->
                Conditions.ofFault(fault.replaceFirst(":.*", ""), fault.replaceFirst(".*:", "")))
            .reduce(Conditions.NONE, Conditions::plus));
  }

  public String describeFaults() {
    if (hunts()) {
      return "faults that the hunt chooses";
    }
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
   * Reports whether {@code other}, from any campaign, tests the same configuration, so that their
   * results are comparable. The configuration's name is not enough, because it stays the same when
   * {@code --system}, {@code --faults} or {@code --cluster} change.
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
}
