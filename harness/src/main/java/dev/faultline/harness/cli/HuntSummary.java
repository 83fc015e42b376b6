package dev.faultline.harness.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.collect.Maps;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.harness.compat.HuntMembers;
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
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.nio.file.Files;
import java.nio.file.Path;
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
record HuntSummary(
    HuntFile hunt,
    List<String> coveragePoints,
    List<Finding> findings,
    Optional<String> evidenceGap,
    Omissions omissions) {

  /** More would push the verdict off a small terminal. All are shown in full above it. */
  private static final int MAX_FURTHER_FINDINGS = 3;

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
      @JsonProperty(HuntMembers.REPRODUCE_COMMANDS) List<String> reproduceCommands,
      @Nullable String directory,
      @Nullable String report,
      @Nullable Disk disk) {}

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
   */
  record Document(
      int version,
      String verdict,
      String seed,
      long runs,
      long invalidRuns,
      long unknownRuns,
      long operations,
      @JsonProperty(HuntMembers.ELAPSED_MILLIS) long elapsedMillis,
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
      List<Finding> findings) {}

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
            totals().invalidRuns() > 0 ? ExitCode.INVALID : ExitCode.VALID,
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
        findings);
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

  private void addLoggedErrorCount(ResultScreen screen) {
    int count = hunt.record().loggedErrors().size();
    if (count > 0) {
      screen.text(
          "warning",
          "the nodes logged " + NumberText.count(count, "programming error") + ", shown above");
    }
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
    lines.add(HuntScreen.progressLine(totals));
    if (isDetailed && record.evidence().inconclusive() > 0) {
      lines.add(
          NumberText.count(record.evidence().inconclusive(), "run")
              + " did not count: a fault had no effect, or too little succeeded");
    }
    lines.add(
        "simulated: %s operations in %s (%sx real time)"
            .formatted(
                NumberText.count(totals.operations()),
                HuntScreen.formatDuration(totals.simulatedMillis()),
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
      record.broadAcceptances().forEach(warning -> lines.add("warning: " + warning));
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
   * Returns the last lines of the output: the verdict with the most important finding, and its
   * report.
   *
   * @param resume the command that continues the hunt
   */
  String verdict(ScreenStyle style, String resume) {
    if (findings.isEmpty()) {
      String headline =
          exitCode() == ExitCode.VALID
              ? "no %sviolation found in %s"
                  .formatted(
                      hunt.record().acceptedRuns().isEmpty() ? "" : "new ",
                      NumberText.count(totals().runs(), "run"))
              : evidenceGap.orElse("a run was inconclusive");
      ResultScreen screen = new ResultScreen(style, exitCode().label(), headline);
      addLoggedErrorCount(screen);
      screen.text("not shown", PropertyText.describeRare(hunt.record().evidence().properties()));
      return screen.endWith("continue", resume);
    }
    Finding first = findings.getFirst();
    ResultScreen screen = new ResultScreen(style, first.verdict(), first.summary());
    Disk disk = first.disk();
    if (disk != null && disk.onlyPosix()) {
      screen.text("disk", "Only POSIX permits this; ext4, XFS and btrfs would have kept the data.");
    }
    int availableWidth = style.width() - ResultScreen.label("").length() - 1;
    for (Finding other : findings.stream().skip(1).limit(MAX_FURTHER_FINDINGS).toList()) {
      String line = other.verdict() + " " + other.summary().replace('\n', ' ');
      String shown = ScreenText.truncate(line, availableWidth);
      screen.verbatim("also", shown.equals(line) ? line : shown + "…");
    }
    int more = findings.size() - 1 - MAX_FURTHER_FINDINGS;
    screen.text("also", more > 0 ? NumberText.count(more, "more finding") + ", shown above" : "");
    addLoggedErrorCount(screen);
    String report = first.report();
    if (report == null) {
      return screen.endWith("continue", resume);
    }
    screen.verbatim("continue", resume);
    return screen.endWith("report", report);
  }
}
