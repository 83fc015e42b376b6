package dev.faultline.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Evidence from many runs, which are made as a campaign. */
abstract class Evidence extends LabCommand {

  @Option(names = "--seed", description = "seed of the campaign. Default: 1")
  String seed = "1";

  @Option(
      names = "--at-once",
      paramLabel = "N",
      description = "number of parallel runs; each needs two idle cores. Default: 1")
  int atOnce = 1;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "output directory. Default: results/campaigns")
  Path out = Path.of("results", "campaigns");

  /** Returns the exit code of {@code faultline campaign} with {@code options}. */
  final int campaign(Path file, int runs, String... options) {
    List<String> words = new ArrayList<>(List.of("campaign", file.toString()));
    words.addAll(List.of("--seeds=" + runs, "--seed=" + seed, "--at-once=" + atOnce));
    words.add("--out=" + out);
    words.addAll(List.of(options));
    return spec.root().commandLine().execute(words.toArray(String[]::new));
  }

  /** Returns a scenario of the checkout. */
  static Path scenario(String file) {
    return Path.of(System.getProperty("faultline.home", "."), "harness", "scenarios", file);
  }
}
