package dev.faultline.lab;

import dev.faultline.harness.ExternalCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Times the whole {@code faultline check} command against another checker, alternating between
 * them.
 */
@Command(
    name = "command",
    description = {
      "Compare the elapsed time and memory of 'check' with another tool's.",
      "Includes startup and reading. Both must accept each file with exit code 0. Requires GNU time."
    })
final class CommandBenchmark extends LabCommand {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  @Parameters(paramLabel = "FILE", arity = "1..*", description = "valid histories")
  List<Path> files = List.of();

  @Option(
      names = "--against",
      required = true,
      split = " ",
      paramLabel = "COMMAND",
      description = "the other tool with its options; FILE is appended")
  List<String> baselineCommand = List.of();

  @Option(names = "--consistency-model", description = "passed to 'check'")
  @Nullable String model;

  @Option(names = "--rounds", description = "number of paired runs. Default: 3")
  int rounds = 3;

  private record Usage(double seconds, double cpuSeconds, double megabytes) {
    String text() {
      return String.format(
          Locale.ROOT, "%.2f s (CPU %.2f s), %.0f MB", seconds, cpuSeconds, megabytes);
    }
  }

  @Override
  public Integer call() throws IOException {
    require(rounds > 0, "at least one round is required");
    List<String> check =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("faultline.home", "."), "faultline").toString(),
                "check"));
    var _ = measure(check, "--help"); // Creates the startup cache.
    if (model != null) {
      check.addAll(List.of("--consistency-model", model));
    }
    for (Path file : files) {
      List<Usage> faultlineRuns = new ArrayList<>();
      List<Usage> baselineRuns = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        faultlineRuns.add(measure(check, file.toString()));
        baselineRuns.add(measure(baselineCommand, file.toString()));
      }
      Usage faultline = median(faultlineRuns);
      Usage baseline = median(baselineRuns);
      out()
          .printf(
              Locale.ROOT,
              "%s: faultline %s; other %s; ratio of times %.2f, of memory %.2f%n",
              file,
              faultline.text(),
              baseline.text(),
              faultline.seconds() / baseline.seconds(),
              faultline.megabytes() / baseline.megabytes());
    }
    return 0;
  }

  private static Usage measure(List<String> command, String lastArgument) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("time", "-f", "\\n%e %U %S %M"));
    arguments.addAll(command);
    arguments.add(lastArgument);
    ExternalCommand.Result result = new ExternalCommand(arguments, TIMEOUT).run();
    if (result.exitCode() != 0) {
      throw new IOException(
          command.getFirst() + " failed on " + lastArgument + ": " + result.output());
    }
    double[] numbers =
        Arrays.stream(result.output().strip().lines().toList().getLast().split(" "))
            .mapToDouble(Double::parseDouble)
            .toArray();
    return new Usage(numbers[0], numbers[1] + numbers[2], numbers[3] / 1024);
  }

  private static Usage median(List<Usage> runs) {
    return new Usage(
        median(runs, Usage::seconds),
        median(runs, Usage::cpuSeconds),
        median(runs, Usage::megabytes));
  }

  private static double median(List<Usage> runs, ToDoubleFunction<Usage> metric) {
    return runs.stream().mapToDouble(metric).sorted().toArray()[runs.size() / 2];
  }
}
