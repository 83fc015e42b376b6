package dev.faultline.results.campaign;

import static dev.faultline.results.campaign.Campaigns.CRASH;
import static dev.faultline.results.campaign.Campaigns.LOST;
import static dev.faultline.results.campaign.Campaigns.STALE;
import static dev.faultline.results.campaign.Campaigns.accepting;
import static dev.faultline.results.campaign.Campaigns.asserting;
import static dev.faultline.results.campaign.Campaigns.broken;
import static dev.faultline.results.campaign.Campaigns.night;
import static dev.faultline.results.campaign.Campaigns.passed;
import static dev.faultline.results.campaign.Campaigns.undecided;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.Terminals;
import dev.faultline.results.Wording;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.text.ScreenStyle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people and CI servers read of a campaign. */
class CampaignReportsTest {

  private static final String BUSY = "the machine was overloaded (scheduling lag of up to 3.5 s)";

  @TempDir Path directory;
  private CampaignDirectory kept;

  @BeforeEach
  void write() throws IOException {
    kept = new CampaignDirectory(directory);
    Campaign campaign = night(1, passed(), broken(STALE), undecided(BUSY), null).campaign();
    Path run = Files.createDirectories(directory.resolve("runs/one"));
    Files.writeString(run.resolve("report.html"), "");
    CampaignReports.write(
        new CampaignComparison(
            new StoredCampaign(kept, campaign), List.of(night(0, passed(), passed()))));
  }

  @Test
  void thePageLinksToTheRunAndEscapesSystemOutput() throws IOException {
    assertThat(Files.readString(kept.html()))
        .contains("1 new finding", "last passed 2026-11-20 02:00 (commit-0)")
        .contains("href=\"runs/one/report.html\"")
        .contains("&lt;b&gt;process 3&lt;/b&gt;")
        .contains(BUSY)
        .contains("1 of 4 runs did not start: the time limit was reached")
        .doesNotContain("<b>process", "<script", "src=", "http:", "https:");
  }

  @Test
  void assertionsThatNoRunHasReachedAreNamed() {
    StoredCampaign night =
        night(0, asserting(Map.of("a", true, "b", false)), asserting(Map.of("a", false)));
    String untested = "never reached in 2 runs: b";
    assertThat(CampaignText.describeUnreachedAssertions(night.campaign())).isEqualTo(untested);
    assertThat(CampaignReports.screen(new CampaignComparison(night, List.of()), ScreenStyle.STORED))
        .contains("  assertions " + untested);
    assertThat(CampaignText.describeUnreachedAssertions(night(0, passed()).campaign())).isEmpty();
  }

  @Test
  void aPageWithoutTheRunsHasNoDeadLinks() throws IOException {
    StoredCampaign elsewhere = night(1, broken(STALE));
    assertThat(new CampaignPage(new CampaignComparison(elsewhere, List.of())).render())
        .contains("1 new finding")
        .doesNotContain("report.html\"");
  }

  @Test
  void aServerForIntegrationSeesWhichRunsPassedAndWhyOthersDidNot() throws IOException {
    assertThat(Files.readString(kept.junitXml()))
        .contains("tests=\"4\" failures=\"1\" errors=\"1\" skipped=\"1\"")
        .contains("<testcase name=\"partition run 2\" classname=\"faultline.nightly.raft\"")
        .contains(
            "<failure type=\"INVALID\" message=\"k1: &lt;b&gt;process 3&lt;/b&gt; read 5 late\"")
        .contains("<error type=\"UNKNOWN\" message=\"inconclusive: " + BUSY)
        .contains("<skipped message=\"the time limit was reached\"");
    assertThat(Files.readString(kept.summaryMarkdown()))
        .startsWith("## INVALID nightly: 1 new finding\n")
        .contains("k1: \\<b\\>process 3\\</b\\> read 5 late", BUSY, "Tested: commit-1")
        .contains("(runs/one/report.html)", "```text\n./faultline run --seed 0x07\n");
  }

  @Test
  void acceptedFindingsAreShownAsSuchAndNotAsFailures() throws IOException {
    StoredCampaign night = accepting(night(1, passed(), broken(STALE, LOST)), STALE, LOST, CRASH);
    CampaignComparison comparison =
        new CampaignComparison(
            new StoredCampaign(kept, night.campaign()),
            List.of(night(0, broken(STALE), broken(CRASH))));
    CampaignReports.write(comparison);

    assertThat(Files.readString(kept.junitXml()))
        .contains("tests=\"2\" failures=\"0\" errors=\"0\" skipped=\"1\"")
        .contains("<skipped message=\"accepted (until 4.2 is out): k1: ");
    assertThat(Files.readString(kept.html()))
        .contains("class=\"accepted\"", "2 accepted findings", "accepted: until 4.2 is out")
        .doesNotContain("class=\"broken\" title", "Accept findings");
    assertThat(CampaignText.acceptanceLines(comparison)).isEmpty();
    Wording.check(
        "campaign: accepted findings",
        CampaignReports.screen(comparison, ScreenStyle.STORED)
            .replace(directory.toString(), "campaigns/night-1"));
  }

  @Test
  void eachFindingHasALineThatAcceptsIt() {
    assertThat(
            CampaignText.acceptanceLines(
                new CampaignComparison(night(0, broken(STALE, LOST), broken(STALE)), List.of())))
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).matches("F-[0-9a-f]{8}: # register: .*#.*"));
  }

  @Test
  void theFindingsThatAreCountedAreThoseToAccept() throws IOException {
    Campaign campaign = night(0, broken(STALE, LOST, CRASH), broken(STALE)).campaign();
    CampaignComparison comparison =
        new CampaignComparison(new StoredCampaign(kept, campaign), List.of());
    CampaignReports.write(comparison);
    String screen = CampaignReports.screen(comparison, new ScreenStyle(80, false));

    assertThat(Terminals.visible(screen))
        .contains("INVALID  3 new findings")
        .endsWith("campaign.html");
    assertThat(CampaignText.acceptanceLines(comparison))
        .hasSize(3)
        .allSatisfy(line -> {
          String id = line.substring(0, line.indexOf(':'));
          assertThat(screen).contains("  new        " + id + " ", line);
          assertThat(kept.summaryMarkdown()).content().contains("### " + id + " (new)");
          assertThat(kept.html()).content().contains("<code>" + id + "</code>");
        });
  }

  @Test
  void theScreenBeginsWithWhatIsNew() throws IOException {
    Wording.check(
        "campaign: the last screen",
        CampaignReports.screen(
            new CampaignComparison(
                night(1, passed(), broken(STALE), undecided(BUSY), null),
                List.of(night(0, passed(), passed()))),
            ScreenStyle.STORED));
    Wording.check(
        "campaign: the Markdown",
        Files.readString(kept.summaryMarkdown())
            .replace(directory.toString(), "campaigns/night-1"));
  }
}
