package dev.faultline.lab;

import dev.faultline.checkers.Labelled;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.run.HarnessLogging;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.harness.simulation.programs.PatchedJvm.Compilers;
import dev.faultline.lab.SimulationBenchmark.Cost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the CPU time of simulated runs of Linux programs, both in the JVM and in the programs.
 */
@Command(
    name = "linux",
    description = {
      "Measure how much faster than real time Linux programs are simulated.",
      "Counts the CPU time of the programs and of Faultline. No faults are injected, not even"
          + " background faults."
    })
public final class LinuxBenchmark extends LabCommand {

  private static final String ALL_FAULTS =
      String.join(",", Labelled.labels(SimulatorFault.values()));

  /** A client load: its label, its rate of operations and its duration. */
  private record Load(String label, String rate, String duration) {}

  private static final List<Load> LOADS =
      List.of(
          new Load("start", "1", "1s"),
          new Load("idle", "0.1", "120s"),
          new Load("100 a second", "100", "30s"));

  @Option(names = "--system", description = "System to measure. Default: etcd.")
  String system = "etcd";

  @Option(names = "--nodes", description = "number of nodes. Default: 3")
  int nodes = 3;

  @Option(
      names = "--runs",
      description = "number of repetitions, all in one JVM that warms up as in a hunt. Default: 8")
  int runs = 8;

  @Option(
      names = "--beside",
      paramLabel = "COMMAND",
      description = "shell command whose CPU time is shown after each line, as a baseline")
  String baselineCommand = "";

  /**
   * Runs the benchmark in a child JVM that can simulate Linux programs, and returns its exit code.
   */
  @Override
  public Integer call() throws EnvironmentException, IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(system, Integer.toString(nodes), Integer.toString(runs), baselineCommand));
    return new ProcessBuilder(
            PatchedJvm.find()
                .orElseThrow()
                .command(LinuxBenchmark.class.getName(), arguments, Compilers.BOTH))
        .inheritIO()
        .start()
        .onExit()
        .join()
        .exitValue();
  }

  /** The entry point of the child JVM. */
  public static void main(String[] arguments) throws IOException, EnvironmentException {
    HarnessLogging.configure(); // As in a hunt.

    System.out.println(
        "load           virtual s  programs s  faultline s  times real time  ms an operation");
    for (int run = 0; run < Integer.parseInt(arguments[2]); run++) {
      for (Load load : LOADS) {
        long before = childCpuNanos();
        Cost cost =
            Cost.NONE.plusRun(
                GivenOptions.NONE
                    .with(ClusterSettings.SYSTEM, arguments[0])
                    .with(ClusterSettings.NODES, arguments[1])
                    .with(FaultSettings.FAULTS, "none")
                    .with(SimulatorFaultOptions.WITHOUT, ALL_FAULTS)
                    .with(LoadSettings.RATE, load.rate)
                    .with(LoadSettings.DURATION, load.duration));
        double programSeconds = (childCpuNanos() - before) / 1e9;
        double totalSeconds = programSeconds + cost.cpuNanos() / 1e9;
        System.out.printf(
            Locale.ROOT,
            "%-13s %10.1f %11.2f %12.2f %16.1f %16.2f",
            load.label,
            cost.virtualNanos() / 1e9,
            programSeconds,
            totalSeconds - programSeconds,
            cost.virtualNanos() / 1e9 / totalSeconds,
            1e3 * totalSeconds / cost.operations());
        System.out.println(
            arguments[3].isEmpty() ? "" : "   beside: " + runAndFormatCpuTime(arguments[3]));
      }
    }
    System.exit(0); // A system's client may have left threads running.
  }

  private static String runAndFormatCpuTime(String command) throws IOException {
    long before = childCpuNanos();
    var _ = new ExternalCommand(List.of("sh", "-c", command), Duration.ofHours(1)).run();
    return "%.2f s".formatted((childCpuNanos() - before) / 1e9);
  }

  /** Returns the total CPU time of this JVM's child processes that have exited. */
  private static long childCpuNanos() {
    return CpuTime.ofExitedChildren(ProcessHandle.current()).toNanos();
  }
}
