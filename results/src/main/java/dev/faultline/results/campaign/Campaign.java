package dev.faultline.results.campaign;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.Property;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.SeriesFinding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code campaign.json}: a campaign's planned runs and their outcomes so far.
 * Immutable. Durations are in nanoseconds.
 *
 * @param name the campaign's name; campaigns with the same name are compared with each other
 * @param seed the seed from which the cells' seeds were derived; null if each shard chose its own
 * @param faultlineVersion the version of Faultline
 * @param label the user's description of what was tested, such as a commit, or null
 * @param ended when the campaign finished; null while it is running, and if it was interrupted or
 *     killed
 * @param budgetNanos the total time limit; null if there is none
 * @param cells the planned runs of all shards
 * @param accepted the reason for each accepted finding, by its identifier; omitted from the file if
 *     empty
 * @param skipped the configurations of the file that have no cells, or lack them in some shards
 * @param inputs null for a campaign that an earlier release stored
 * @param findings set when the campaign ends
 */
public record Campaign(
    int version,
    String name,
    @Nullable String seed,
    @JsonProperty(value = "faultline", required = true) String faultlineVersion,
    @Nullable String label,
    Instant started,
    @Nullable Instant ended,
    @Nullable Long budgetNanos,
    Shard shard,
    List<CampaignCell> cells,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(Include.NON_EMPTY)
        Map<String, String> accepted,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(Include.NON_EMPTY)
        List<SkippedConfiguration> skipped,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonInclude(Include.NON_NULL)
        @Nullable Inputs inputs,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(Include.NON_EMPTY)
        List<SeriesFinding.Summary> findings) {

  /**
   * Checksums of what a campaign tests.
   *
   * @param configurationChecksum of its configurations and their options, before a time limit
   *     shortened them
   * @param buildChecksum of the programs and images; {@code mixed} after a merge of shards that
   *     tested different builds
   */
  public record Inputs(
      @JsonProperty(value = "runs", required = true) String configurationChecksum,
      @JsonProperty(value = "build", required = true) String buildChecksum) {
    static final Inputs MIXED = new Inputs("", "mixed");
  }

  /** The version of the format that this class reads and writes. */
  public static final int VERSION = 1;

  public Campaign {
    cells = List.copyOf(cells);
    skipped = List.copyOf(skipped);
    accepted = FormerNames.withCurrentIds(new LinkedHashMap<>(accepted));
  }

  /** Returns the cells of this shard, in the order in which they are run. */
  public List<CampaignCell> shardCells() {
    if (shard.unsharded()) {
      return cells;
    }
    Set<String> shardNames = shard.names(cells);
    return cells.stream().filter(cell -> shardNames.contains(cell.name())).toList();
  }

  public List<RunOutcome> outcomes() {
    return outcomes(cells);
  }

  static List<RunOutcome> outcomes(List<CampaignCell> selectedCells) {
    return selectedCells.stream().map(CampaignCell::outcome).filter(Objects::nonNull).toList();
  }

  /** Returns a copy in which {@code cell} replaces the cell of the same name. */
  public Campaign with(CampaignCell cell) {
    List<CampaignCell> changed = new ArrayList<>(cells);
    changed.replaceAll(each -> each.name().equals(cell.name()) ? cell : each);
    return copy(ended, budgetNanos, changed, accepted);
  }

  /** Returns a copy with the given total time budget, or with none if it is null. */
  public Campaign withBudget(@Nullable Long newBudgetNanos) {
    return copy(ended, newBudgetNanos, cells, accepted);
  }

  /** Returns a copy whose accepted findings are replaced by {@code newAccepted}. */
  public Campaign withAccepted(Map<String, String> newAccepted) {
    return copy(ended, budgetNanos, cells, newAccepted);
  }

  /** Returns a copy that finished at {@code end}, or is unfinished if that is null. */
  public Campaign endedAt(@Nullable Instant end) {
    return copy(end, budgetNanos, cells, accepted);
  }

  private Campaign copy(
      @Nullable Instant end,
      @Nullable Long newBudgetNanos,
      List<CampaignCell> newCells,
      Map<String, String> newAccepted) {
    return new Campaign(
        version,
        name,
        seed,
        faultlineVersion,
        label,
        started,
        end,
        newBudgetNanos,
        shard,
        newCells,
        newAccepted,
        skipped,
        inputs,
        findings);
  }

  public Campaign withFindings(List<SeriesFinding.Summary> newFindings) {
    return copy(skipped, newFindings);
  }

  /** Returns a copy that knows which {@code configurations} ran on earlier nights. */
  public Campaign afterRunsOf(Set<String> configurations) {
    return copy(
        skipped.stream()
            .map(each ->
                new SkippedConfiguration(
                    each.name(),
                    each.reason(),
                    each.ranBefore() || configurations.contains(each.name())))
            .toList(),
        findings);
  }

  /** Returns the configurations of which a run has started. */
  public Stream<String> executedConfigurations() {
    return cells.stream()
        .filter(cell ->
            cell.attempts().stream().anyMatch(run -> run.exitCode() != ExitCode.NOT_READY.status()))
        .map(CampaignCell::configuration);
  }

  /** Reports whether this is a merge of shards that could not all run the same configurations. */
  boolean hasUnequalShards() {
    return skipped.stream()
        .anyMatch(
            each -> cells.stream().anyMatch(cell -> cell.configuration().equals(each.name())));
  }

  private Campaign copy(
      List<SkippedConfiguration> newSkipped, List<SeriesFinding.Summary> newFindings) {
    return new Campaign(
        version,
        name,
        seed,
        faultlineVersion,
        label,
        started,
        ended,
        budgetNanos,
        shard,
        cells,
        accepted,
        newSkipped,
        inputs,
        newFindings);
  }

  /**
   * Returns whether a finding fails the campaign. That is possible even if each run is accepted.
   */
  boolean hasOpenFinding() {
    return findings.stream().anyMatch(each -> each.status().isOpen());
  }

  /**
   * Reports whether the run of {@code cell} failed with only accepted findings. A single other
   * finding means that the run must be reported.
   */
  public boolean accepts(CampaignCell cell) {
    RunOutcome outcome = cell.outcome();
    List<Identity> symptoms = cell.symptoms();
    return outcome != null
        && outcome.exitCode() == ExitCode.INVALID.status()
        && !symptoms.isEmpty()
        && cell.context().accepted(symptoms, accepted.keySet()).keySet().containsAll(symptoms)
        && cell.context().accepted(symptoms, unacceptedIds()).isEmpty();
  }

  /** Returns the identifiers of the open findings, which an accepted one may seem to cover. */
  private Set<String> unacceptedIds() {
    return findings.stream()
        .filter(each -> each.status().isOpen())
        .map(SeriesFinding.Summary::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the configurations of this shard that have had no run. */
  List<String> untestedConfigurations() {
    Set<String> untested = new LinkedHashSet<>();
    shardCells().forEach(cell -> untested.add(cell.configuration()));
    cells.stream()
        .filter(cell -> cell.outcome() != null)
        .map(CampaignCell::configuration)
        .forEach(untested::remove);
    return List.copyOf(untested);
  }

  /** Returns the properties of all runs together. */
  List<Property> properties() {
    return evidenceOf(cells).properties();
  }

  private static SeriesEvidence evidenceOf(List<CampaignCell> selectedCells) {
    return selectedCells.stream()
        .flatMap(cell -> cell.attempts().stream())
        .map(RunOutcome::evidence)
        .filter(Objects::nonNull)
        .reduce(SeriesEvidence.NONE, SeriesEvidence::merge);
  }

  /**
   * Describes each configuration whose runs passed or were accepted, but together tested too
   * little.
   *
   * @param areCutShort selects those that accepted findings have cut short, although other
   *     configurations have tested their workload. They do not keep the campaign from passing.
   */
  List<String> evidenceGaps(boolean areCutShort) {
    // A configuration with an injected bug is meant to show that bug.
    List<CampaignCell> counted =
        cells.stream()
            .filter(cell ->
                cell.deviation() == null
                    && !cell.hunts()
                    && cell.outcome() != null
                    && cell.outcome().evidence() != null
                    && (cell.outcome().passed() || accepts(cell)))
            .toList();
    List<String> gaps = new ArrayList<>();
    for (List<CampaignCell> runs :
        counted.stream()
            .collect(
                Collectors.groupingBy(
                    CampaignCell::configuration, LinkedHashMap::new, Collectors.toList()))
            .values()) {
      CampaignCell first = runs.getFirst();
      // A conclusive run has had every fault of its configuration.
      evidenceOf(runs)
          .describeGap(List.of())
          .filter(_ ->
              areCutShort == (runs.stream().allMatch(this::accepts) && isTested(first, counted)))
          .ifPresent(gap -> gaps.add("in configuration " + first.configuration() + ", " + gap));
    }
    return gaps;
  }

  private static boolean isTested(CampaignCell cell, List<CampaignCell> all) {
    List<CampaignCell> similar =
        all.stream()
            .filter(each ->
                each.system().equals(cell.system()) && each.workload().equals(cell.workload()))
            .toList();
    return evidenceOf(similar).describeGap(List.of()).isEmpty();
  }

  /**
   * Returns the combined exit code of all runs. Runs with only accepted findings count as passed. A
   * campaign that is unfinished, or lacks a conclusive run of a configuration, is UNKNOWN at best.
   */
  public ExitCode exitCode() {
    List<ExitCode> codes = new ArrayList<>();
    codes.add(hasOpenFinding() ? ExitCode.INVALID : ExitCode.VALID);
    for (CampaignCell cell : cells) {
      RunOutcome outcome = cell.outcome();
      if (outcome != null) {
        codes.add(accepts(cell) ? ExitCode.VALID : ExitCode.ofStatus(outcome.exitCode()));
      }
    }
    return SeriesEvidence.verdict(codes, describeGap().isPresent());
  }

  /** Describes what keeps the campaign from passing, apart from the verdicts of its runs. */
  Optional<String> describeGap() {
    if (ended == null) {
      return Optional.of("the campaign is still running, was interrupted, or is missing a shard");
    }
    if (skipped.stream().anyMatch(SkippedConfiguration::ranBefore)) {
      return Optional.of("a part that ran on an earlier night cannot run now");
    }
    if (hasUnequalShards()) {
      return Optional.of("some shards could not run every configuration");
    }
    if (hasMixedBuilds()) {
      return Optional.of("the shards tested different builds: their labels or checksums differ");
    }
    if (cells.isEmpty() || !untestedConfigurations().isEmpty()) {
      return Optional.of("not every configuration has run");
    }
    if (findings.stream().anyMatch(each -> each.status() == SeriesFinding.Status.UNDECIDED)) {
      return Optional.of(SeriesFinding.UNFINISHED_REPLAYS);
    }
    return evidenceGaps(/* areCutShort= */ false).stream().findFirst();
  }

  /** Reports whether this campaign was merged from shards that tested different builds. */
  public boolean hasMixedBuilds() {
    return Inputs.MIXED.equals(inputs);
  }

  public void write(Path file) throws IOException {
    JsonFiles.write(file, this);
  }

  /** Reads a campaign, as {@link JsonFiles#read} does. */
  public static Campaign read(Path file) throws IOException {
    return JsonFiles.read(file, Campaign.class, VERSION);
  }
}
