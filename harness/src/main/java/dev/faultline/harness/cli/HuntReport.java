package dev.faultline.harness.cli;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.hunt.CodeFile;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.OtherRun;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunListener;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.SimulatedCluster;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The last screen of a hunt: what it found, each with the shortest run that shows it.
 *
 * @param limits options that a hunt which was interrupted goes on with
 * @param isInHurry whether there is no time to make a run once more that was not kept
 */
record HuntReport(
    FaultlineCommand command,
    HuntFile hunt,
    GivenOptions given,
    Path runs,
    List<String> limits,
    boolean isInHurry) {

  /**
   * Shows the shortest run of each kind. One that was not kept is made once more, which keeps it.
   *
   * @param regressions where to note those that broke a promise, unless a known bug was hunted
   */
  ExitCode show(RegressionFile regressions) throws IOException {
    PrintWriter to = command.out();
    HuntRecord record = hunt.record();
    boolean known = given.text(ClusterSettings.DEVIATION).isPresent();
    listOthers();
    for (HuntFinding finding : record.findings()) {
      show(finding);
      if (finding.broken() && finding.number() > 0 && !known) {
        note(finding, regressions);
      }
    }
    to.println();
    Scenario common = Scenario.resolve(given);
    List<String> moments =
        Preparation.ask(
            common,
            system ->
                system instanceof SimulatedSystem simulated
                    ? SimulatedCluster.momentsOf(simulated)
                    : List.of());
    HuntScreen.close(record, moments, to);
    if (record.totals().broken() == 0) { // Else there is more to look at.
      new CodeFile(runs).summary().ifPresent(to::println);
    }
    if (record.totals().broken() == 0
        && !known
        && Preparation.ask(common, RaftSystem.class::isInstance)) {
      DetectionRates rates = DetectionRates.measured();
      to.printf(
          "hunts as long as this find %d of %d known bugs of the server%n",
          rates.expected(record.totals().runs()), rates.byBug().size());
    }
    List<String> resume = new ArrayList<>(List.of("hunt", "--resume"));
    if (!runs.equals(HuntCommand.STANDARD_RUNS)) {
      resume.addAll(List.of("--out", ShellCommand.portable(runs)));
    }
    resume.addAll(limits);
    if (hasNoRun()) {
      to.println("no run has ended in this time; give the hunt more, such as --time-limit 10m");
    }
    to.println("it goes on with " + ShellCommand.of(resume));
    HuntRecord.Totals totals = record.totals();
    return totals.broken() > 0
        ? ExitCode.INVALID
        : ExitCode.of(totals.undecided() > 0 || hasNoRun() ? Verdict.unknown("") : Verdict.valid());
  }

  /** Tells whether the time was over before any run had ended. A part may have none to make. */
  private boolean hasNoRun() {
    return hunt.record().totals().runs() == 0 && hunt.part().whole();
  }

  /** Returns the commands that repeat a run; number 0 is one of an earlier hunt, and whole. */
  static List<String> again(
      HuntFile hunt, long number, SequencedMap<ScenarioKey<?>, String> options) {
    return number == 0
        ? ScenarioOptions.again(Map.of(), null, options)
        : ScenarioOptions.again(hunt.options(), hunt.scenario().orElse(null), options);
  }

  private void show(HuntFinding finding) throws IOException {
    List<String> again = again(hunt, finding.number(), finding.options());
    Optional<RunDirectory> kept =
        Optional.ofNullable(finding.kept())
            .map(directory -> new RunDirectory(Path.of(directory)))
            .filter(directory -> Files.exists(directory.path()));
    Optional<FinishedRun> judged =
        kept.isPresent() ? FinishedRun.read(kept.get()) : Optional.empty();
    if (judged.isPresent()) {
      kept.get().makeLatest();
      command.out().println();
      command.print(judged.get().screen(new RunOutput(command.err()).style()));
    } else if (isInHurry || kept.isPresent()) {
      tell(finding, again);
      kept.ifPresent(directory ->
          command.out().println("  run      " + ShellCommand.portable(directory.path())));
    } else {
      GivenOptions options = GivenOptions.ofOptions(finding.options());
      makeAgain(finding, again, finding.number() == 0 ? options : given.overlaidWith(options));
    }
    if (finding.runs() > 1) {
      String more = "  and " + NumberText.count(finding.runs() - 1, "more run") + " like this";
      command.out().println(finding.others().isEmpty() ? more : more + "; see " + others());
    }
  }

  private Path others() {
    return runs.resolve("other-runs.txt");
  }

  /** Writes the commands of the runs that are not shown, each with what it found. */
  private void listOthers() throws IOException {
    List<String> lines = new ArrayList<>();
    for (HuntFinding finding : hunt.record().findings()) {
      if (!finding.others().isEmpty()) {
        lines.add(
            "# %s; %d of %d runs"
                .formatted(finding.kind(), finding.others().size(), finding.runs()));
      }
      for (OtherRun run : finding.others()) {
        lines.add("# " + HuntScreen.found(run.number(), run.summary().replace('\n', ' ')));
        lines.addAll(again(hunt, run.number(), run.options()));
      }
    }
    if (lines.isEmpty()) {
      Files.deleteIfExists(others()); // Of an earlier hunt.
    } else {
      Files.write(others(), lines);
    }
  }

  /** Tells of a run by what the hunt remembers of it. */
  private void tell(HuntFinding finding, List<String> again) {
    command.out().println((finding.broken() ? "\nINVALID  " : "\nUNKNOWN  ") + finding.summary());
    again.forEach(line -> command.out().println("  again    " + line));
  }

  private void makeAgain(HuntFinding finding, List<String> again, GivenOptions options)
      throws IOException {
    Scenario scenario = Scenario.resolve(options);
    try (Preparation preparation = Preparation.of(scenario, runs, again)) {
      RunReport report = new Run(preparation.request(), RunListener.SILENT).execute();
      command.out().println();
      command.print(report.screen(new RunOutput(command.err()).style()));
    } catch (
        EnvironmentException unused) { // It did not come up in the hunt either, and left nothing.
      tell(finding, again);
    }
  }

  /** What needs another file could not be repeated wherever the regressions are taken. */
  private void note(HuntFinding finding, RegressionFile regressions) throws IOException {
    if (hunt.scenario().isEmpty()
        && !ScenarioOptions.again(hunt.options(), null, finding.options()).isEmpty()) {
      SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(hunt.options());
      options.keySet().removeAll(finding.options().keySet());
      options.putAll(finding.options());
      regressions.add(options, finding.summary());
      command.out().println("  noted in " + regressions.path());
    }
  }
}
