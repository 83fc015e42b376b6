package dev.faultline.harness.series;

import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.crash.DiskModel;
import dev.faultline.harness.doctor.Omissions;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.Incompleteness;
import dev.faultline.harness.hunt.MethodCoverageFile;
import dev.faultline.harness.hunt.OtherRun;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.hunt.ScenarioGenerator;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.setup.SystemNames;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.system.model.DetectionRates;
import dev.faultline.harness.system.model.MeasuredDetection;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.SeriesReport;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SecretMask;
import dev.faultline.results.text.ShellCommand;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ends a hunt: stores the shortest run of each kind of finding, and writes the reports.
 *
 * @param commonOptions the options of all runs; null if shards are merged without their system
 * @param runsDirectory the directory in which the hunt and its runs are stored
 * @param resumeArguments the options to add to the command that continues the hunt
 * @param skipsReruns whether there is no time to repeat a run that was not stored
 */
record HuntReport(
    HuntDisplay display,
    HuntFile hunt,
    @Nullable GivenOptions commonOptions,
    Path runsDirectory,
    List<String> resumeArguments,
    boolean skipsReruns) {

  static final String OTHER_RUNS_FILE = "other-runs.txt";

  private static final String UNTRIED_HEADER =
      "# Crash points that the hunt has not tried yet. 'faultline hunt --resume' continues with them.\n";

  /**
   * Writes the reports. A run that was not stored is repeated, which stores it.
   *
   * @param regressions where to add the runs with violations, unless the bug was injected
   */
  HuntOutcome write(Optional<RegressionFile> regressions, HuntNight night, Path acceptedFile)
      throws IOException {
    StringBuilder details = new StringBuilder();
    boolean isInjected =
        Stream.of(ClusterSettings.DEVIATION, SimulatorFaultOptions.BREAK_SYNC)
            .anyMatch(key ->
                commonOptions == null
                    ? hunt.options().containsKey(key)
                    : commonOptions.text(key).isPresent());
    writeOtherRuns();
    writeUntriedCrashPoints();
    List<HuntSummary.Finding> findings = new ArrayList<>();
    // Violations come last, and the first one found very last, so that it becomes 'latest'.
    // The summary lists them in reverse, and so ends with those that only POSIX permits.
    List<HuntFinding> inOrder = new ArrayList<>(hunt.record().findings()).reversed();
    for (HuntFinding finding :
        inOrder.stream()
            .sorted(
                Comparator.comparing(HuntFinding::isViolation)
                    .thenComparing(each -> !each.needsPosix()))
            .toList()) {
      findings.addFirst(describe(finding, details));
      Optional.ofNullable(findings.getFirst().directory())
          .ifPresent(run -> night.locate(finding.options(), Path.of(run)));
      if (finding.isViolation() && finding.number() > 0 && !isInjected && regressions.isPresent()) {
        addRegression(finding, regressions.get(), details);
      }
    }
    Scenario common = commonOptions == null ? null : Scenario.resolve(commonOptions);
    List<String> points =
        common != null && RunSetup.isSimulatedInProcess(common)
            ? RunSetup.querySimulator(common, Simulator::coveragePoints)
            : List.of();
    Optional<String> gap =
        hunt.record()
            .incompleteness()
            .map(Incompleteness::description)
            .or(() ->
                commonOptions == null
                    ? hunt.record().evidenceGap()
                    : hunt.record().evidenceGap(commonOptions));
    Omissions omissions =
        commonOptions == null
            ? Omissions.NONE
            : Omissions.of(
                RunSetup.withFinalNodes(
                    Scenario.resolve(
                        commonOptions.withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED))),
                hunt.record().exercised().faults().keySet(),
                ScenarioGenerator.addedFaultKinds(commonOptions));
    Assessment assessment = night.end();
    findings.replaceAll(each -> each.withIds(assessment.idsOf(each.kind())));
    HuntSummary summary = new HuntSummary(hunt, points, findings, gap, omissions, assessment);
    List<String> lines = new ArrayList<>(summary.statistics());
    if (hunt.record().totals().invalidRuns() == 0) {
      lines.addAll(new MethodCoverageFile(runsDirectory).summary());
      lines.addAll(omissions.lines());
      Optional<DetectionRates> measured =
          isInjected || common == null
              ? Optional.empty()
              : RunSetup.querySystem(
                  common,
                  system ->
                      system
                          .ability(MeasuredDetection.class)
                          .filter(_ -> !system.hasNamedRoles())
                          .map(MeasuredDetection::detectionRates));
      if (measured.isPresent()) {
        DetectionRates rates = measured.get();
        lines.add(
            "this many runs typically found %s of the server's %s injectable bugs (tuned, with an earlier version)"
                .formatted(
                    rates.expectedBugsFound(hunt.record().totals().runs()), rates.byBug().size()));
      }
    }
    details.append(summary.describeLoggedErrors(display.style())).append('\n');
    lines.forEach(
        line -> details.append(ScreenText.wrapListLine(line, display.columns())).append('\n'));
    SeriesReport report = summary.report(runsDirectory, resumeCommand());
    HuntPages.write(report, hunt.record(), details.toString());
    return new HuntOutcome(
        summary, details.toString(), report.screen(display.style(), acceptedFile));
  }

  private String resumeCommand() {
    List<String> resume = new ArrayList<>(List.of("hunt", "--resume"));
    if (!runsDirectory.equals(HuntOptions.DEFAULT_OUT)) {
      resume.addAll(List.of("--out", ShellCommand.portablePath(runsDirectory)));
    }
    resume.addAll(resumeArguments);
    return ShellCommand.of(resume);
  }

  /**
   * Returns the commands that reproduce a run. Number 0 denotes a regression run from an earlier
   * hunt, whose options are complete without those of this hunt.
   */
  static List<String> reproduceCommands(
      HuntFile hunt, long runNumber, SequencedMap<ScenarioKey<?>, String> options) {
    return runNumber == 0
        ? new ScenarioSource(Map.of(), null).reproduceCommands(options)
        : hunt.source().reproduceCommands(options);
  }

  /**
   * Describes a finding in {@code details}, repeating its run to store it if needed, and returns
   * its summary entry.
   */
  private HuntSummary.Finding describe(HuntFinding finding, StringBuilder details)
      throws IOException {
    List<String> reproduceCommands = reproduceCommands(hunt, finding.number(), finding.options());
    Optional<RunDirectory> stored =
        Optional.ofNullable(finding.storedDirectory())
            .map(directory -> new RunDirectory(Path.of(directory)))
            .filter(directory -> Files.exists(directory.path()));
    if (stored.isEmpty() && !skipsReruns) {
      stored = rerunAndStore(finding, reproduceCommands);
    }
    Optional<FinishedRun> checked =
        stored.isPresent() ? FinishedRun.read(stored.get()) : Optional.empty();
    String verdict = (finding.isViolation() ? ExitCode.INVALID : ExitCode.UNKNOWN).label();
    Optional<String> directory = stored.map(run -> ShellCommand.portablePath(run.path()));
    if (checked.isPresent()) {
      stored.get().makeLatest();
      details.append("\n" + checked.get().screen(display.style()));
    } else {
      details.append("\n" + verdict + "  " + finding.summary() + "\n");
      reproduceCommands.forEach(line -> addLabelled(details, "reproduce", line));
      directory.ifPresent(path -> addLabelled(details, "directory", path));
    }
    // The run's own headline may be about an accepted or already reported violation.
    boolean isHeadline =
        checked.stream()
            .flatMap(run -> FindingKinds.allIn(run.results()).stream().limit(1))
            .allMatch(first -> first.toString().equals(finding.kind()));
    if (!isHeadline) {
      addLabelled(details, "listed as", finding.summary());
    }
    DiskLosses losses =
        checked
            .map(run -> DiskLosses.beforeViolation(run.history(), run.results()))
            .orElse(new DiskLosses(List.of()));
    List<String> elsewhere = new ArrayList<>(finding.fileSystems());
    losses.fileSystems().forEach(type -> elsewhere.remove(type.label()));
    if (!elsewhere.isEmpty() && !finding.needsPosix()) {
      addLabelled(details, "also on", ScreenText.joinWithAnd(elsewhere) + ", in other runs");
    }
    if (finding.runs() > 1) {
      String more = NumberText.count(finding.runs() - 1, "more run");
      addLabelled(
          details,
          "similar",
          finding.otherRuns().isEmpty() ? more : more + "; see " + otherRunsFile());
    }

    return new HuntSummary.Finding(
        verdict,
        finding.kind(),
        List.copyOf(finding.ids().keySet()),
        checked.filter(_ -> isHeadline).map(FinishedRun::headline).orElse(finding.summary()),
        finding.runs(),
        reproduceCommands,
        directory.orElse(null),
        stored
            .map(RunDirectory::reportHtml)
            .filter(Files::exists)
            .map(ShellCommand::portablePath)
            .orElse(null),
        HuntSummary.Disk.of(losses, finding.needsPosix() ? List.of() : finding.fileSystems()));
  }

  private void writeUntriedCrashPoints() throws IOException {
    OutputFile file =
        OutputFile.of(runsDirectory.resolve(HuntSummary.UNTRIED_FILE), OutputKind.CRASH_POINTS);
    List<String> untried = hunt.record().callSites().untriedCrashPoints();
    if (untried.isEmpty()) {
      file.delete();
    } else {
      file.write(UNTRIED_HEADER + String.join("\n", untried) + "\n");
    }
  }

  private static void addLabelled(StringBuilder details, String label, String text) {
    details.append(ResultScreen.label(label) + text + "\n");
  }

  private Path otherRunsFile() {
    return runsDirectory.resolve(OTHER_RUNS_FILE);
  }

  /** Writes the commands of the runs that are not shown, each with what it found. */
  private void writeOtherRuns() throws IOException {
    List<String> lines = new ArrayList<>();
    for (HuntFinding finding : hunt.record().findings()) {
      if (!finding.otherRuns().isEmpty()) {
        lines.add(
            "# %s; %d of %d runs"
                .formatted(finding.kind(), finding.otherRuns().size(), finding.runs()));
      }
      for (OtherRun run : finding.otherRuns()) {
        lines.add("# " + HuntSummary.findingLine(run.number(), run.summary().replace('\n', ' ')));
        lines.addAll(reproduceCommands(hunt, run.number(), run.options()));
      }
    }
    OutputFile file = OutputFile.of(otherRunsFile(), OutputKind.OTHER_RUNS);
    if (lines.isEmpty()) {
      file.delete(); // Left over from an earlier hunt.
    } else {
      file.write(SecretMask.OUTPUT.mask(String.join("\n", lines) + "\n"));
    }
  }

  /**
   * Repeats the shortest run of {@code finding} to store it. Returns empty if its cluster does not
   * start.
   */
  private Optional<RunDirectory> rerunAndStore(HuntFinding finding, List<String> reproduceCommands)
      throws IOException {
    if (commonOptions == null) {
      return Optional.empty();
    }
    GivenOptions runOptions = GivenOptions.ofOptions(finding.options());
    Scenario scenario =
        Scenario.resolve(
            finding.number() == 0 ? runOptions : commonOptions.overlaidWith(runOptions));
    try (RunSetup setup = RunSetup.of(scenario, runsDirectory, reproduceCommands)) {
      return Optional.of(new Run(setup.request(), RunListener.SILENT).execute().directory());
    } catch (EnvironmentException _) {
      return Optional.empty(); // It did not start during the hunt either.
    }
  }

  /** Adds the run to the regression file, unless reproducing it requires another file. */
  private void addRegression(HuntFinding finding, RegressionFile regressions, StringBuilder details)
      throws IOException {
    if (hunt.scenario().isEmpty()
        && !hunt.source().reproduceCommands(finding.options()).isEmpty()) {
      SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(hunt.options());
      options.keySet().removeAll(finding.options().keySet());
      options.putAll(finding.options());
      options.putIfAbsent(SimulatorFaultOptions.DISK_MODEL, DiskModel.ALL.label());

      Scenario scenario = Scenario.resolve(GivenOptions.ofOptions(options));
      if (scenario.workload().equals(RulesWorkload.NAME)) {
        options.put(LoadSettings.UNIQUE_FROM, Integer.toString(scenario.load().firstUnique()));
      }
      regressions.add(options, buildId(finding, options), systemNote() + finding.summary());
      addLabelled(details, "added to", regressions.path().toString());
    }
  }

  /**
   * Names the system of a user's file, so that its entries still apply after the file has moved.
   */
  private String systemNote() {
    return Optional.ofNullable(commonOptions)
        .map(Scenario::resolve)
        .filter(scenario -> scenario.system() instanceof SystemChoice.UserFile)
        .map(scenario -> RegressionFile.systemNote(SystemNames.of(scenario)))
        .orElse("");
  }

  /** Returns the identifier of the programs that had the finding; empty if it is unknown. */
  private String buildId(HuntFinding finding, Map<ScenarioKey<?>, String> options)
      throws IOException {
    if (finding.storedDirectory() != null) {
      return ProgramChecksums.read(new RunDirectory(Path.of(finding.storedDirectory()))).id();
    }
    if (commonOptions == null) {
      return "";
    }
    try (RunSetup setup = RunSetup.of(Scenario.resolve(GivenOptions.ofOptions(options)))) {
      return ProgramChecksums.of(setup.request()).id();
    }
  }
}
