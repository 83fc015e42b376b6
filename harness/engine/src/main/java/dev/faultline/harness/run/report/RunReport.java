package dev.faultline.harness.run.report;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.harness.system.model.ErrorRules;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.results.CycleDiagrams;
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
    RunMetadata metadata,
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
    FaultWindows faultWindows = FaultWindows.of(history);
    int leaders = LeaderTimeline.of(faultWindows).terms().size();
    return new RunSummary(
        RunSummary.VERSION,
        metadata.scenario().name(),
        metadata.scenario().seed().toString(),
        metadata.faultlineVersion(),
        metadata.started(),
        metadata.elapsed().toNanos(),
        new RunSummary.Deployment(
            metadata.system(),
            metadata.systemVersion().orElse(null),
            metadata.scenario().cluster().kind().label(),
            metadata.linkBackend().orElse(null),
            metadata.scenario().cluster().options().deviation().orElse(null),
            metadata.scenario().cluster().nodeNames()),
        metadata.scenario().workload(),
        Stream.concat(
                metadata.faults().stream().map(FaultKind::label), externalFaultKinds(faultWindows))
            .distinct()
            .toList(),
        verdict.word(),
        verdictReason(),
        exitCode.status(),
        new RunSummary.Measurements(
            OutcomeCounts.of(history),
            history.keyCount() - 1,
            leaders == 0 ? null : leaders - 1,
            recoveryNanos(faultWindows)),
        metadata.health(),
        metadata.reproduceCommands().isEmpty()
            ? List.of(reproduceCommand())
            : metadata.reproduceCommands(),
        ShellCommand.of(List.of("analyze", ShellCommand.portablePath(directory.path()))),
        FaultAvailability.of(Availability.of(history, faultWindows)),
        NemesisEvents.clockIn(history).orElse(null),
        metadata.data().orElse(null),
        RunProperties.of(results).all());
  }

  /** Returns the kinds of the faults that an external chaos tool injected. */
  private Stream<String> externalFaultKinds(FaultWindows faultWindows) {
    return faultWindows.windows().stream()
        .filter(fault ->
            !Members.text(history.value(fault.startEvent()), FaultWindows.REPORTED_BY).isEmpty())
        .map(FaultWindow::fault);
  }

  /**
   * Returns a command that reproduces the run from its stored scenario and plan, which are complete
   * regardless of where they came from.
   */
  private String reproduceCommand() {
    return ShellCommand.of(
        List.of("run", "-f", ShellCommand.portablePath(directory.scenarioYaml())));
  }

  private static @Nullable Long recoveryNanos(FaultWindows faultWindows) {
    return faultWindows
        .phase(Phase.HEAL)
        .flatMap(heal ->
            faultWindows.phase(Phase.RECOVERED).map(end -> end.timeNanos() - heal.timeNanos()))
        .orElse(null);
  }

  private @Nullable String verdictReason() {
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
   * Returns a copy of this report whose verdict is combined with {@code additional}, a verdict that
   * the history alone does not yield.
   */
  public RunReport withVerdict(Verdict additional) {
    ExitCode worst = ExitCode.worst(List.of(exitCode, ExitCode.of(additional)));
    return new RunReport(metadata, directory, history, results, verdict.and(additional), worst);
  }

  /** Returns a copy of this report with an added warning, which does not affect the verdict. */
  public RunReport withWarning(String source, String warning) {
    List<CheckResult> all = new ArrayList<>(results);
    all.add(
        Math.min(1, all.size()), // The workload's checker must stay first.
        Property.attach(
            new CheckResult(
                source,
                Verdict.valid(),
                warning,
                List.of(new Finding(Finding.Severity.WARNING, warning, null, List.of(), List.of())),
                new Json.Obj(Map.of()),
                0,
                0),
            List.of()));
    return new RunReport(metadata, directory, history, all, verdict, exitCode);
  }

  /** Returns whether a series may replace this run; see {@link RunProperties#isReplaceable}. */
  public boolean isReplaceable() {
    return exitCode == ExitCode.UNKNOWN && RunProperties.of(results).isReplaceable();
  }

  public FinishedRun toFinishedRun() {
    return new FinishedRun(summary(), history, results, directory.path());
  }

  public String screen(ScreenStyle style) {
    return toFinishedRun().screen(style);
  }

  public void store() throws IOException {
    FinishedRun run = toFinishedRun();
    run.summary().write(directory.runJson());
    RunResults.of(results, metadata.errorTable())
        .with(VersionTimeline.of(FaultWindows.of(history)))
        .write(directory.resultsJson());
    Files.writeString(directory.junitXml(), JunitXml.render(run));
    Files.writeString(directory.summaryMarkdown(), run.markdown());
    RunPage.write(directory.reportHtml(), run);
    CycleDiagrams.replace(directory.cycles(), results);
  }

  /**
   * Returns the rules by which the system's clients distinguish definite from indefinite errors;
   * empty if they are unknown.
   */
  public static List<ErrorRow> errorTable(SystemDescription system) {
    return system.ability(ErrorRules.class).stream()
        .flatMap(rules -> rules.errorRules().stream())
        .map(rule ->
            new ErrorRow(
                rule.status(),
                rule.text(),
                rule.unsentOnly(),
                rule.code(),
                rule.definite(),
                rule.reason()))
        .toList();
  }

  /**
   * Returns whether the clients were a program. Its library may talk to any node, so the history
   * does not show which one answered.
   */
  public boolean hasClientProgram() {
    return Files.exists(ClientLauncher.logIn(directory.logs()));
  }
}
