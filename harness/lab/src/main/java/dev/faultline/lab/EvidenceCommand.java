package dev.faultline.lab;

import dev.faultline.harness.cli.Main.MaintainersCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code faultline evidence}: long campaigns that measure Faultline's false-positive and detection
 * rates.
 */
@Command(
    name = "evidence",
    description =
        "Run long campaigns that measure false alarms and detection rates. Not part of the test"
            + " suite.",
    subcommands = {
      SoundnessCampaign.class,
      DetectionCampaign.class,
      PlantedCampaign.class,
      BugsCampaign.class
    })
public final class EvidenceCommand implements Runnable, MaintainersCommand {

  @Spec CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "missing campaign; choose soundness, detection, planted or bugs");
  }
}
