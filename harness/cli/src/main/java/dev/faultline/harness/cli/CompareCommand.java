package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.cli.RunCommand.RunOptions;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.compare.AnswerStep;
import dev.faultline.harness.compare.ComparedSystem;
import dev.faultline.harness.compare.ComparisonDirectory;
import dev.faultline.harness.compare.ComparisonPlan;
import dev.faultline.harness.compare.ComparisonRunner;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.results.compare.ComparedRun;
import dev.faultline.results.compare.ComparisonReport;
import dev.faultline.results.compare.SlowdownLimits;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.workloads.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "compare",
    description = {
      "Compare systems or versions under the same seeds and faults.",
      "Runs each system in turn with identical fault plans, and reports their verdicts, latency, throughput and recovery times in one table. If all have etcd's API, it first sends them the same requests, and reports where their answers differ."
    },
    footer = {
      "Examples:",
      "  faultline compare --systems raft,etcd --cluster docker",
      "  faultline compare --systems etcd,my.yaml --runs 0 --fail-if-different",
      "  faultline compare --systems zookeeper:3.9.3,zookeeper:3.9.4",
      "  faultline compare --systems old=etcd@v1/etcd,new=etcd --fail-if-slower 1.5",
      "",
      "Each entry of --systems is [NAME=]SYSTEM[:DEVIATION][@PROGRAM][ ARGUMENTS]:",
      "  raft,etcd                                  two systems",
      "  zookeeper:3.9.3,zookeeper:3.9.4            two versions",
      "  old=etcd@3.5/etcd,new=etcd@3.6/etcd        two executables, or two images",
      "  old=raft@faultline-0.1/lib,new=raft        two builds of the bundled server",
      "  old=my.yaml@1/server,new=my.yaml@2/server  two builds of your system",
      "  'raft,slow-disk=raft --fsync-delay 100'    different server arguments",
      "  raft,raft:apply-twice                      with an injected bug",
      "The scenario options apply to all systems."
    },
    exitCodeList = {
      "0:Every run was VALID, and no limit was exceeded.",
      "1:A run was INVALID.",
      "2:A run was UNKNOWN, or the runs vary too much to tell whether a system exceeded --fail-if-slower, or the answers could not all be compared.",
      "3:Every run was VALID, but a system exceeded --fail-if-slower, or --fail-if-different found a difference.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "130:Interrupted.",
      "254:Invalid option or input."
    })
final class CompareCommand extends FaultlineCommand {

  private static final int MAX_SYSTEMS = 4;
  private static final int MAX_RUNS = 1_000;
  private static final String AUTO = "auto";
  private static final int DEFAULT_ROUNDS = 3;

  /**
   * Default number of runs for simulated unmodified servers, whose bugs rarely show in a few runs.
   */
  private static final int DEFAULT_SIMULATED_ROUNDS = 12;

  @Option(
      names = "--systems",
      split = ",",
      paramLabel = "SYSTEMS",
      description =
          "Two to four comma-separated systems, in the syntax that --help-all describes. The first is the baseline. Default: raft,etcd.")
  List<String> systems = List.of("raft", "etcd");

  @Option(
      names = "--runs",
      paramLabel = "N",
      description =
          "Number of runs per system, or auto: 3 to 24, until --fail-if-slower is decided. 0 compares only the answers. Default: 3; 12 for simulated unmodified servers.")
  @Nullable String runs;

  @Option(
      names = "--fail-if-slower",
      paramLabel = "FACTOR",
      description =
          "Exit with 3 if a system's median latency or throughput is more than FACTOR times worse than the baseline's. Write 1.5, or per operation: write=1.5,read=3.")
  @Nullable String failIfSlower;

  @Option(names = "--strict", hidden = true, description = "Ignored.")
  boolean strict;

  @Option(
      names = "--fail-if-different",
      description = "Exit with 3 if the answers differ in a way that accepted.yaml does not list.")
  boolean failIfDifferent;

  @Option(
      names = "--requests",
      paramLabel = "N",
      description =
          "Compare the answers to at least N requests, without a time limit. 0 skips that step. Default: up to 4000, within 20 seconds.")
  @Nullable Integer requests;

  @Mixin RunOptions options = new RunOptions();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory in which comparisons are stored. Default: results/compare.")
  Path out = Path.of("results", "compare");

  @Option(names = "--json", description = "Print compare.json instead of the table.")
  boolean json;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    validateOptions();
    RunOutput screen = new RunOutput(err(), options.progress);
    GivenOptions given = new ScenarioSource(ScenarioOptions.commandLine(spec), options.file).load();
    if (parseRunsPerSystem() == 0) {
      given = GivenOptions.NONE.withValue(FaultSettings.FAULTS, List.of()).overlaidWith(given);
    }
    SlowdownLimits limits = parseSlowdownLimits(given);
    ComparisonPlan plan =
        ComparisonPlan.of(systems.stream().map(ComparedSystem::parse).toList(), given);
    if (plan.needsPatchedJvm()) {
      return PatchedJvmCommand.run(
          spec, plan.scenarios()); // One JVM for all runs, so classes are loaded and compiled once.
    }
    plan.checkOptions(given).forEach(screen::note);
    int rounds =
        runs == null && plan.variesScenarios() ? DEFAULT_SIMULATED_ROUNDS : parseRunsPerSystem();
    Optional<AnswerStep> answerStep = planAnswerStep(plan);
    ComparisonDirectory directory = ComparisonDirectory.create(out, plan.name());
    ComparisonRunner runner =
        new ComparisonRunner(
            plan, rounds, AUTO.equals(runs), limits, directory, new Progress(screen));
    screen.progress("comparing " + String.join(", ", plan.systemNames()) + "; seed " + plan.seed());
    try (GracefulExit _ = new GracefulExit(runner::interrupt)) {
      if (answerStep.isPresent()) {
        screen.progress("comparing the answers to the same requests");
        runner.compareAnswers(answerStep.get());
      }
      Optional<SystemComparison> comparison = runner.execute();
      if (comparison.isPresent()) {
        print(
            json
                ? Files.readString(directory.json()).strip() + "\n"
                : new ComparisonReport(comparison.get()).screen(screen.style(), directory.path()));
      }
    }
    return runner.exitCode().status();
  }

  /**
   * Returns empty if the answers are not to be compared, and refuses the options that depend on
   * them.
   */
  private Optional<AnswerStep> planAnswerStep(ComparisonPlan plan) throws IOException {
    boolean isSkipped = requests != null && requests == 0;
    Optional<String> obstacle =
        isSkipped ? Optional.of("--requests is 0") : AnswerStep.unsupportedReason(plan);
    if (obstacle.isEmpty()) {
      return Optional.of(
          new AnswerStep(
              plan,
              requests == null ? OptionalInt.empty() : OptionalInt.of(requests),
              AcceptedFindings.read(Path.of(AcceptedFindings.FILE_NAME)).reasonsByFindingId(),
              failIfDifferent));
    }
    if (failIfDifferent || parseRunsPerSystem() == 0 || (requests != null && !isSkipped)) {
      throw new UserError(
          failIfDifferent
              ? "--fail-if-different"
              : parseRunsPerSystem() == 0 ? "--runs 0" : "--requests",
          "the answers cannot be compared, because " + obstacle.get());
    }
    return Optional.empty();
  }

  private SlowdownLimits parseSlowdownLimits(GivenOptions given) {
    if (failIfSlower == null) {
      return SlowdownLimits.NONE;
    }
    if (Scenario.resolve(given).cluster().kind() == ClusterKind.SIMULATED) {
      throw new UserError(
          "--fail-if-slower",
          "the simulator does not model CPU or write time, so a slower version would pass; use another --cluster");
    }
    List<String> functions = RunSetup.queryWorkload(Scenario.resolve(given), Workload::functions);
    return parseOption(
        "--fail-if-slower", failIfSlower, text -> SlowdownLimits.parse(text, functions));
  }

  private void validateOptions() {
    if (systems.size() < 2 || systems.size() > MAX_SYSTEMS) {
      throw usageError("--systems requires two to four systems, such as raft,etcd");
    }
    int rounds = parseRunsPerSystem();
    if (AUTO.equals(runs) && failIfSlower == null) {
      throw usageError("--runs auto requires --fail-if-slower, which determines when to stop");
    }
    if (requests != null && requests < 0) {
      throw usageError("--requests must not be negative");
    }
    if (failIfSlower != null && rounds < 2) {
      throw usageError(
          "--fail-if-slower needs --runs 2 or more, because one run cannot distinguish a slowdown from noise");
    }
  }

  private int parseRunsPerSystem() {
    if (runs == null || runs.equals(AUTO)) {
      return DEFAULT_ROUNDS;
    }
    int rounds = runs.matches("\\d{1,4}") ? Integer.parseInt(runs) : -1;
    if (rounds < 0 || rounds > MAX_RUNS) {
      throw usageError("--runs must be a number between 0 and " + MAX_RUNS + ", or auto");
    }
    return rounds;
  }

  /** Displays the progress of the runs. */
  private record Progress(RunOutput screen) implements ComparisonRunner.Listener {

    @Override
    public RunListener warmUpStarted() {
      screen.progress("warming up  10 s without faults, not compared");
      return RunListener.SILENT;
    }

    @Override
    public RunListener runStarted(int round, int rounds, String system, Scenario scenario) {
      screen.progress(
          "run " + round + " of " + rounds + "  " + system + "  seed " + scenario.seed());
      return screen.listener();
    }

    @Override
    public void runEnded(ComparedRun run) {
      screen.progress(
          switch (run) {
            case ComparedRun.Checked checked ->
                "    " + checked.summary().verdict() + "  " + checked.directory();
            case ComparedRun.NotStarted notStarted -> "    not started: " + notStarted.reason();
          });
    }
  }
}
