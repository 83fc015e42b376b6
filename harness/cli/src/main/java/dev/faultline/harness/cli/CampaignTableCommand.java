package dev.faultline.harness.cli;

import dev.faultline.results.ExitCode;
import dev.faultline.results.OutputFile;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.VerdictTable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "table",
    description = {
      "Print a campaign's verdicts as a Markdown table.",
      "The table has a row for each system and a column for each workload."
    },
    footer = {
      "Examples:",
      "  faultline campaign table",
      "  faultline campaign table results/campaigns/latest --into README.md"
    })
final class CampaignTableCommand extends FaultlineCommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "Directory of the campaign. Default: results/campaigns/latest.")
  Path directory = CampaignCommand.DEFAULT_DIRECTORY.resolve(RunDirectory.LATEST);

  @Option(
      names = "--into",
      paramLabel = "FILE",
      description =
          "Replace the previously generated table in this Markdown file, instead of printing.")
  @Nullable Path page;

  @Override
  public Integer call() throws IOException {
    VerdictTable table = new VerdictTable(CampaignDirectory.open(directory).campaign());
    if (page == null) {
      print(table.toString());
    } else {
      OutputFile.edit(page, table::insertInto);
    }
    return ExitCode.VALID.status();
  }
}
