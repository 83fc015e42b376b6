package dev.faultline.lab;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.HarnessLogging;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.harness.simulation.programs.PatchedJvm.Compilers;
import dev.faultline.lab.SimulationBenchmark.Cost;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the CPU time of simulated runs of unmodified Java servers, and the heap and classes that
 * the JVM retains. The first runs load and compile the servers' classes, and later runs reuse them.
 */
@Command(
    name = "unmodified",
    description = {
      "Measure the cost of simulating unmodified Java servers.",
      "The first runs load and compile the servers' classes; later runs reuse them."
    })
public final class UnmodifiedBenchmark extends LabCommand {

  @Option(names = "--system", description = "System to measure. Default: zookeeper.")
  String system = "zookeeper";

  @Option(names = "--duration", description = "duration of each run. Default: 30s")
  String duration = "30s";

  @Option(names = "--runs", description = "number of runs. Default: 40")
  int runs = 40;

  @Option(
      names = "--compilers",
      description =
          "JIT compilers: FIRST (C1 only), or BOTH (C1 and C2) as in long hunts. Default: FIRST")
  Compilers compilers = Compilers.FIRST;

  /**
   * Runs the benchmark in a child JVM that can simulate unmodified servers, and returns its exit
   * code.
   */
  @Override
  public Integer call() throws EnvironmentException, IOException {
    List<String> command =
        PatchedJvm.find()
            .orElseThrow()
            .command(
                UnmodifiedBenchmark.class.getName(),
                List.of(system, duration, Integer.toString(runs)),
                compilers);
    return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
  }

  /** The entry point of the child JVM. */
  public static void main(String[] arguments) throws IOException, EnvironmentException {
    HarnessLogging.configure(); // As in a hunt.

    GivenOptions options =
        GivenOptions.NONE
            .with(ClusterSettings.SYSTEM, arguments[0])
            .with(LoadSettings.DURATION, arguments[1]);
    int runs = Integer.parseInt(arguments[2]);
    System.out.println("      runs  processor s  times real time  events  heap MB  classes");
    Cost before = Cost.NONE;
    while (before.runs() < runs) {
      long from = before.runs() + 1;
      Cost cost = before;
      while (cost.runs() < Math.min(runs, from < 10 ? 2 * from : from + 9)) {
        cost = cost.plusRun(options);
      }
      long batchRuns = cost.runs() - before.runs();
      double seconds = (cost.cpuNanos() - before.cpuNanos()) / 1e9;
      System.gc();
      System.out.printf(
          Locale.ROOT,
          "%4d–%-4d %12.2f %,16.0f %,9d %8d %8d%n",
          from,
          cost.runs(),
          seconds / batchRuns,
          (cost.virtualNanos() - before.virtualNanos()) / 1e9 / seconds,
          (cost.events() - before.events()) / batchRuns,
          ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
          ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
      before = cost;
    }
    System.exit(0); // A system's client may have left threads running.
  }
}
