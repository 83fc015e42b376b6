package dev.faultline.lab;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how much faster than real time a simulated run executes, including clients, faults and
 * checkers as in a hunt. It uses this process's CPU time, so that other load on the machine does
 * not affect the result.
 */
@Command(
    name = "simulation",
    description = {
      "Measure how much faster than real time the bundled server is simulated.",
      "Runs have five nodes, faults and checkers, and last from ten seconds to ten minutes."
    })
final class SimulationBenchmark extends LabCommand {

  /**
   * The warm-up time as a multiple of the measurement time. A simulation executes so much code that
   * JIT compilation takes most of a minute.
   */
  private static final int WARM_UP_FACTOR = 4;

  private static final String NODES = "5";

  /** Operations per second: about two thousand in 30 s, allowing for those that faults prevent. */
  private static final String RATE = "80";

  /**
   * Run lengths in seconds, which show whether the cost per event is the same in long and short
   * runs.
   */
  private static final List<Integer> LENGTHS = List.of(10, 30, 120, 600);

  @Option(
      names = "--seconds",
      description =
          "CPU time to measure each length, after a warm-up four times as long. Default: 10")
  int seconds = 10;

  @Option(
      names = "--length",
      paramLabel = "SECONDS",
      description = "measure only runs of this length")
  List<Integer> lengths = LENGTHS;

  /**
   * The total cost of simulated runs with consecutive seeds from 1, and the verdict of the last
   * run.
   */
  record Cost(
      long runs,
      long operations,
      long events,
      long virtualNanos,
      long cpuNanos,
      Verdict lastVerdict) {
    static final Cost NONE = new Cost(0, 0, 0, 0, 0, Verdict.valid());

    /** Executes one more run, and returns the updated totals. */
    Cost plusRun(GivenOptions options) throws IOException, EnvironmentException {
      long start = CheckBenchmark.cpuNanos();
      Scenario scenario =
          Scenario.resolve(
              options
                  .with(ClusterSettings.CLUSTER, "simulated")
                  .with(Scenario.SEED, new Seed(runs + 1).toString()));
      try (RunSetup setup = RunSetup.of(scenario)) {
        SimulatedRun run = SimulatedRun.of(setup.request());
        return new Cost(
            runs + 1,
            operations + run.history().size() / 2,
            events + run.events(),
            virtualNanos + run.virtualNanos(),
            cpuNanos + CheckBenchmark.cpuNanos() - start,
            run.verdict());
      }
    }
  }

  /**
   * Prints a line for each run length.
   *
   * @throws IllegalStateException if a run finds a violation
   */
  @Override
  public Integer call() throws IOException, EnvironmentException {
    require(
        seconds > 0 && lengths.stream().allMatch(length -> length > 0),
        "times must be at least one second");
    measure(30, WARM_UP_FACTOR * seconds);
    out().printf("%s nodes, %s operations a second, default faults, one thread%n", NODES, RATE);
    out().println("length   runs  operations     events  ns/event  times real time");
    for (int length : lengths) {
      measure(length, seconds / 2.0); // Warms up code that only longer runs reach.
      Cost cost = measure(length, seconds);
      out()
          .printf(
              Locale.ROOT,
              "%4d s %,7d %,11d %,10d %9.0f %,16.0f%n",
              length,
              cost.runs(),
              cost.operations() / cost.runs(),
              cost.events() / cost.runs(),
              (double) cost.cpuNanos() / cost.events(),
              (double) cost.virtualNanos() / cost.cpuNanos());
    }
    return 0;
  }

  private static Cost measure(int runLengthSeconds, double minCpuSeconds)
      throws IOException, EnvironmentException {
    GivenOptions options =
        GivenOptions.NONE
            .with(ClusterSettings.NODES, NODES)
            .with(LoadSettings.RATE, RATE)
            .with(LoadSettings.DURATION, runLengthSeconds + "s");
    Cost cost = Cost.NONE;
    while (cost.cpuNanos() < minCpuSeconds * 1e9) {
      cost = cost.plusRun(options);
      if (cost.lastVerdict() instanceof Verdict.Invalid found) {
        throw new IllegalStateException("seed " + cost.runs() + " found a violation: " + found);
      }
    }
    return cost;
  }
}
