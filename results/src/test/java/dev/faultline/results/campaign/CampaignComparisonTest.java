package dev.faultline.results.campaign;

import static dev.faultline.results.campaign.Campaigns.LOST;
import static dev.faultline.results.campaign.Campaigns.STALE;
import static dev.faultline.results.campaign.Campaigns.accepting;
import static dev.faultline.results.campaign.Campaigns.broken;
import static dev.faultline.results.campaign.Campaigns.passed;
import static dev.faultline.results.campaign.Campaigns.undecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.series.SeriesFinding;
import dev.faultline.results.series.SeriesFinding.Status;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CampaignComparisonTest {

  /** Earlier releases called a finding by the sentence that told it, and so did accepted.yaml. */
  @Test
  void aFindingThatAnEarlierReleaseKeptIsKnownAndAccepted() {
    RunOutcome kept =
        broken(
            FindingKinds.named(
                "linearizable", "process # read # at #, # after write # had been acknowledged"));
    StoredCampaign before = night(0, kept, kept, kept, kept);
    StoredCampaign still = night(1, broken(new FindingKind("linearizable", "stale-read")));
    assertThat(only(before, still).status()).isEqualTo(Status.KNOWN);

    StoredCampaign accepted =
        new StoredCampaign(
            still.directory(),
            still.campaign().withAccepted(Map.of("F-7ff50323", "until 4.2 is out")));
    assertThat(only(before, accepted).status()).isEqualTo(Status.ACCEPTED);
    assertThat(accepted.campaign().exitCode()).isEqualTo(ExitCode.VALID);

    StoredCampaign good = night(1, passed(), passed(), passed(), passed());
    assertThat(only(before, good).status()).isEqualTo(Status.NOT_SEEN);
  }

  /** Two rules with one condition were one finding, so that a new bug passed for a known one. */
  @Test
  void eachRuleIsAFindingOfItsOwn() {
    StoredCampaign before = night(0, broken(new FindingKind("rules", "wrong-answer: >= #")));
    FindingKind debts = new FindingKind("rules", "wrong-answer: >= # (no-debts)");
    FindingKind stock = new FindingKind("rules", "wrong-answer: >= # (in-stock)");
    StoredCampaign still = night(1, broken(debts));
    assertThat(only(before, still).status()).isEqualTo(Status.KNOWN);
    StoredCampaign good = night(2, passed(), passed(), passed(), passed(), passed());
    assertThat(Campaigns.compare(good, List.of(before, still)).assessment().findings()).hasSize(1);

    StoredCampaign accepted = accepting(night(2, broken(debts), broken(stock)), debts);
    assertThat(Campaigns.compare(accepted, List.of(before, still)).assessment().findings())
        .extracting(
            finding -> finding.failures().getFirst().symptoms().getFirst().kind(),
            SeriesFinding::status)
        .containsExactly(tuple(stock, Status.NEW), tuple(debts, Status.ACCEPTED));
    assertThat(accepted.campaign().exitCode()).isEqualTo(ExitCode.INVALID);
  }

  @Test
  void assertionsThatDifferOnlyInANumberAreDistinct() {
    StoredCampaign before =
        night(0, broken(new FindingKind("assertions", "broken-assertion: at most # leaders")));
    FindingKind three = new FindingKind("assertions", "broken-assertion: at most 3 leaders");
    FindingKind five = new FindingKind("assertions", "broken-assertion: at most 5 leaders");
    StoredCampaign still = night(1, broken(three));
    assertThat(only(before, still).status()).isEqualTo(Status.KNOWN);
    StoredCampaign both = night(2, broken(three), broken(five));
    assertThat(Campaigns.compare(both, List.of(before, still)).assessment().findings())
        .extracting(
            finding -> finding.failures().getFirst().symptoms().getFirst().kind(),
            SeriesFinding::status)
        .containsExactly(tuple(five, Status.NEW), tuple(three, Status.KNOWN));
  }

  @Test
  void anAcceptedFindingDoesNotFailTheCampaignAndAnotherOneDoes() {
    StoredCampaign before = night(0, passed(), broken(STALE));
    StoredCampaign accepted = accepting(night(1, passed(), broken(STALE)), STALE);
    assertThat(only(before, accepted).status()).isEqualTo(Status.ACCEPTED);
    assertThat(only(before, accepted).reason()).isEqualTo("accepted: until 4.2 is out");
    assertThat(accepted.campaign().exitCode()).isEqualTo(ExitCode.VALID);

    StoredCampaign withAnother = accepting(night(1, passed(), broken(STALE, LOST)), STALE);
    assertThat(withAnother.campaign().exitCode()).isEqualTo(ExitCode.INVALID);
    CampaignComparison comparison = Campaigns.compare(withAnother, List.of(before));
    assertThat(comparison.assessment().findings())
        .extracting(
            finding -> finding.failures().getFirst().symptoms().getFirst().kind(),
            SeriesFinding::status)
        .containsExactly(tuple(LOST, Status.NEW), tuple(STALE, Status.ACCEPTED));
  }

  @Test
  void unidentifiedAndUnknownResultsAreNotAccepted() {
    assertThat(accepting(night(0, broken()), STALE).campaign().exitCode())
        .isEqualTo(ExitCode.INVALID);
    assertThat(accepting(night(0, broken(STALE), undecided("busy")), STALE).campaign().exitCode())
        .isEqualTo(ExitCode.UNKNOWN);
  }

  @Test
  void aPlaceKnowsItsLastGoodNight() {
    StoredCampaign good = night(0, passed(), passed());
    StoredCampaign bad = night(1, passed(), broken(STALE));
    ConfigurationTrend place =
        Campaigns.compare(bad, List.of(good)).configurationTrends().getFirst();
    assertThat(place.current().tally())
        .isEqualTo(new ConfigurationTrend.Tally(1, 1, 0, 250_000_000L));
    assertThat(place.lastPassed()).hasValueSatisfying(n -> assertThat(n.stored()).isEqualTo(good));
  }

  @Test
  void aCampaignThatGoesOnIsNotUnknown() {
    Campaign goingOn = night(0, passed(), null).campaign().endedAt(null);
    assertThat(CampaignText.verdict(goingOn)).isEqualTo("UNFINISHED");
    assertThat(CampaignText.verdict(night(0, passed(), undecided("busy")).campaign()))
        .isEqualTo("UNKNOWN");
    assertThat(CampaignText.verdict(goingOn.with(goingOn.cells().get(1).with(broken(LOST)))))
        .isEqualTo("INVALID");
  }

  private static StoredCampaign night(int night, @Nullable RunOutcome... outcomes) {
    return Campaigns.night(night, outcomes);
  }

  private static SeriesFinding only(StoredCampaign... campaigns) {
    List<StoredCampaign> all = Arrays.asList(campaigns);
    List<SeriesFinding> findings =
        Campaigns.compare(all.getLast(), all.subList(0, all.size() - 1)).assessment().findings();
    assertThat(findings).hasSize(1);
    return findings.getFirst();
  }
}
