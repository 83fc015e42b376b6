package dev.faultline.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Base class of the {@code evidence} commands that execute many runs as a campaign. */
abstract class EvidenceCampaign extends LabCommand {

  @Option(names = "--seed", description = "seed of the campaign. Default: 1")
  String seed = "1";

  @Option(
      names = "--at-once",
      paramLabel = "N",
      description = "number of parallel runs; each needs two idle cores. Default: 1")
  int parallelism = 1;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "output directory. Default: results/campaigns")
  Path out = Path.of("results", "campaigns");

  /**
   * Runs {@code faultline campaign} on {@code file} with {@code runs} seeds and the given {@code
   * options}, and returns its exit code.
   */
  final int runCampaign(Path file, int runs, String... options) {
    List<String> arguments = new ArrayList<>(List.of("campaign", file.toString()));
    arguments.addAll(List.of("--runs=" + runs, "--seed=" + seed, "--threads=" + parallelism));
    arguments.add("--out=" + out);
    arguments.addAll(List.of(options));
    return spec.root().commandLine().execute(arguments.toArray(String[]::new));
  }

  /** Returns the path of a file in the checkout's {@code harness/scenarios} directory. */
  static Path scenario(String file) {
    return Path.of(System.getProperty("faultline.home", "."), "harness", "scenarios", file);
  }
}
