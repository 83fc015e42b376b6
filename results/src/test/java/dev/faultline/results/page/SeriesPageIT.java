package dev.faultline.results.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.FindingKind;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.CampaignReports;
import dev.faultline.results.campaign.Campaigns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the page of a night in a browser. */
@Tag("nightly")
class SeriesPageIT {
  @Test
  void theFirstScreenShowsWhatChangedAndFoldsWhatIsAccepted(@TempDir Path scratch)
      throws IOException {
    FindingKind lost = new FindingKind("linearizable", "lost-write");
    Files.createDirectories(scratch.resolve("runs/one"));
    CampaignDirectory directory = new CampaignDirectory(scratch);
    StoredCampaign tonight =
        Campaigns.accepting(
            Campaigns.night(1, Campaigns.broken(Campaigns.STALE), Campaigns.broken(lost)),
            Campaigns.STALE);
    CampaignReports.write(
        Campaigns.compare(
            new StoredCampaign(directory, tonight.campaign()),
            List.of(Campaigns.night(0, Campaigns.broken(Campaigns.STALE)))));

    try (Chromium browser = Chromium.start(scratch)) {
      browser.call("Page.navigate", Map.of("url", directory.html().toUri().toString()));
      browser.await("document.readyState == 'complete' && document.querySelector('article')");

      assertThat(browser.text("article"))
          .contains("Lost or stale data", "first seen in build commit-1", "explain");
      assertThat(
              browser
                  .evaluate("document.querySelector('article.accepted').checkVisibility()")
                  .asBoolean())
          .isFalse();
      for (int width : List.of(1200, 400)) {
        browser.look(width, 800, false);
        assertThat(
                browser
                    .evaluate(
                        "document.querySelector('article svg').getBoundingClientRect().bottom")
                    .asDouble())
            .isBetween(100.0, 800.0);
        assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
            .isLessThanOrEqualTo(width);
      }
      assertThat(browser.complaints()).isEmpty();
    }
  }
}
