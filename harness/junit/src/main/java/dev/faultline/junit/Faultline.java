package dev.faultline.junit;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.IgnoredOptions;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.series.HuntDirectory;
import dev.faultline.harness.series.HuntOptions;
import dev.faultline.harness.series.HuntSession;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.campaign.Shard;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs chaos tests from any framework, or from a program.
 *
 * <pre>{@code
 * Faultline.run(scenario -> scenario.system("raft").faults("partition")).assertValid();
 * }</pre>
 */
public final class Faultline {

  /** The system property that overrides the directory in which runs are stored. */
  private static final String RUNS_PROPERTY = "faultline.runs";

  private Faultline() {}

  /**
   * Starts a cluster, runs clients while injecting faults, and checks the recorded history. Blocks
   * until the run has finished and the cluster is stopped. Interrupting the calling thread ends the
   * run early with an orderly shutdown. Unless the scenario sets a seed, a run that its plan or the
   * machine made inconclusive is replaced by one with another seed, up to three times.
   *
   * @param scenario configures the run
   * @return the report, whatever the verdict; call {@link Report#assertValid} to require VALID
   * @throws IllegalArgumentException if the scenario is invalid; the message gives the reason
   * @throws NotReadyException if the cluster cannot be started on this machine
   */
  public static Report run(Consumer<ScenarioBuilder> scenario) {
    ScenarioBuilder builder = configure(scenario);
    return run(builder, builder.explicitOptions().text(Scenario.SEED).isEmpty(), seed -> List.of());
  }

  /**
   * Starts a cluster for the caller's own clients, and waits until it is ready. The caller injects
   * and heals faults, and must close the cluster. The scenario's workload and fault settings are
   * ignored.
   *
   * @param scenario configures the cluster, which must use processes or containers because clients
   *     cannot connect to a simulated node
   * @throws IllegalArgumentException if the cluster configuration is invalid; the message gives the
   *     reason
   * @throws NotReadyException if the cluster cannot be started on this machine
   */
  public static Cluster start(Consumer<ScenarioBuilder> scenario) {
    return Cluster.start(configure(scenario), List.of());
  }

  /**
   * Searches for a violation with many randomized, simulated runs, as {@code faultline hunt
   * --until-found} does. Blocks until a run finds one or all have finished. Interrupting the
   * calling thread ends the hunt early.
   *
   * @param runs the number of runs; up to ten are added if they tested too little
   * @param scenario sets the options that all runs share; the hunt varies the others. The system
   *     property {@code faultline.seed} overrides its seed.
   * @return the result, whatever the verdict; call {@link HuntResult#assertValid} to require VALID
   * @throws IllegalArgumentException if the scenario is invalid; the message gives the reason
   * @throws NotReadyException if the system cannot be simulated on this machine
   */
  public static HuntResult hunt(int runs, Consumer<ScenarioBuilder> scenario) {
    if (runs < 1) {
      throw new IllegalArgumentException("runs must be at least 1, not " + runs);
    }
    return hunt(runs, Optional.empty(), configure(scenario));
  }

  /**
   * Like {@link #hunt(int, Consumer)}, but makes as many runs as fit into {@code timeLimit} of real
   * time.
   */
  public static HuntResult hunt(Duration timeLimit, Consumer<ScenarioBuilder> scenario) {
    if (!timeLimit.isPositive()) {
      throw new IllegalArgumentException("timeLimit must be positive, not " + timeLimit);
    }
    return hunt(Long.MAX_VALUE, Optional.of(timeLimit), configure(scenario));
  }

  private static HuntResult hunt(long runs, Optional<Duration> timeLimit, ScenarioBuilder builder) {
    String seed =
        Optional.ofNullable(System.getProperty(ChaosTestExtension.SEED_PROPERTY))
            .filter(text -> !text.isBlank())
            .or(() -> builder.explicitOptions().text(Scenario.SEED))
            .map(Seed::parse)
            .orElseGet(Seed::fresh)
            .toString();
    try {
      Path directory = createHuntDirectory();
      HuntOptions options =
          new HuntOptions(
              directory,
              runs,
              timeLimit,
              /* untilFound= */ true,
              Optional.empty(),
              Optional.empty(),
              Optional.of(directory.resolve(HuntOptions.DEFAULT_REGRESSIONS)),
              Optional.empty());
      List<String> notes = new CopyOnWriteArrayList<>();
      HuntSession hunt =
          new HuntSession(
              new HuntDirectory(directory)
                  .newHunt(builder.seed(seed).source(), List.of(), Shard.UNSHARDED),
              options,
              notes::add);
      return new HuntResult(await(hunt::execute, hunt::interrupt), notes, seed, directory);
    } catch (IOException | UserError e) {
      throw unchecked(e);
    }
  }

  /** Creates a directory that no other hunt uses, even if tests run in parallel. */
  private static Path createHuntDirectory() throws IOException {
    Path parent = Files.createDirectories(runs());
    for (int number = 1; ; number++) {
      try {
        return Files.createDirectory(parent.resolve("hunt-" + number));
      } catch (FileAlreadyExistsException _) {
        // Try the next number.
      }
    }
  }

  private static ScenarioBuilder configure(Consumer<ScenarioBuilder> scenario) {
    ScenarioBuilder builder = new ScenarioBuilder();
    scenario.accept(builder);
    return builder;
  }

  /**
   * Executes a run.
   *
   * @param retriesInconclusive whether an inconclusive run is replaced by one with another seed
   * @param reproduceCommands returns the commands that reproduce a seed, best first; none if only
   *     the stored run can reproduce it
   */
  static Report run(
      ScenarioBuilder builder,
      boolean retriesInconclusive,
      Function<Seed, List<String>> reproduceCommands) {
    List<String> replaced = new ArrayList<>();
    SeriesEvidence evidence = SeriesEvidence.NONE;
    while (true) {
      Scenario scenario = builder.build();
      RunReport report =
          executeOnce(
              builder.explicitOptions(), scenario, reproduceCommands.apply(scenario.seed()));
      Optional<Seed> next =
          RunSeries.replacementSeed(scenario.seed(), report.isReplaceable(), replaced.size());
      evidence = evidence.merge(SeriesEvidence.of(report.history(), report.results()));
      if (!retriesInconclusive || next.isEmpty()) {
        report =
            report.withVerdict(
                evidence.describeUnshownProperty().map(Verdict::unknown).orElse(Verdict.valid()));
        return new Report(
            replaced.isEmpty()
                ? report
                : report.withWarning(
                    "series",
                    NumberText.count(replaced.size(), "inconclusive run")
                        + " got another seed; the first: "
                        + replaced.getFirst()));
      }
      replaced.add(report.toFinishedRun().headline());
      builder.seed(next.get().toString());
    }
  }

  private static RunReport executeOnce(
      GivenOptions explicitOptions, Scenario scenario, List<String> reproduceCommands) {
    try (RunSetup setup = RunSetup.of(scenario, runs(), reproduceCommands)) {
      List<String> warnings = IgnoredOptions.check(explicitOptions, setup.request());
      Run run = new Run(setup.request(), RunListener.SILENT);
      RunReport report = await(run::execute, run::interrupt);
      return warnings.isEmpty()
          ? report
          : report.withWarning("options", String.join("; ", warnings));
    } catch (UserError e) {
      throw unchecked(e);
    }
  }

  /**
   * Executes a run or a hunt on a separate thread, and turns an interrupt of the caller into an
   * orderly stop. The run's own thread must not be interrupted, because it has to shut down the
   * cluster.
   */
  private static <T> T await(Callable<T> task, Runnable stop) {
    CompletableFuture<T> report = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("faultline-run")
        .start(() -> {
          try {
            report.complete(task.call());
          } catch (Exception | Error e) {
            report.completeExceptionally(e);
          }
        });
    try {
      return report.get();
    } catch (InterruptedException _) {
      stop.run();
      try {
        return report.join();
      } catch (CompletionException e) {
        throw unchecked(e.getCause());
      } finally {
        Thread.currentThread().interrupt();
      }
    } catch (ExecutionException e) {
      throw unchecked(e.getCause());
    }
  }

  /** Converts {@code failure} to an unchecked exception that keeps the message for the user. */
  static RuntimeException unchecked(@Nullable Throwable failure) {
    return switch (failure) {
      case UserError e -> new IllegalArgumentException(e.getMessage(), e);
      case EnvironmentException e -> new NotReadyException(String.valueOf(e.getMessage()), e);
      case IOException e -> new UncheckedIOException(e);
      case RuntimeException e -> e;
      case null, default -> new IllegalStateException("the run was aborted: " + failure, failure);
    };
  }

  /**
   * Returns the directory for runs. By default it is in the build output directory, which {@code
   * clean} deletes.
   */
  static Path runs() {
    String property = System.getProperty(RUNS_PROPERTY, "");
    if (!property.isBlank()) {
      return Path.of(property);
    }
    boolean gradle =
        Stream.of("build.gradle", "build.gradle.kts").anyMatch(file -> Files.exists(Path.of(file)));
    return Path.of(gradle && !Files.exists(Path.of("pom.xml")) ? "build" : "target", "faultline");
  }
}
