package dev.faultline.results.campaign;

import dev.faultline.results.campaign.CampaignDirectory.Kept;
import dev.faultline.results.campaign.PlaceTrend.Night;
import dev.faultline.results.text.NumberText;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The results of one configuration across campaigns.
 *
 * @param nights its results in each campaign, oldest first and the current one last; earlier
 *     campaigns that did not run it are omitted
 */
record PlaceTrend(List<Cell> cells, List<Night> nights) {

  /** The results in one campaign. */
  record Night(Kept kept, Tally tally) {

    static Night of(Kept kept, List<Cell> cells) {
      return new Night(kept, Tally.of(cells));
    }
  }

  Night now() {
    return nights.getLast();
  }

  /** Returns the last earlier campaign in which all runs passed. */
  Optional<Night> lastGood() {
    return nights.reversed().stream().skip(1).filter(night -> night.tally().good()).findFirst();
  }

  /**
   * The number of runs per outcome, and their median recovery time.
   *
   * @param undecided the number of runs that were inconclusive or could not be started
   */
  record Tally(int passed, int broken, int undecided, @Nullable Long recoveryNanos) {

    static Tally of(List<Cell> cells) {
      List<RunOutcome> outcomes = Campaign.outcomes(cells);
      List<Long> recoveries =
          outcomes.stream()
              .map(RunOutcome::recoveryNanos)
              .filter(Objects::nonNull)
              .sorted()
              .toList();
      int passed = (int) outcomes.stream().filter(RunOutcome::passed).count();
      int broken = (int) outcomes.stream().filter(RunOutcome::broken).count();
      return new Tally(
          passed,
          broken,
          outcomes.size() - passed - broken,
          recoveries.isEmpty() ? null : recoveries.get(recoveries.size() / 2));
    }

    String recovery() {
      return recoveryNanos == null ? "–" : NumberText.duration(recoveryNanos);
    }

    int runs() {
      return passed + broken + undecided;
    }

    int decided() {
      return passed + broken;
    }

    boolean good() {
      return passed > 0 && passed == runs();
    }
  }
}
