package dev.faultline.results.campaign;

import static dev.faultline.results.campaign.Campaigns.STALE;
import static dev.faultline.results.campaign.Campaigns.broken;
import static dev.faultline.results.campaign.Campaigns.night;
import static dev.faultline.results.campaign.Campaigns.passed;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictTableTest {

  private static final Path FINDINGS = Path.of("..", "docs", "findings");

  @Test
  void oneBrokenPromiseCounts() {
    assertThat(new VerdictTable(night(0, passed(), broken(STALE), passed()).campaign()).toString())
        .isEqualTo(
            """
            | system | version | cluster | faults | register |
            |---|---|---|---|---|
            | raft | 3.5.16 | process | partition | INVALID |
            """);
  }

  @Test
  void aPageKeepsWhatIsAroundItsTable() {
    String before = new VerdictTable(night(0, broken(STALE)).campaign()).insertInto("# Page\n");
    assertThat(new VerdictTable(night(0, passed()).campaign()).insertInto(before + "\nMore.\n"))
        .isEqualTo(before.replace("INVALID", "VALID") + "\nMore.\n");
  }

  @Test
  void aTableThatTheUserWroteIsKept() {
    VerdictTable table = new VerdictTable(night(0, passed()).campaign());
    String page = "# Page\n\n" + table.toString().replace("VALID", "checked by me");

    assertThat(table.insertInto(page)).startsWith(page).endsWith(table.toString());
  }

  @Test
  void textSurvivesWindowsLineEndsAndAMissingBlankLine() {
    String page =
        new VerdictTable(night(0, broken(STALE)).campaign()).insertInto("# Page\n") + "More.\n";
    VerdictTable valid = new VerdictTable(night(0, passed()).campaign());

    for (String before : List.of(page, page.replace("\n", "\r\n"))) {
      assertThat(valid.insertInto(before)).isEqualTo(before.replace("INVALID", "VALID"));
    }
  }

  /** {@code ./faultline campaign table docs/findings/gallery --into docs/findings/README.md}. */
  @Test
  void thePageOfFindingsShowsTheCampaignThatLiesBesideIt() throws IOException {
    Campaign campaign = CampaignDirectory.open(FINDINGS.resolve("gallery")).campaign();
    String page = Files.readString(FINDINGS.resolve("README.md"));
    assertThat(new VerdictTable(campaign).insertInto(page)).isEqualTo(page);
  }
}
