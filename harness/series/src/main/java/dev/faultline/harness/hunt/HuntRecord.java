package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.common.collect.Sets;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.GuidanceValue;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.text.NumberText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The outcome of a hunt so far. Not thread-safe. */
@JsonIgnoreProperties("broadAcceptances")
public final class HuntRecord {

  /**
   * The totals of a hunt.
   *
   * @param elapsedMillis the elapsed real time
   * @param lastRunNumber the number of the run after which the hunt resumes; repeated runs from
   *     earlier hunts have no number
   * @param runs the number of runs executed, including repeated ones
   * @param operations the number of client operations
   * @param simulatedMillis the total simulated time
   * @param invalidRuns the number of runs with a violation that is not accepted
   * @param unknownRuns the number of runs with an unknown verdict, other than {@linkplain
   *     SeriesEvidence#inconclusive inconclusive} ones
   */
  public record Totals(
      @JsonProperty("huntedMillis") long elapsedMillis,
      @JsonProperty("last") long lastRunNumber,
      long runs,
      long operations,
      long simulatedMillis,
      @JsonProperty("broken") long invalidRuns,
      @JsonProperty("undecided") long unknownRuns) {

    private static Totals of(HuntedRun run) {
      Verdict verdict = run.run().verdict();
      return new Totals(
          0,
          run.isAfterGap() ? 0 : run.number(),
          1,
          run.run().history().size() / 2,
          run.run().virtualNanos() / 1_000_000,
          run.hasUnacceptedViolation() ? 1 : 0,
          verdict instanceof Verdict.Unknown && !run.run().foundNothing() ? 1 : 0);
    }

    /** Merges two totals. The elapsed time is the maximum, because shards run in parallel. */
    private Totals merge(Totals other) {
      return new Totals(
          Math.max(elapsedMillis, other.elapsedMillis),
          Math.max(lastRunNumber, other.lastRunNumber),
          runs + other.runs,
          operations + other.operations,
          simulatedMillis + other.simulatedMillis,
          invalidRuns + other.invalidRuns,
          unknownRuns + other.unknownRuns);
    }
  }

  private Totals totals;
  private final SortedMap<String, Long> coveragePoints;
  private final SortedMap<String, GuidanceValue> closestApproaches;
  private final Map<String, HuntFinding> findings = new LinkedHashMap<>();
  private final HuntMetrics metrics;

  /** The baseline metrics from an earlier hunt with the same options; null if there was none. */
  private @Nullable HuntMetrics baselineMetrics;

  /** Null if no run has been counted, as in hunts that older releases stored. */
  @JsonProperty(value = "exercised", isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private @Nullable ExercisedCounts exercisedOrNull;

  /** The number of runs that had each accepted finding, by its identifier. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private Map<String, Long> accepted = new TreeMap<>();

  /** Null before the first run, and in hunts that older releases stored. */
  @JsonProperty(value = "evidence", isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private @Nullable SeriesEvidence evidenceOrNull;

  /**
   * The {@linkplain Hunt#fingerprint fingerprint}, after a merge that of the first shard; null in
   * hunts that older releases stored.
   */
  @JsonProperty(value = "fingerprint", isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private @Nullable String fingerprint;

  /** The kinds of fault that must take effect; null in hunts that older releases stored. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private @Nullable List<String> requestedFaults;

  /** Identifies the build alone, wherever its files are; null in hunts of older releases. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private @Nullable String build;

  /** Null if the hunt is complete, and in hunts that older releases stored. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private @Nullable Incompleteness incomplete;

  /**
   * For each kind of finding, the identifiers of all unaccepted violations in its runs, each with
   * its number of runs. A kind is absent if an older release executed some of its runs.
   */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private Map<String, Map<String, Long>> violationsByKind = new TreeMap<>();

  /** By kind. The threads that execute runs read it. */
  private final Map<String, LoggedError> loggedErrorsByKind = new ConcurrentHashMap<>();

  /** Null in hunts of older releases. A merge needs it, because it may lack the system. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private @Nullable String series;

  /** The content of the file of accepted findings; after a merge, what all shards had. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private Map<String, String> acceptanceReasons = new TreeMap<>();

  /** How many runs the time limit has prevented, by a noun such as {@code regression run}. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private Map<String, Long> skipped = new TreeMap<>();

  private SiteCoverage callSites = new SiteCoverage();

  /** Creates an empty record. */
  public HuntRecord() {
    this(new Totals(0, 0, 0, 0, 0, 0, 0), Map.of(), null, List.of(), null, null);
  }

  /** Deserializes a record. Hunts stored by earlier versions have no metrics. */
  @JsonCreator
  HuntRecord(
      @JsonUnwrapped Totals totals,
      @JsonProperty("moments") Map<String, Long> coveragePoints,
      @JsonProperty(value = "nearest", isRequired = OptBoolean.FALSE)
          @Nullable Map<String, GuidanceValue> closestApproaches,
      @JsonProperty("findings") Collection<HuntFinding> findings,
      @JsonProperty(value = "figures", isRequired = OptBoolean.FALSE) @Nullable HuntMetrics metrics,
      @JsonProperty(value = "earlierFigures", isRequired = OptBoolean.FALSE)
          @Nullable HuntMetrics baselineMetrics) {
    this.metrics = metrics == null ? new HuntMetrics() : metrics;
    this.baselineMetrics = baselineMetrics;
    this.totals = totals;
    this.coveragePoints = new TreeMap<>(coveragePoints);
    this.closestApproaches =
        closestApproaches == null ? new TreeMap<>() : new TreeMap<>(closestApproaches);
    findings.forEach(finding -> this.findings.merge(finding.kind(), finding, HuntFinding::merge));
  }

  /** Adds a run, and returns whether it is the first with its kind of finding. */
  boolean add(HuntedRun run) {
    totals = totals.merge(Totals.of(run));
    evidenceOrNull = evidence().merge(run.evidence());
    exercisedOrNull = exercised().plus(run.exercised());
    run.run()
        .coveragePoints()
        .forEach((coveragePoint, times) ->
            coveragePoints.merge(coveragePoint, times > 0 ? 1L : 0L, Long::sum));
    run.run()
        .closestApproaches()
        .forEach((assertion, closest) ->
            closestApproaches.merge(assertion, closest.value(), GuidanceValue::closer));
    LoggedError.allIn(run)
        .forEach(error -> loggedErrorsByKind.merge(error.kind(), error, LoggedError::plus));
    return addOutcome(run);
  }

  private boolean addOutcome(HuntedRun run) {
    if (run.run().foundNothing()) {
      if (run.isIndependent()) {
        metrics.add(run.run().metrics());
      }
      return false;
    }
    run.triage().accepted().forEach(id -> accepted.merge(id, 1L, Long::sum));
    if (run.triage().isAccepted()) {
      return false;
    }
    HuntFinding finding = HuntFinding.of(run);
    Map<String, Long> violations = new TreeMap<>();
    run.triage().unaccepted().forEach(violation -> violations.put(violation.shortName(), 1L));
    countViolations(finding.kind(), violations);
    return findings.merge(finding.kind(), finding, HuntFinding::merge).runs() == 1;
  }

  /**
   * Returns whether {@code run} logged an error that no added run did, and so must be stored. May
   * be called from any thread. It can hold for several parallel runs with the same error; {@link
   * #add(HuntedRun)} keeps only the one that is added first.
   */
  public boolean hasNewLoggedError(SimulatedRun run) {
    return !newLoggedErrors(run).isEmpty();
  }

  /** Returns the errors that {@code run} logged, and no added run did. */
  public List<Finding> newLoggedErrors(SimulatedRun run) {
    return LogsChecker.toleratedErrors(run.results()).stream()
        .filter(error -> !loggedErrorsByKind.containsKey(error.about().which()))
        .toList();
  }

  /** Returns the programming errors that nodes logged, in order of their first runs. */
  @JsonProperty(value = "loggedErrors", isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<LoggedError> loggedErrors() {
    return loggedErrorsByKind.values().stream()
        .sorted(Comparator.comparingLong(LoggedError::number).thenComparing(LoggedError::kind))
        .toList();
  }

  @JsonProperty(value = "loggedErrors", isRequired = OptBoolean.FALSE)
  void addLoggedErrors(List<LoggedError> errors) {
    for (LoggedError error : errors) {
      loggedErrorsByKind.merge(
          error.kind(),
          error,
          (old, added) -> added.number() < old.number() ? added.plus(old) : old.plus(added));
    }
  }

  /**
   * Must precede adding the runs to {@link #findings}. An empty map means that they are unknown.
   */
  private void countViolations(String kind, Map<String, Long> runsById) {
    if (runsById.isEmpty()) {
      violationsByKind.remove(kind);
    } else if (violationsByKind.containsKey(kind) || !findings.containsKey(kind)) {
      Map<String, Long> all = violationsByKind.computeIfAbsent(kind, _ -> new TreeMap<>());
      runsById.forEach((id, runs) -> all.merge(id, runs, Long::sum));
    }
  }

  /**
   * Removes the findings whose runs have only violations that are accepted by now. Returns a note
   * for each accepted finding that must stay.
   */
  public List<String> accept(Set<String> acceptedIds) {
    List<String> notes = new ArrayList<>();
    for (HuntFinding finding : List.copyOf(findings.values())) {
      Map<String, Long> violations = violationsByKind.get(finding.kind());
      if (violations != null && acceptedIds.containsAll(violations.keySet())) {
        findings.remove(finding.kind());
        violationsByKind.remove(finding.kind());
        violations.forEach((id, runs) -> accepted.merge(id, runs, Long::sum));
        totals = totals.merge(new Totals(0, 0, 0, 0, 0, -finding.runs(), 0));
      } else if (!Collections.disjoint(finding.ids().keySet(), acceptedIds)) {
        notes.add(
            "an accepted finding still counts, because its runs "
                + (violations == null
                    ? "come from an earlier release; start a new hunt to omit it"
                    : "also have "
                        + String.join(", ", Sets.difference(violations.keySet(), acceptedIds))));
      }
    }
    return notes;
  }

  /** Adds the results of another shard of the same hunt. */
  void add(HuntRecord other) {
    totals = totals.merge(other.totals);
    other.skipped.forEach((noun, count) -> skipped.merge(noun, count, Long::sum));
    fingerprint = fingerprint == null ? other.fingerprint : fingerprint;
    build = build == null ? other.build : build;
    acceptanceReasons =
        FormerNames.acceptedByBoth(
            series == null ? other.acceptanceReasons : acceptanceReasons, other.acceptanceReasons);
    series = series == null ? other.series : series;
    incomplete = incomplete == null ? other.incomplete : incomplete;
    if (other.build != null && !other.build.equals(build)) {
      incomplete = Incompleteness.MIXED_BUILDS;
    }
    requestedFaults = requestedFaults == null ? other.requestedFaults : requestedFaults;
    evidenceOrNull =
        other.evidenceOrNull == null ? evidenceOrNull : evidence().merge(other.evidenceOrNull);
    exercisedOrNull =
        other.exercisedOrNull == null ? exercisedOrNull : exercised().plus(other.exercisedOrNull);
    metrics.add(other.metrics);
    other.accepted.forEach((id, runs) -> accepted.merge(id, runs, Long::sum));
    callSites.add(other.callSites);
    addLoggedErrors(other.loggedErrors());
    other.coveragePoints.forEach(
        (coveragePoint, runs) -> coveragePoints.merge(coveragePoint, runs, Long::sum));
    other.closestApproaches.forEach(
        (assertion, closest) -> closestApproaches.merge(assertion, closest, GuidanceValue::closer));
    other.findings.forEach((kind, finding) -> {
      countViolations(kind, other.violationsByKind.getOrDefault(kind, Map.of()));
      findings.merge(kind, finding, HuntFinding::merge);
    });
  }

  /** Records that the hunt has been running for {@code time}. */
  public void recordElapsed(Duration time) {
    totals = totals.merge(new Totals(time.toMillis(), 0, 0, 0, 0, 0, 0));
  }

  /** Returns the hunt's totals. */
  @JsonUnwrapped
  public Totals totals() {
    return totals;
  }

  /**
   * Returns the number of runs that reached each coverage point. An unreached point is included
   * only if it is an assertion in the system's own code.
   */
  @JsonProperty("moments")
  public SortedMap<String, Long> coveragePoints() {
    return Collections.unmodifiableSortedMap(coveragePoints);
  }

  /** Returns, for each numeric assertion, the closest that any run came to its target. */
  @JsonProperty("nearest")
  public SortedMap<String, GuidanceValue> closestApproaches() {
    return Collections.unmodifiableSortedMap(closestApproaches);
  }

  /** Returns the workloads and faults that were tried. Runs of older releases are not counted. */
  public ExercisedCounts exercised() {
    return exercisedOrNull == null ? ExercisedCounts.EMPTY : exercisedOrNull;
  }

  /** Returns what the runs have tested. Runs of older releases are not counted. */
  public SeriesEvidence evidence() {
    return evidenceOrNull == null ? SeriesEvidence.NONE : evidenceOrNull;
  }

  /**
   * Describes what must still be tested before a hunt with the options {@code given} can pass. A
   * hunt that an older release stored keeps its verdict.
   */
  public Optional<String> evidenceGap(GivenOptions given) {
    boolean foundInjectedBug =
        !accepted.isEmpty() && given.text(ClusterSettings.DEVIATION).isPresent();
    if (foundInjectedBug || (evidenceOrNull == null && totals.runs() > 0)) {
      return Optional.empty();
    }
    if (given.text(SimulatorFaultOptions.BREAK_SYNC).isPresent()
        && !callSites().reachedBrokenSync) {
      return Optional.of(
          "no run reached the sync that --break-sync names; a run's sites.txt lists the sites");
    }
    return evidence().describeGap(explicitlyRequestedFaultKinds(given));
  }

  /** Like {@link #evidenceGap(GivenOptions)}, for the faults that were recorded. */
  public Optional<String> evidenceGap() {
    if (evidenceOrNull == null && totals.runs() > 0) {
      return Optional.empty();
    }
    return requestedFaults == null
        ? Optional.of("an earlier release ran these shards; merge them where the system is built")
        : evidence().describeGap(requestedFaults);
  }

  /** Records the faults that {@code given} asks for, so that a merge needs no system file. */
  public void recordRequestedFaults(GivenOptions given) {
    requestedFaults = explicitlyRequestedFaultKinds(given);
  }

  private static List<String> explicitlyRequestedFaultKinds(GivenOptions given) {
    return given.text(FaultSettings.FAULTS).isEmpty()
        ? List.of()
        : Scenario.resolve(given).faults().requestedKinds();
  }

  /** Replaces the finding of the same kind. */
  void replace(HuntFinding finding) {
    findings.put(finding.kind(), finding);
  }

  /** Replaces the logged error of the same kind. */
  void replace(LoggedError error) {
    loggedErrorsByKind.put(error.kind(), error);
  }

  /** Returns whether the runs so far are known to have had another fingerprint. */
  public boolean differsFrom(String current) {
    return incomplete == Incompleteness.MIXED_BUILDS
        || (fingerprint != null && !fingerprint.equals(current));
  }

  /** Returns the fingerprint; empty in hunts that older releases stored. */
  public Optional<String> recordedFingerprint() {
    return Optional.ofNullable(fingerprint);
  }

  /** Records the fingerprint of the runs that follow. */
  public void recordFingerprint(String current) {
    fingerprint = current;
  }

  /** Records the checksum of the build, which all shards must share. */
  public void recordBuild(String checksum) {
    build = checksum;
  }

  /** Returns the checksum of the build; empty in hunts that older releases stored. */
  public Optional<String> recordedBuild() {
    return Optional.ofNullable(build);
  }

  /**
   * Records the name of the series that the hunt belongs to, and the reason for each accepted
   * identifier.
   */
  public void recordSeries(String name, Map<String, String> reasons) {
    series = name;
    acceptanceReasons = FormerNames.withCurrentIds(new TreeMap<>(reasons));
  }

  public Map<String, String> acceptanceReasons() {
    return Collections.unmodifiableMap(acceptanceReasons);
  }

  public Optional<String> recordedSeries() {
    return Optional.ofNullable(series);
  }

  boolean hasSameBuildAs(HuntRecord other) {
    return build != null && build.equals(other.build);
  }

  /** Returns why the hunt is incomplete; empty if it is complete. */
  public Optional<Incompleteness> incompleteness() {
    return Optional.ofNullable(incomplete);
  }

  /** Records how many runs of the kind {@code noun} the time limit has prevented. */
  public void recordSkipped(String noun, long count) {
    skipped.compute(noun, (_, earlier) -> count > 0 ? count : null);
  }

  /** Returns what the time limit has prevented, such as {@code 3 regression runs}. */
  public List<String> describeSkipped() {
    return skipped.entrySet().stream()
        .map(each -> NumberText.count(each.getValue(), each.getKey()))
        .toList();
  }

  /** Records why the hunt is incomplete, or with null that it is complete. */
  public void recordIncompleteness(@Nullable Incompleteness reason) {
    incomplete = reason;
  }

  /** Returns the number of runs that had each accepted finding, by its identifier. */
  public Map<String, Long> acceptedRuns() {
    return Collections.unmodifiableMap(accepted);
  }

  /** Returns the call sites, which a {@linkplain Hunt#recordCallSitesIn hunt} updates. */
  public SiteCoverage callSites() {
    return callSites;
  }

  /** Returns null if there are none, as for systems that are simulated in process. */
  @JsonProperty(value = "callSites", isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @Nullable SiteCoverage storedCallSites() {
    return callSites.isEmpty() ? null : callSites;
  }

  @JsonProperty(value = "callSites", isRequired = OptBoolean.FALSE)
  void restoreCallSites(SiteCoverage stored) {
    callSites = stored;
  }

  /** Returns the performance metrics of the runs. */
  @JsonProperty("figures")
  public HuntMetrics metrics() {
    return metrics;
  }

  /** Returns the baseline metrics from an earlier hunt; null if there are none. */
  @JsonProperty("earlierFigures")
  public @Nullable HuntMetrics baselineMetrics() {
    return baselineMetrics;
  }

  /**
   * Takes the baseline metrics from the previous hunt with the same options, or from its baseline
   * if it had too few runs.
   */
  void inheritBaseline(HuntRecord previous) {
    baselineMetrics =
        previous.metrics.hasEnoughRuns() ? previous.metrics : previous.baselineMetrics;
  }

  /** Returns one finding per kind, in order of first occurrence. */
  @JsonProperty
  public Collection<HuntFinding> findings() {
    return Collections.unmodifiableCollection(findings.values());
  }
}
