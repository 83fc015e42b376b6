package dev.faultline.results.campaign;

import dev.faultline.checkers.Times;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.ConfigurationTrend.CampaignTotals;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The results of one configuration across campaigns.
 *
 * @param totals its results in each campaign, oldest first and the current one last; earlier
 *     campaigns that did not run it are omitted
 */
record ConfigurationTrend(List<CampaignCell> cells, List<CampaignTotals> totals) {

  /** The results in one campaign. */
  record CampaignTotals(StoredCampaign stored, Tally tally) {

    static CampaignTotals of(StoredCampaign stored, List<CampaignCell> cells) {
      return new CampaignTotals(stored, Tally.of(cells));
    }
  }

  CampaignTotals current() {
    return totals.getLast();
  }

  /** Returns the last earlier campaign in which all runs passed. */
  Optional<CampaignTotals> lastPassed() {
    return totals.reversed().stream()
        .skip(1)
        .filter(entry -> entry.tally().allPassed())
        .findFirst();
  }

  /**
   * The number of runs per outcome, and their median recovery time.
   *
   * @param inconclusive the number of runs that were inconclusive or could not be started
   */
  record Tally(int passed, int failed, int inconclusive, @Nullable Long recoveryNanos) {

    static Tally of(List<CampaignCell> cells) {
      List<RunOutcome> outcomes = Campaign.outcomes(cells);
      List<Long> recoveries =
          outcomes.stream()
              .map(RunOutcome::recoveryNanos)
              .filter(Objects::nonNull)
              .sorted()
              .toList();
      int passed = (int) outcomes.stream().filter(RunOutcome::passed).count();
      int failed = (int) outcomes.stream().filter(RunOutcome::failed).count();
      return new Tally(
          passed,
          failed,
          outcomes.size() - passed - failed,
          recoveries.isEmpty() ? null : recoveries.get(recoveries.size() / 2));
    }

    String formatRecovery() {
      return recoveryNanos == null ? "–" : Times.duration(recoveryNanos);
    }

    int runs() {
      return passed + failed + inconclusive;
    }

    int conclusive() {
      return passed + failed;
    }

    boolean allPassed() {
      return passed > 0 && passed == runs();
    }
  }
}
