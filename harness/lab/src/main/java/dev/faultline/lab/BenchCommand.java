package dev.faultline.lab;

import dev.faultline.harness.cli.Main.MaintainersCommand;
import dev.faultline.lab.SimulatedObject.Registers;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code faultline bench}: benchmarks Faultline itself. All performance figures in the
 * documentation come from this command.
 */
@Command(
    name = "bench",
    description = "Benchmark Faultline itself.",
    subcommands = {
      CheckBenchmark.class,
      CommandBenchmark.class,
      ConformanceBenchmark.class,
      ElleBenchmark.class,
      EnduranceBenchmark.class,
      BenchCommand.Generate.class,
      ServerBenchmark.class,
      SimulationBenchmark.class,
      UnmodifiedBenchmark.class,
      LinuxBenchmark.class,
      HuntBenchmark.class
    })
public final class BenchCommand implements Runnable, MaintainersCommand {

  @Spec CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "missing benchmark; choose check, command, conformance, elle, simulation, unmodified, linux, server, endurance"
            + " or generate");
  }

  @Command(
      name = "generate",
      description = {
        "Generate a register history in NDJSON for benchmarking 'check'.",
        "It is linearizable by construction, or has one stale read."
      })
  static final class Generate extends LabCommand {

    @Parameters(paramLabel = "FILE", description = "output file; gzipped if its name ends with .gz")
    Path file = Path.of("");

    @Option(names = "--operations", description = "number of operations. Default: 1000000")
    int operations = 1_000_000;

    @Option(names = "--processes", description = "number of concurrent clients. Default: 10")
    int processes = 10;

    @Option(names = "--keys", description = "number of keys. Default: 1")
    int keys = 1;

    @Option(
        names = "--values",
        description = "number of distinct values to write; 0 makes each unique. Default: 0")
    int values;

    @Option(
        names = "--infos",
        description = "fraction of operations with an unknown outcome. Default: 0.01")
    double infos = 0.01;

    @Option(
        names = "--stale-at",
        description = "position of the stale read, from 0 to 1; negative for none. Default: -1")
    double staleAt = -1;

    @Option(names = "--seed", description = "random seed. Default: 1")
    long seed = 1;

    @Override
    public Integer call() throws IOException {
      require(
          operations > 0 && processes > 0 && keys > 0 && values >= 0 && infos >= 0 && infos <= 1,
          "at least one operation, one process and one key are required, and the fraction of"
              + " unknown outcomes must be between 0 and 1");
      var settings =
          new ObjectHistories.Settings(
              () -> new Registers(keys, values), operations, processes, infos, staleAt, seed);
      int events;
      try (OutputFile.Draft draft = OutputFile.of(file, OutputKind.HISTORY).open()) {
        events = ObjectHistories.write(settings, file, draft.stream());
        draft.commit();
      }
      out().printf(Locale.ROOT, "%s: %,d events, %,d bytes%n", file, events, Files.size(file));
      return 0;
    }
  }
}
