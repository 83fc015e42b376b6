package dev.faultline.harness.series;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.collect.Maps;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.harness.doctor.Omission;
import dev.faultline.harness.doctor.Omissions;
import dev.faultline.harness.hunt.ExercisedCounts;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntMetrics;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.LoggedError;
import dev.faultline.harness.hunt.SiteCoverage;
import dev.faultline.results.ExitCode;
import dev.faultline.results.PropertyText;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.SeriesFinding;
import dev.faultline.results.series.SeriesReport;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a hunt, as text or as the output of {@code --json}.
 *
 * @param coveragePoints the coverage points that the system declares before it runs
 * @param findings one for each kind, violations first
 * @param evidenceGap what the hunt has not tested, which keeps it from passing
 */
public record HuntSummary(
    HuntFile hunt,
    List<String> coveragePoints,
    List<Finding> findings,
    Optional<String> evidenceGap,
    Omissions omissions,
    Assessment assessment) {

  /** The file that lists the crash points that have not been tried. */
  static final String UNTRIED_FILE = "crash-points.txt";

  /**
   * The shortest run with one kind of finding.
   *
   * @param ids the identifiers under which it can be accepted
   * @param runs how many runs had this kind
   * @param reproduceCommands the commands that reproduce the run
   * @param directory where the run is stored; null if it is not
   * @param report the path of its report.html; null if there is none
   * @param disk what its power losses did; null if they lost nothing
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Finding(
      String verdict,
      String kind,
      List<String> ids,
      String summary,
      long runs,
      @JsonProperty("again") List<String> reproduceCommands,
      @Nullable String directory,
      @Nullable String report,
      @Nullable Disk disk) {

    /** Only a hunt of an earlier release has no findings in its series, and keeps its own. */
    Finding withIds(List<String> current) {
      return current.isEmpty()
          ? this
          : new Finding(
              verdict, kind, current, summary, runs, reproduceCommands, directory, report, disk);
    }
  }

  /**
   * The power losses of a finding.
   *
   * @param losses the unsynced changes that its stored run lost
   * @param fileSystems those that can produce at least one of its runs
   */
  record Disk(List<String> losses, List<String> fileSystems, boolean onlyPosix) {
    static @Nullable Disk of(DiskLosses all, List<String> fileSystems) {
      return all.losses().isEmpty()
          ? null
          : new Disk(
              all.losses().stream().map(DiskLoss::describe).distinct().toList(),
              fileSystems,
              all.needsPosix());
    }
  }

  record Coverage(int reached, int total, List<String> notReached) {}

  /**
   * The call sites that runs have reached. Those that no failpoint has hit are named, rarest first.
   */
  record CallSites(int seen, int hit, List<String> notHit) {}

  /** The crash points that runs have passed. The untried ones are values of {@code --failpoint}. */
  record CrashPoints(int seen, int tried, List<String> notTried) {}

  /**
   * The members of the JSON output.
   *
   * @param accepted the number of runs with each accepted finding
   * @param causes the findings of the series, which group the kinds in {@code findings}
   */
  public record Document(
      int version,
      String verdict,
      String seed,
      long runs,
      long invalidRuns,
      long unknownRuns,
      long operations,
      @JsonProperty("huntedMillis") long elapsedMillis,
      long simulatedMillis,
      ExercisedCounts exercised,
      SeriesEvidence evidence,
      Map<String, Long> accepted,
      Coverage coverage,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CallSites callSites,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CrashPoints crashPoints,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Omission> notChecked,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Omission> notInjected,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<LoggedError> loggedErrors,
      List<Finding> findings,
      List<SeriesFinding.Summary> causes) {}

  private HuntRecord.Totals totals() {
    return hunt.record().totals();
  }

  ExitCode exitCode() {

    // A shard may have been assigned no runs, which is not a failure.
    boolean isEmptyShard =
        totals().runs() == 0
            && !hunt.shard().unsharded()
            && hunt.record().incompleteness().isEmpty();
    return SeriesEvidence.verdict(
        List.of(
            totals().invalidRuns() > 0 || !assessment.openFindings().isEmpty()
                ? ExitCode.INVALID
                : ExitCode.VALID,
            totals().unknownRuns() > 0 ? ExitCode.UNKNOWN : ExitCode.VALID),
        evidenceGap.isPresent() && !isEmptyShard);
  }

  Document toJsonDocument() {
    HuntRecord.Totals totals = totals();
    return new Document(
        1,
        exitCode().label(),
        hunt.seed().toString(),
        totals.runs(),
        totals.invalidRuns(),
        totals.unknownRuns(),
        totals.operations(),
        totals.elapsedMillis(),
        totals.simulatedMillis(),
        hunt.record().exercised(),
        hunt.record().evidence(),
        hunt.record().acceptedRuns(),
        coverage(),
        callSites(),
        crashPoints(),
        omissions.notChecked(),
        omissions.notInjected(),
        loggedErrors(),
        findings,
        assessment.summaries());
  }

  /** Returns a clause on how the runs ended, or on why the hunt does not pass. */
  String outcome() {
    List<String> skipped = hunt.record().describeSkipped();
    return describeRuns()
        + (skipped.isEmpty()
            ? ""
            : "; skipped " + ScreenText.joinWithAnd(skipped) + " for lack of time");
  }

  private String describeRuns() {
    String runs = NumberText.count(totals().runs(), "run");
    if (exitCode() == ExitCode.VALID) {
      return "no %sviolation found in %s"
          .formatted(hunt.record().acceptedRuns().isEmpty() ? "" : "new ", runs);
    }
    return exitCode() == ExitCode.INVALID
        ? runs
            + " in "
            + Times.duration(Duration.ofMillis(totals().elapsedMillis()).toNanos())
            + hunt.record().incompleteness().map(each -> "; " + each.description()).orElse("")
        : whyUnknown();
  }

  String whyUnknown() {
    return findings.stream()
        .map(Finding::summary)
        .findFirst()
        .or(() -> evidenceGap)
        .orElse("a run was inconclusive");
  }

  /**
   * Returns the report of the hunt in {@code directory}, which the command {@code resume}
   * continues.
   */
  SeriesReport report(Path directory, String resume) {
    List<Map.Entry<String, String>> notes = new ArrayList<>();
    findings.stream()
        .filter(each -> each.verdict().equals(ExitCode.UNKNOWN.label()))
        .forEach(each ->
            notes.add(
                Map.entry(
                    "unknown",
                    NumberText.count(each.runs(), "run")
                        + ": "
                        + each.summary()
                        + (each.directory() == null ? "" : "; see " + each.directory()))));
    if (!hunt.record().loggedErrors().isEmpty()) {
      notes.add(
          Map.entry(
              "warning",
              "the nodes logged "
                  + NumberText.count(hunt.record().loggedErrors().size(), "programming error")
                  + "; see the report"));
    }
    List<Property> properties = hunt.record().evidence().properties();
    List<String> unexercised = new ArrayList<>();
    CrashPoints points = crashPoints();
    if (points != null) {
      notes.add(
          Map.entry(
              "tried",
              NumberText.count(points.tried())
                  + " of "
                  + NumberText.count(points.seen(), "crash point")));
      if (!points.notTried().isEmpty()) {
        unexercised.add(
            NumberText.count(points.notTried().size(), "crash point")
                + ", listed in "
                + UNTRIED_FILE);
      }
    }
    notes.add(
        Map.entry("not shown", findings.isEmpty() ? PropertyText.describeRare(properties) : ""));
    notes.add(Map.entry("unchecked", PropertyText.describeUnchecked(properties)));
    notes.add(Map.entry("continue", resume));
    notes.removeIf(note -> note.getValue().isEmpty());
    omissions
        .notChecked()
        .forEach(each -> unexercised.add("Not checked: " + each.subject() + "; " + each.remedy()));
    omissions
        .notInjected()
        .forEach(each -> unexercised.add("Not injected: " + each.subject() + "; " + each.remedy()));
    coverage().notReached().forEach(point -> unexercised.add("Not reached: " + point));
    return new SeriesReport(
        "hunt",
        exitCode().label(),
        outcome(),
        assessment,
        notes,
        properties,
        unexercised,
        directory.resolve(HuntPages.HTML));
  }

  private List<LoggedError> loggedErrors() {
    return hunt.record().loggedErrors().stream()
        .map(error ->
            error.storedIn(
                Optional.ofNullable(error.storedDirectory())
                    .map(Path::of)
                    .filter(Files::exists)
                    .map(ShellCommand::portablePath)
                    .orElse(null)))
        .toList();
  }

  /** Returns a paragraph for each programming error that nodes logged. */
  String describeLoggedErrors(ScreenStyle style) {
    StringBuilder text = new StringBuilder();
    for (LoggedError error : loggedErrors()) {
      ResultScreen screen = new ResultScreen(style, "WARNING", error.summary());
      screen.text(
          "seen in",
          "%s of %s, first in %s"
              .formatted(
                  NumberText.count(error.runs()),
                  NumberText.count(totals().runs(), "run"),
                  error.number() == 0 ? "a regression run" : "run " + error.number()));
      String directory = error.storedDirectory();
      text.append('\n')
          .append(screen.endWith("directory", directory == null ? "missing" : directory));
    }
    return text.toString();
  }

  private @Nullable CallSites callSites() {
    SiteCoverage sites = hunt.record().callSites();
    List<String> notHit = sites.notHit();
    return sites.reachedCount() == 0
        ? null
        : new CallSites(sites.reachedCount(), sites.reachedCount() - notHit.size(), notHit);
  }

  private @Nullable CrashPoints crashPoints() {
    SiteCoverage sites = hunt.record().callSites();
    List<String> untried = sites.untriedCrashPoints();
    int seen = sites.crashPointCount();
    return seen == 0 ? null : new CrashPoints(seen, seen - untried.size(), untried);
  }

  private Coverage coverage() {
    Map<String, Long> runs = hunt.record().coveragePoints();
    Set<String> all = new LinkedHashSet<>(coveragePoints);
    all.addAll(runs.keySet()); // A program's own assertions are known only once it has run.
    List<String> missed = all.stream().filter(point -> runs.getOrDefault(point, 0L) == 0).toList();
    return new Coverage(all.size() - missed.size(), all.size(), missed);
  }

  /** Returns the statistics, one topic per line. After a violation, the details are left out. */
  List<String> statistics() {
    HuntRecord record = hunt.record();
    HuntRecord.Totals totals = totals();
    boolean isDetailed = totals.invalidRuns() == 0;
    List<String> lines = new ArrayList<>();
    Coverage coverage = coverage();
    if (coverage.total() > 0) {
      List<String> missed = isDetailed ? coverage.notReached() : List.of();
      lines.add(
          "coverage: %s of %s points reached%s"
              .formatted(
                  coverage.reached(), coverage.total(), missed.isEmpty() ? "" : ". Not reached:"));
      missed.forEach(point -> lines.add("  " + point));
    }
    CallSites sites = callSites();
    if (sites != null) {
      lines.add("call sites: %s seen, %s hit by a failpoint".formatted(sites.seen(), sites.hit()));
    }
    CrashPoints points = crashPoints();
    if (points != null) {
      lines.add(
          "crash points: %s of %s tried%s"
              .formatted(
                  NumberText.count(points.tried()),
                  NumberText.count(points.seen()),
                  points.notTried().isEmpty() ? "" : "; the others are in " + UNTRIED_FILE));
    }
    record
        .closestApproaches()
        .forEach((assertion, closest) ->
            lines.add("closest approach to '" + assertion + "': " + closest));
    lines.add(progressLine(record));
    if (isDetailed && record.evidence().inconclusive() > 0) {
      lines.add(
          NumberText.count(record.evidence().inconclusive(), "run")
              + " did not count; in the first, "
              + record.evidence().reason());
    }
    lines.add(
        "simulated: %s operations in %s (%sx real time)"
            .formatted(
                NumberText.count(totals.operations()),
                Times.duration(Duration.ofMillis(totals.simulatedMillis()).toNanos()),
                NumberText.rounded(
                    (double) totals.simulatedMillis() / Math.max(1, totals.elapsedMillis()))));
    ExercisedCounts exercised = record.exercised();
    if (!exercised.workloads().isEmpty()) {
      lines.add("workloads (runs): " + formatCounts(exercised.workloads()));
      lines.add("faults (runs): " + formatCounts(exercised.faults()));
    }
    if (!exercised.runsBySequence().isEmpty()) {
      lines.add("fault sequences (runs): " + formatCounts(exercised.runsBySequence()));
    }
    // Other kinds have too many variants for the screen, and they differ less.
    Map<String, Long> faultVariants =
        Maps.filterKeys(exercised.faultVariants(), name -> name.matches("(disk|until):.*"));
    if (!faultVariants.isEmpty()) {
      lines.add("fault variants (runs; all are in hunt.json): " + formatCounts(faultVariants));
    }
    if (!exercised.variants().isEmpty()) {
      lines.add("system variants (runs):");
      bySetting(exercised.variants()).forEach((name, runs) -> lines.add("  " + name + ": " + runs));
    }
    if (!record.acceptedRuns().isEmpty()) {
      lines.add("accepted findings (runs): " + formatCounts(record.acceptedRuns()));
    }
    if (!exercised.simulatorFaults().isEmpty()) {
      lines.add("optional simulator faults (runs): " + formatCounts(exercised.simulatorFaults()));
    }
    if (isDetailed) {
      record.metrics().summary().ifPresent(costs -> lines.add("on average: " + costs));
    }
    HuntMetrics earlier = record.baselineMetrics();
    if (earlier != null) {
      record
          .metrics()
          .regressionsSince(earlier)
          .forEach(more -> lines.add("performance regression: " + more));
    }
    return lines;
  }

  /** Groups counts of {@code name=value} by name, as in {@code 10 (4), 50 (7)}. */
  private static Map<String, String> bySetting(Map<String, Long> variants) {
    Map<String, String> settings = new TreeMap<>();
    variants.forEach((variant, runs) -> {
      String[] parts = variant.split("=", 2);
      String value = parts[parts.length - 1] + " (" + NumberText.count(runs) + ")";
      settings.merge(parts[0], ScreenText.nonBreaking(value), (some, more) -> some + ", " + more);
    });
    return settings;
  }

  private static String formatCounts(Map<String, Long> runCountsByName) {
    return runCountsByName.isEmpty()
        ? "none"
        : runCountsByName.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .map(entry ->
                ScreenText.nonBreaking(entry.getKey() + " " + NumberText.count(entry.getValue())))
            .collect(Collectors.joining(", "));
  }

  /**
   * Returns the line that reports the finding of run {@code number}, where 0 denotes a regression
   * run.
   */
  static String findingLine(long number, String summary) {
    return (number == 0 ? "regression run: " : "run " + number + ": ") + summary;
  }

  /** Returns the line that counts the runs so far and their verdicts. */
  public static String progressLine(HuntRecord record) {
    HuntRecord.Totals totals = record.totals();
    return "%s in %s: %s failed%s, %s inconclusive"
        .formatted(
            NumberText.count(totals.runs(), "run"),
            Times.duration(Duration.ofMillis(totals.elapsedMillis()).toNanos()),
            NumberText.count(totals.invalidRuns()),
            record.acceptedRuns().isEmpty() ? "" : " besides accepted findings",
            NumberText.count(totals.unknownRuns()));
  }
}
