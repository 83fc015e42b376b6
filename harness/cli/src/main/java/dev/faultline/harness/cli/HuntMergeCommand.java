package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.scenario.BuildStore;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.series.HuntMerge;
import dev.faultline.harness.series.HuntOptions;
import dev.faultline.harness.series.HuntOutcome;
import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "merge",
    description = {
      "Merge the shards of a hunt that was split with --shard.",
      "Only the shards' directories are needed. The shortest run of each kind of finding is copied, or else reproduced if the system is on this machine. The exit code is that of the whole hunt, or 2 if it found nothing and a shard is missing, is unfinished or tested another build."
    },
    footer = {"Examples:", "  faultline hunt merge shard-1 shard-2 --out results/merged"})
final class HuntMergeCommand extends FaultlineCommand {

  @Parameters(
      arity = "1..*",
      paramLabel = "DIR",
      description = "The --out directory of each shard.")
  List<Path> directories = List.of();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for hunt.json and the runs with findings. Default: results/runs.")
  Path out = HuntOptions.DEFAULT_OUT;

  @Option(
      names = "--regressions",
      paramLabel = "FILE",
      description = "File to which failing runs are appended. Default: hunt-regressions.txt.")
  Path regressions = HuntOptions.DEFAULT_REGRESSIONS;

  @Option(names = "--json", description = HuntCommand.JSON_HELP)
  boolean json;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    Map<Path, HuntFile> shards = new LinkedHashMap<>();
    for (Path directory : directories) {
      shards.put(directory, HuntFile.read(directory));
      if (Files.exists(out) && Files.isSameFile(directory, out)) {
        throw usageError(
            "--out "
                + out
                + " contains one of the shards, which would be overwritten; use another directory");
      }
    }
    HuntMerge merge = new HuntMerge(shards, out, regressions, new HuntScreen(new RunOutput(err())));
    Optional<Scenario> repeated = merge.scenarioToRepeat();
    if (repeated.filter(PatchedJvmCommand::isNeededFor).isPresent()) {
      return PatchedJvmCommand.run(spec, List.of(repeated.get()));
    }
    HuntOutcome outcome = merge.write();
    for (Path shard : directories) {
      BuildStore.in(out).addFrom(shard, new RunOutput(err())::note);
    }
    print(json ? outcome.json() : outcome.text(/* withDetails= */ false));
    ExitCode code = outcome.exitCode();
    if (code == ExitCode.VALID) {
      ShardOptions.reportMixedBuilds(
          shards.values().stream().flatMap(part -> part.record().recordedFingerprint().stream()),
          new RunOutput(err()));
    }
    ShardOptions.reportMissing(
        Shard.missing(shards.values().stream().map(HuntFile::shard).toList()),
        new RunOutput(err()));
    return code.status();
  }
}
