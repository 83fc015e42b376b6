package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.doctor.ControlRun;
import dev.faultline.harness.doctor.Diagnosis;
import dev.faultline.harness.doctor.MachineCheck;
import dev.faultline.harness.doctor.MachineCheck.Level;
import dev.faultline.harness.doctor.MachineCheck.RequirementStatus;
import dev.faultline.harness.doctor.Omissions;
import dev.faultline.harness.hunt.ScenarioGenerator;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.results.ExitCode;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code faultline doctor}: checks this machine for Faultline's requirements and explains how to
 * meet those that are missing. Given a system, it runs the {@linkplain ControlRun controls} of its
 * set-up instead.
 */
@Command(
    name = "doctor",
    description = {
      "Check this machine, or the set-up of a system.",
      "Reports each requirement as ok, optional (only some features need it) or missing, with instructions for fixing it.",
      "With --system, it runs two short controls instead: without faults the system must be VALID, and with all data wiped in mid-run it must be INVALID. If either fails, it names the likely mistake. Otherwise it lists what is not checked or not injected, and how to enable it."
    },
    footer = {
      "Examples:",
      "  faultline doctor",
      "  faultline doctor --system my-service.yaml",
      "",
      "The controls accept the options of 'run', except those for faults and --duration."
    },
    exitCodeList = {
      "0:Everything that is required is present, or both controls passed.",
      "4:A requirement is missing, or a control failed.",
      "130:Interrupted.",
      "254:Invalid option or input."
    })
final class DoctorCommand extends FaultlineCommand {

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Results directory to check for write access and free space, and to store the controls in. Default: results/runs.")
  Path out = Path.of("results", "runs");

  @Override
  public Integer call() throws IOException, EnvironmentException {
    Map<ScenarioKey<?>, String> given = ScenarioOptions.commandLine(spec);
    return given.isEmpty() ? checkMachine() : runControls(GivenOptions.ofOptions(given));
  }

  /** Executes the control runs until one fails, and returns the exit status. */
  private int runControls(GivenOptions given) throws IOException, EnvironmentException {
    Scenario scenario = Scenario.resolve(given);
    boolean isExisting = scenario.cluster().kind() == ClusterKind.EXISTING;
    for (ControlRun control : ControlRun.values()) {
      if (control == ControlRun.DATA_LOSS && isExisting) {
        printLine("skipped", "Faultline never erases the data of an existing cluster.");
        printOmissions(scenario, given);
        return ExitCode.VALID.status();
      }
      ExitCode code = runControl(control, given);
      if (code != ExitCode.VALID) {
        return code.status();
      }
    }
    printOmissions(scenario, given);
    out().println("Both controls passed.");
    return ExitCode.VALID.status();
  }

  private void printOmissions(Scenario scenario, GivenOptions given) {
    List<String> onlyInHunts =
        scenario.system().file().isEmpty() || scenario.cluster().kind() == ClusterKind.EXISTING
            ? List.of()
            : ScenarioGenerator.addedFaultKinds(given);
    List<String> injected = new ArrayList<>(onlyInHunts);
    scenario.faults().kinds().forEach(fault -> injected.add(fault.kind().label()));
    List<String> lines = new ArrayList<>(Omissions.of(scenario, injected, onlyInHunts).lines());
    if (!onlyInHunts.isEmpty()) {
      lines.add("injected only by hunts:");
      lines.add("  " + String.join(", ", onlyInHunts) + ": for a single run, add to --faults");
    }
    lines.forEach(line -> out().println(ScreenText.wrapListLine(line, RunOutput.columns())));
  }

  private ExitCode runControl(ControlRun control, GivenOptions given)
      throws IOException, EnvironmentException {
    try (RunSetup setup = RunSetup.of(Scenario.resolve(control.applyTo(given)), out, List.of())) {
      printLine("control", control.expectation() + " …");
      Run run = new Run(setup.request(), RunListener.SILENT);
      try (GracefulExit _ = new GracefulExit(run::interrupt)) {
        RunReport report = run.execute();
        if (report.exitCode() == ExitCode.INTERRUPTED) {
          return ExitCode.INTERRUPTED;
        }
        Diagnosis diagnosis =
            Diagnosis.of(control, report.verdict(), report.history(), report.results());
        printLine(
            diagnosis.passed() ? "ok" : "failed",
            report.exitCode().label()
                + ": "
                + Objects.requireNonNullElse(
                    report.summary().reason(), report.results().getFirst().summary()));
        diagnosis
            .advice()
            .forEach(advice -> printLine(diagnosis.passed() ? "note" : "advice", advice));
        if (!diagnosis.passed()) {
          out().println("report    " + ShellCommand.portablePath(report.directory().reportHtml()));
        }
        return diagnosis.passed() ? ExitCode.VALID : ExitCode.NOT_READY;
      }
    }
  }

  private void printLine(String label, String text) {
    ScreenText.wrap(String.format("%-10s", label), text, RunOutput.columns())
        .forEach(out()::println);
    out().flush();
  }

  /** Prints the status of each requirement, and returns the exit status. */
  private int checkMachine() {
    List<RequirementStatus> findings = MachineCheck.all(out);
    int width = RunOutput.columns();
    for (RequirementStatus finding : findings) {
      printLine(finding.level().name().toLowerCase(Locale.ROOT), finding.description());
      if (finding.level() != Level.OK) {
        ScreenText.wrap(" ".repeat(12), finding.remedy(), width).forEach(out()::println);
      }
    }
    boolean ready = findings.stream().noneMatch(finding -> finding.level() == Level.MISSING);
    out()
        .println(
            ready
                ? "Ready. Try: " + ShellCommand.of(List.of("run"))
                : "Not ready: fix the items marked 'missing'.");
    return ready ? ExitCode.VALID.status() : ExitCode.NOT_READY.status();
  }
}
