package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.docker.Engine;
import dev.faultline.harness.doctor.ControlRun;
import dev.faultline.harness.doctor.Diagnosis;
import dev.faultline.harness.doctor.Omissions;
import dev.faultline.harness.hunt.ScenarioGenerator;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.process.ProcessTree;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.InstalledProgram;
import dev.faultline.harness.system.model.SystemInfo;
import dev.faultline.results.ExitCode;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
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

  private static final int MIN_JAVA = 21;

  /**
   * The Java version required to simulate unmodified servers. Earlier releases of Java 25 can
   * corrupt memory.
   */
  private static final Runtime.Version RECOMMENDED_JAVA = Runtime.Version.parse("25.0.3");

  private static final long MIN_FREE_BYTES = 1L << 30;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Results directory to check for write access and free space, and to store the controls in. Default: results/runs.")
  Path out = Path.of("results", "runs");

  record RequirementStatus(Level level, String description, String remedy) {}

  enum Level {
    OK,
    OPTIONAL,
    MISSING
  }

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
    lines.forEach(line -> out().println(RunOutput.wrapListLine(line)));
  }

  private ExitCode runControl(ControlRun control, GivenOptions given)
      throws IOException, EnvironmentException {
    try (RunSetup setup = RunSetup.of(Scenario.resolve(control.applyTo(given)), out, List.of())) {
      printLine("control", control.expectation() + " …");
      Run run = new Run(setup.request(), RunListener.SILENT);
      try (GracefulExit unused = new GracefulExit(run::interrupt)) {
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
    List<RequirementStatus> findings = new ArrayList<>();
    findings.add(checkJava(Runtime.version()));
    findings.add(checkSignals());
    findings.add(checkWritable("results", out));
    findings.add(checkWritable("cleanup records", RunLedger.directory()));
    findings.add(checkFreeSpace());
    Systems systems = Systems.ofClassPath();
    for (SystemInfo info : systems.all()) {
      systems
          .named(info.name())
          .ability(InstalledProgram.class)
          .ifPresent(installed -> {
            findings.add(
                checkProgram(
                    installed.program(), "needed for --system " + info.name() + " without Docker"));
            installed
                .clientTools()
                .forEach(tool ->
                    findings.add(checkProgram(tool, "useful for querying a node manually")));
          });
    }
    findings.add(checkContainerEngine());
    findings.add(checkDiskFaults());
    findings.add(checkLinuxSimulator());
    findings.add(checkSimulatedImages());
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

  static RequirementStatus checkJava(Runtime.Version version) {
    if (version.feature() < MIN_JAVA) {
      return new RequirementStatus(
          Level.MISSING,
          "Java " + version + " is older than " + MIN_JAVA,
          NodePrograms.JAVA_REMEDY);
    }
    if (version.feature() != RECOMMENDED_JAVA.feature()) {
      return new RequirementStatus(
          Level.OPTIONAL,
          "Java "
              + version
              + " works, but simulating unmodified servers such as ZooKeeper requires Java 25",
          NodePrograms.JAVA_REMEDY);
    }
    return version.compareToIgnoreOptional(RECOMMENDED_JAVA) < 0
        ? new RequirementStatus(
            Level.MISSING,
            "Java " + version + " can corrupt memory (JDK-8377811); this is fixed in 25.0.3",
            NodePrograms.JAVA_REMEDY)
        : new RequirementStatus(Level.OK, "Java " + version, "");
  }

  private static RequirementStatus checkSignals() {
    try {
      ProcessTree.selfTest();
      return new RequirementStatus(
          Level.OK, "child processes can be paused, resumed and killed", "");
    } catch (IOException | RuntimeException e) {
      return new RequirementStatus(
          Level.MISSING,
          "child processes cannot be paused and resumed: " + e.getMessage(),
          "run on Linux or macOS, outside of sandboxes that filter kill(2)");
    }
  }

  private static RequirementStatus checkWritable(String purpose, Path directory) {
    try {
      Files.createDirectories(directory);
      Path probe = Files.createTempFile(directory, "doctor", ".tmp");
      Files.delete(probe);
      return new RequirementStatus(Level.OK, directory + " is writable (" + purpose + ")", "");
    } catch (IOException e) {
      return new RequirementStatus(
          Level.MISSING,
          directory + " is not writable (" + purpose + "): " + e.getMessage(),
          "make it writable, or choose another directory: --out for results, FAULTLINE_STATE for cleanup records");
    }
  }

  private RequirementStatus checkFreeSpace() {
    File directory = out.toAbsolutePath().toFile();
    long free = directory.getUsableSpace();
    String description =
        String.format(Locale.ROOT, "%,d MB of disk space free for results", free >> 20);
    return free >= MIN_FREE_BYTES
        ? new RequirementStatus(Level.OK, description, "")
        : new RequirementStatus(
            Level.MISSING,
            description,
            "free at least 1 GB, or choose another directory with --out");
  }

  private static RequirementStatus checkContainerEngine() {
    try {
      Engine engine = Engine.connect();
      return new RequirementStatus(
          Level.OK,
          "container engine found at " + engine.host() + ", version " + engine.version(),
          "");
    } catch (EnvironmentException e) {
      return new RequirementStatus(Level.OPTIONAL, e.what() + " (--cluster docker)", e.remedy());
    }
  }

  private static RequirementStatus checkDiskFaults() {
    return DiskFaultSupport.missingPrerequisite(ClusterKind.PROCESS)
        .map(missing ->
            new RequirementStatus(
                Level.OPTIONAL,
                "disk faults are not available (--faults disk)",
                "they require " + missing))
        .orElseGet(
            () -> new RequirementStatus(Level.OK, "disk faults are available (--faults disk)", ""));
  }

  private static RequirementStatus checkLinuxSimulator() {
    try {
      NodePrograms.require().checkHost();
      return new RequirementStatus(
          Level.OK, "Linux programs such as etcd can be simulated (--cluster simulated)", "");
    } catch (EnvironmentException e) {
      return new RequirementStatus(
          Level.OPTIONAL,
          "Linux programs such as etcd cannot be simulated: " + e.what(),
          e.remedy());
    }
  }

  private static RequirementStatus checkSimulatedImages() {
    try {
      NodePrograms.require().checkContainers();
      return new RequirementStatus(
          Level.OK, "images and Compose files can be simulated (--cluster simulated)", "");
    } catch (EnvironmentException e) {
      return new RequirementStatus(
          Level.OPTIONAL, "images and Compose files cannot be simulated: " + e.what(), e.remedy());
    }
  }

  private static RequirementStatus checkProgram(Program program, String purpose) {
    return program
        .onPath()
        .map(found -> new RequirementStatus(Level.OK, program.name() + " found at " + found, ""))
        .orElseGet(() ->
            new RequirementStatus(
                Level.OPTIONAL,
                program.name() + " is not on PATH (" + purpose + ")",
                program.remedy()));
  }
}
