package dev.faultline.harness.run;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.results.CyclePictures;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FaultAvailability;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.JunitXml;
import dev.faultline.results.LeaderTimeline;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import dev.faultline.results.RunResults.ErrorRow;
import dev.faultline.results.RunSummary;
import dev.faultline.results.VersionTimeline;
import dev.faultline.results.page.RunPage;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ShellCommand;
import dev.faultline.workloads.etcd.ErrorTable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of a checked run, which can be displayed and stored in all supported formats.
 *
 * <p>Everything is derived from the history and the checkers' results, so a run whose harness was
 * killed can be reported like any other.
 */
public record RunReport(
    RunFacts about,
    RunDirectory directory,
    History history,
    List<CheckResult> results,
    Verdict verdict,
    ExitCode exitCode) {

  public RunReport {
    results = List.copyOf(results);
  }

  /** Returns a summary of the run that can be used without reading its history. */
  public RunSummary summary() {
    FaultWindows nemesis = FaultWindows.of(history);
    int leaders = LeaderTimeline.of(nemesis).terms().size();
    return new RunSummary(
        RunSummary.VERSION,
        about.scenario().name(),
        about.scenario().seed().toString(),
        about.faultline(),
        about.started(),
        about.took().toNanos(),
        about.system(),
        about.systemVersion().orElse(null),
        about.scenario().cluster().kind().word(),
        about.links().orElse(null),
        about.scenario().cluster().options().deviation().orElse(null),
        about.scenario().cluster().nodeNames(),
        about.scenario().workload(),
        Stream.concat(about.faults().stream().map(FaultKind::word), othersIn(nemesis))
            .distinct()
            .toList(),
        verdict.word(),
        reason(),
        exitCode.status(),
        OutcomeCounts.of(history),
        history.keyCount() - 1,
        leaders == 0 ? null : leaders - 1,
        recoveryNanos(nemesis),
        about.health(),
        about.again().isEmpty() ? List.of(again()) : about.again(),
        ShellCommand.of(List.of("analyze", ShellCommand.portable(directory.path()))),
        FaultAvailability.of(Availability.of(history, nemesis)),
        NemesisEvents.clockIn(history).orElse(null),
        about.data().orElse(null));
  }

  /** Returns the kinds of the faults that an external chaos tool injected. */
  private Stream<String> othersIn(FaultWindows nemesis) {
    return nemesis.windows().stream()
        .filter(fault ->
            !Members.text(history.value(fault.startEvent()), FaultWindows.TOLD_BY).isEmpty())
        .map(FaultWindow::fault);
  }

  /**
   * Returns a command that reproduces the run from its stored scenario and plan, which are complete
   * regardless of where they came from.
   */
  private String again() {
    List<String> words =
        new ArrayList<>(List.of("run", "-f", ShellCommand.portable(directory.scenarioYaml())));
    if (about.scenario().faults().plan().isPresent()) {
      words.add("--plan");
      words.add(ShellCommand.portable(directory.planJson()));
    }
    return ShellCommand.of(words);
  }

  private static @Nullable Long recoveryNanos(FaultWindows nemesis) {
    return nemesis
        .phase(Phase.HEAL)
        .flatMap(
            heal -> nemesis.phase(Phase.RECOVERED).map(end -> end.timeNanos() - heal.timeNanos()))
        .orElse(null);
  }

  private @Nullable String reason() {
    return switch (verdict) {
      case Verdict.Valid() -> null;
      case Verdict.Unknown(String reason) -> reason;
      case Verdict.Invalid() ->
          results.stream()
              .filter(result -> result.verdict() instanceof Verdict.Invalid)
              .map(CheckResult::summary)
              .findFirst()
              .orElse("the run failed");
    };
  }

  /**
   * Returns a copy of this report whose verdict is combined with {@code more}, a verdict that the
   * history alone does not yield.
   */
  RunReport and(Verdict more) {
    ExitCode worst = ExitCode.worst(List.of(exitCode, ExitCode.of(more)));
    return new RunReport(about, directory, history, results, verdict.and(more), worst);
  }

  /** Returns a copy of this report with an added warning, which does not affect the verdict. */
  public RunReport with(String source, String remark) {
    List<CheckResult> all = new ArrayList<>(results);
    all.add(
        Math.min(1, all.size()), // The workload's checker must stay first.
        new CheckResult(
            source,
            Verdict.valid(),
            remark,
            List.of(new Finding(Finding.Severity.WARNING, remark, null, List.of(), List.of())),
            new Json.Obj(Map.of()),
            0,
            0));
    return new RunReport(about, directory, history, all, verdict, exitCode);
  }

  public FinishedRun finished() {
    return new FinishedRun(summary(), history, results, directory.path());
  }

  public String screen(ScreenStyle style) {
    return finished().screen(style);
  }

  public void store() throws IOException {
    FinishedRun run = finished();
    run.summary().write(directory.runJson());
    RunResults.of(results, about.errorTable())
        .with(VersionTimeline.of(FaultWindows.of(history)))
        .write(directory.resultsJson());
    Files.writeString(directory.junitXml(), JunitXml.render(run));
    Files.writeString(directory.summaryMarkdown(), run.markdown());
    RunPage.write(directory.reportHtml(), run);
    CyclePictures.replace(directory.cycles(), results);
  }

  /** Returns the rules by which the etcd client distinguishes definite from indefinite errors. */
  static List<ErrorRow> etcdErrors() {
    return ErrorTable.etcd().rows().stream()
        .map(rule ->
            new ErrorRow(
                rule.status(),
                rule.text(),
                rule.unsentOnly(),
                rule.code(),
                rule.definite(),
                rule.why()))
        .toList();
  }
}
