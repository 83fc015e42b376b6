package dev.faultline.harness.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.faultline.checkers.Times;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.confirm.FailureRates;
import dev.faultline.harness.confirm.FixCheck;
import dev.faultline.harness.confirm.NewBuild;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.series.HuntOptions;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.explain.Tally;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "confirm",
    description = {
      "Test whether a change fixes a finding.",
      "Runs the failing scenario with many seeds and nearby timings on the old and the new build, and compares how often they fail. Replaying the original seed is not enough, because any change to a program can turn it into a different run."
    },
    footer = {
      "Examples:",
      "  faultline confirm latest --program ./server-fixed",
      "  faultline confirm latest --old-program ./server-before"
    },
    exitCodeList = {
      "0:The finding is fixed.",
      "1:The new build still fails, or has another violation.",
      "2:The evidence is too weak.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "254:Invalid option or input."
    })
final class ConfirmCommand extends FaultlineCommand {

  private static final long PROGRESS_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  @Parameters(paramLabel = "RUN", description = "Directory of an INVALID run, or 'latest'.")
  Path run = Path.of(RunDirectory.LATEST);

  @Option(
      names = "--program",
      paramLabel = "FILE",
      description = "Executable or jar of the new build.")
  @Nullable String program;

  @Option(
      names = "--image",
      paramLabel = "NAME",
      description = "Image of the new build. A simulated run also accepts an archive (*.tar).")
  @Nullable String image;

  @Option(
      names = "--system",
      paramLabel = "NAME",
      description = "System file or version of the new build, such as zookeeper:3.9.4.")
  @Nullable String system;

  @Option(
      names = "--plugin",
      paramLabel = "JARS",
      description = "Comma-separated plugin jars of the new build.")
  @Nullable String plugin;

  @Option(
      names = "--arguments",
      paramLabel = "ARGS",
      description = "Arguments of the new build, which replace those of the run.")
  @Nullable String arguments;

  @Option(
      names = "--deviation",
      paramLabel = "NAME",
      description = "Injected bug of the new build; '' for none.")
  @Nullable String deviation;

  @Option(
      names = "--old-program",
      paramLabel = "FILE",
      description = "Executable or jar of the old build, if the run has not kept it.")
  @Nullable String oldProgram;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description = "When to stop, even if the evidence is still weak. Default: 10m.")
  String timeLimit = "10m";

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Maximum number of runs of each build. Default: 1000.")
  int runs = 1000;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Directory in which a failing run of the new build is stored, and 'latest' is looked up. Default: results/runs.")
  Path out = HuntOptions.DEFAULT_OUT;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  boolean json;

  private final long startNanos = System.nanoTime();
  private long lastProgressNanos = startNanos;
  private int finishedRuns;

  /**
   * The JSON output.
   *
   * @param oldBuild null if the old build was not available
   * @param failure the directory of a failing run of the new build; null if there is none
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Document(
      int version,
      String verdict,
      String reason,
      String kind,
      @Nullable Tally oldBuild,
      Tally newBuild,
      List<String> inconclusiveReasons,
      @Nullable String failure) {}

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if (runs < 1) {
      throw usageError("--runs must be at least 1");
    }
    Duration limit = parseOption("--time-limit", timeLimit, HumanDuration::parse);
    RunOutput output = new RunOutput(err());
    FixCheck check =
        new FixCheck(
            run.toString().equals(RunDirectory.LATEST) ? out.resolve(run) : run,
            new NewBuild(program, image, system, plugin, arguments, deviation),
            oldProgram,
            out,
            output::note);
    output.printLine("confirming a fix for: " + check.original().summary().reason());
    CompletableFuture<Boolean> stopSignal = new CompletableFuture<>();
    stopSignal.completeOnTimeout(true, limit.toNanos(), TimeUnit.NANOSECONDS);
    Workers workers = Workers.perCore(output::note);
    try (GracefulExit _ = new GracefulExit(() -> stopSignal.complete(true));
        workers) {
      FixCheck.Result result =
          check.execute(runs, workers, stopSignal, soFar -> showProgress(soFar, output));
      FailureRates rates = result.rates();
      Optional<RunDirectory> failure = result.failure().map(run -> run.report().directory());
      print(
          json
              ? renderJson(rates, result.kind(), failure)
              : renderScreen(rates, failure, check.original().directory(), output));
      return rates.exitCode().status();
    }
  }

  private void showProgress(FailureRates rates, RunOutput output) {
    finishedRuns++;
    if (System.nanoTime() - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
      lastProgressNanos = System.nanoTime();
      output.printLine("  " + rates.describe());
    }
  }

  private static String renderJson(
      FailureRates rates, FindingKind kind, Optional<RunDirectory> failingRun) {
    return JsonFiles.toJson(
        new Document(
            1,
            rates.exitCode().label(),
            rates.conclusion(),
            kind.toString(),
            rates.oldBuild().orElse(null),
            rates.newBuild(),
            rates.inconclusiveReasons(),
            failingRun.map(directory -> ShellCommand.portablePath(directory.path())).orElse(null)));
  }

  private static void listViolations(Tally buildTally, ResultScreen screen) {
    buildTally
        .violations()
        .forEach(
            (kind, count) -> screen.text("", count + " × " + FindingKinds.parse(kind).title()));
  }

  private String renderScreen(
      FailureRates rates,
      Optional<RunDirectory> failingRun,
      RunDirectory originalRun,
      RunOutput output) {
    ResultScreen screen =
        new ResultScreen(output.style(), rates.exitCode().label(), rates.conclusion());
    screen.text("old build", rates.oldBuild().map(Tally::describe).orElse("not available"));
    rates.oldBuild().ifPresent(old -> listViolations(old, screen));
    screen.text("new build", rates.newBuild().describe());
    listViolations(rates.newBuild(), screen);
    rates.describeInconclusiveRuns().forEach(line -> screen.text("", line));
    if (rates.missingRuns() > 0) {
      long nanos =
          (System.nanoTime() - startNanos) / Math.max(1, finishedRuns) * rates.missingRuns();
      screen.text(
          "needs",
          "about %s more, or %s; the next command continues here"
              .formatted(NumberText.count(rates.missingRuns(), "run"), Times.duration(nanos)));
    } else if (rates.exitCode() == ExitCode.VALID) {
      screen.text("next", "hunt the new build, in case other scenarios still fail");
    }
    return screen.endWith(
        failingRun.isPresent() ? "report" : "original",
        ShellCommand.portablePath(failingRun.orElse(originalRun).reportHtml()));
  }
}
