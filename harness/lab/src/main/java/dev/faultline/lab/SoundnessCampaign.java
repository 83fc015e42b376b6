package dev.faultline.lab;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Repeatedly runs a system that is believed to be correct under every kind of fault. Any verdict
 * other than VALID indicates a bug in the system or in the harness.
 */
@Command(
    name = "soundness",
    description =
        "Check for false alarms: a correct system must stay VALID under every kind of fault.")
final class SoundnessCampaign extends EvidenceCampaign {

  @Option(names = "--runs", description = "number of runs. Default: 50")
  int runs = 50;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "SCENARIO",
      description = "scenario to run. Default: the bundled server for 20 s")
  @Nullable Path file;

  @Option(
      names = "--default-options",
      description = "use the defaults of './faultline run' instead of every kind of fault")
  boolean defaultOptions;

  @Override
  public Integer call() {
    String standard = defaultOptions ? "default-options.yaml" : "soundness/every-fault.yaml";
    return runCampaign(file == null ? scenario(standard) : file, runs);
  }
}
