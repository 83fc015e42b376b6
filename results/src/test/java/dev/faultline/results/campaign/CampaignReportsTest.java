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
        Campaigns.compare(
            new StoredCampaign(kept, campaign), List.of(night(0, passed(), passed()))));
  }

  @Test
  void thePageLinksToTheRunAndEscapesSystemOutput() throws IOException {
    assertThat(Files.readString(kept.html()))
        .contains("1 new finding", "first seen in build commit-1")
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
    assertThat(
            CampaignReports.of(Campaigns.compare(night, List.of()))
                .screen(ScreenStyle.STORED, Path.of("accepted.yaml")))
        .contains("  assertions " + untested);
    assertThat(CampaignText.describeUnreachedAssertions(night(0, passed()).campaign())).isEmpty();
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
        .startsWith("## INVALID nightly, build commit-1\n")
        .contains("1 new finding", BUSY, "explain " + directory.resolve("runs/one"));
  }

  @Test
  void acceptedFindingsAreShownAsSuchAndNotAsFailures() throws IOException {
    StoredCampaign night = accepting(night(1, passed(), broken(STALE, LOST)), STALE, LOST, CRASH);
    CampaignComparison comparison =
        Campaigns.compare(
            new StoredCampaign(kept, night.campaign()),
            List.of(night(0, broken(STALE), broken(CRASH))));
    CampaignReports.write(comparison);

    assertThat(Files.readString(kept.junitXml()))
        .contains("tests=\"3\" failures=\"0\" errors=\"0\" skipped=\"2\"")
        .contains("<skipped message=\"accepted (until 4.2 is out): k1: ");
    assertThat(Files.readString(kept.html()))
        .contains("class=\"accepted\"", "2 accepted findings", "accepted: until 4.2 is out")
        .doesNotContain("class=\"broken\" title", "Accept findings");

    Wording.check(
        "campaign: accepted findings",
        CampaignReports.of(comparison)
            .screen(ScreenStyle.STORED, Path.of("accepted.yaml"))
            .replace(directory.toString(), "campaigns/night-1"));
  }

  @Test
  void theFindingsThatAreCountedAreThoseToAccept() throws IOException {
    Campaign campaign = night(0, broken(STALE, LOST, CRASH), broken(STALE)).campaign();
    CampaignComparison comparison =
        Campaigns.compare(new StoredCampaign(kept, campaign), List.of());
    CampaignReports.write(comparison);
    String screen =
        CampaignReports.of(comparison).screen(new ScreenStyle(80, false), Path.of("accepted.yaml"));

    assertThat(Terminals.visible(screen))
        .contains("INVALID  3 new findings")
        .endsWith("campaign.html");
    assertThat(screen.lines().filter(line -> line.startsWith("F-")))
        .hasSize(3)
        .allSatisfy(line -> {
          String id = line.substring(0, line.indexOf(':'));

          assertThat(kept.summaryMarkdown()).content().contains(id);
          assertThat(kept.html()).content().contains("<code>" + id + "</code>");
        });
  }

  @Test
  void aPageWithoutTheRunsHasNoDeadLinks() throws IOException {
    Files.delete(directory.resolve("runs/one/report.html"));
    CampaignReports.write(
        Campaigns.compare(new StoredCampaign(kept, night(1, broken(STALE)).campaign()), List.of()));
    assertThat(kept.html()).content().contains("1 new finding").doesNotContain("report.html\"");
  }

  @Test
  void theScreenBeginsWithWhatIsNew() throws IOException {
    Wording.check(
        "campaign: the last screen",
        CampaignReports.of(
                Campaigns.compare(
                    night(1, passed(), broken(STALE), undecided(BUSY), null),
                    List.of(night(0, passed(), passed()))))
            .screen(ScreenStyle.STORED, Path.of("accepted.yaml")));
    Wording.check(
        "campaign: the Markdown",
        Files.readString(kept.summaryMarkdown())
            .replace(directory.toString(), "campaigns/night-1"));
  }
}
