package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.StoredData;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.CampaignSeries;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.SeriesFinding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Campaigns, accepted findings, runs and scenarios of earlier versions still work. */
class StoredFilesTest {

  private static final String CAMPAIGN = StoredData.file("4/night.yaml").toString();

  @TempDir Path scratch;

  @Test
  void theFindingsOfAStoredCampaignKeepTheirIdentifiers() throws Exception {
    StoredCampaign stored = CampaignDirectory.open(campaigns());
    StoredCampaign accepting =
        new StoredCampaign(stored.directory(), stored.campaign().withAccepted(accepted()));

    assertAllAccepted(accepting, List.of());
  }

  /** Fails if a checker or an invariant is renamed without an alias for its identifier. */
  @Tag("nightly")
  @Test
  void acceptedFindingsMatchWhenTheCampaignRunsAgain() throws Exception {
    Path campaigns = campaigns();
    StoredCampaign stored = CampaignDirectory.open(campaigns);
    String seed = Objects.requireNonNull(stored.campaign().seed());

    Ran ran = run("campaign", CAMPAIGN, "--seed", seed, "--out", campaigns.toString());

    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    StoredCampaign again = CampaignDirectory.open(campaigns.resolve("latest"));
    assertThat(again.directory()).isNotEqualTo(stored.directory());
    assertAllAccepted(again, List.of(stored));
  }

  @ParameterizedTest
  @CsvSource({
    "2/run-election, run-election, 0",
    "3/run-members, run-members, 2",
    "4/stored, run-watch, 0"
  })
  @Tag("nightly")
  void aStoredRunKeepsItsVerdict(String archive, String name, int exitCode) throws Exception {
    Ran ran = run("analyze", StoredData.unpack(archive, scratch).resolve(name).toString());

    assertThat(ran.status()).as(ran.out() + ran.err()).isEqualTo(exitCode);
  }

  @Test
  @Tag("nightly")
  void aScenarioWithEarlierOptionNamesStillRuns() {
    Ran ran = run("run", "-f", "" + StoredData.file("4/old-words.yaml"), "--out", "" + scratch);

    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
  }

  private Path campaigns() throws Exception {
    return StoredData.unpack("4/stored", scratch).resolve("campaigns");
  }

  private static Map<String, String> accepted() throws IOException {
    return AcceptedFindings.of(CAMPAIGN).reasonsByFindingId();
  }

  private static void assertAllAccepted(StoredCampaign stored, List<StoredCampaign> earlier)
      throws IOException {
    List<SeriesFinding> findings =
        new Assessment(
                CampaignSeries.ledger(earlier, stored.campaign()),
                CampaignSeries.night(stored.campaign()),
                CampaignSeries.observations(stored),
                stored.campaign().accepted())
            .findings();
    assertThat(findings)
        .filteredOn(each -> !each.reason().endsWith("may be hiding it"))
        .extracting(SeriesFinding::status)
        .containsOnly(SeriesFinding.Status.ACCEPTED);
    assertThat(findings)
        .flatExtracting(SeriesFinding::failures)
        .flatExtracting(Failure::symptoms)
        .flatExtracting(Identity::names)
        .containsAll(accepted().keySet());
  }
}
