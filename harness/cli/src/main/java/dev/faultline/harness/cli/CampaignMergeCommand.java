package dev.faultline.harness.cli;

import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.scenario.BuildStore;
import dev.faultline.harness.series.CampaignNight;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.CampaignMerge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "merge",
    description = {
      "Merge the shards of a campaign that was split with --shard.",
      "Only the shards' files are needed. The exit code is that of the whole campaign."
    },
    footer = {"Examples:", "  faultline campaign merge shards/*"})
final class CampaignMergeCommand extends FaultlineCommand {

  @Parameters(
      arity = "1..*",
      paramLabel = "DIR",
      description =
          "The campaign directory of each shard, or a directory that contains only that one.")
  List<Path> directories = List.of();

  @Mixin CampaignOutput output = new CampaignOutput();

  @Override
  public Integer call() throws IOException {
    output.check(this);
    List<StoredCampaign> shards = new ArrayList<>();
    for (Path directory : directories) {
      shards.add(CampaignDirectory.open(directory));
    }
    RunOutput screen = new RunOutput(err());
    CampaignMerge merge = new CampaignMerge(shards);
    StoredCampaign merged = merge.writeTo(output.out);
    for (StoredCampaign shard : shards) {
      BuildStore.in(output.out).addFrom(shard.directory().path(), screen::note);
    }
    if (!merged.campaign().hasMixedBuilds()) {
      ShardOptions.reportMixedBuilds(
          shards.stream()
              .flatMap(shard -> Stream.ofNullable(shard.campaign().inputs()))
              .map(Campaign.Inputs::buildChecksum),
          screen);
    }
    ShardOptions.reportMissing(merge.missingShards(), screen);
    CampaignComparison comparison =
        new CampaignNight(merged, output.out, output.against, screen::note).end(merged.campaign());
    print(output.render(screen, comparison, Path.of(AcceptedFindings.FILE_NAME)));
    output.deleteOldRuns(screen, comparison);
    return comparison.current().campaign().exitCode().status();
  }
}
