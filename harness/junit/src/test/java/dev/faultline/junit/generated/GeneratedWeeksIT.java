package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import dev.faultline.junit.generated.GeneratedWeek.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares what a week of nightly tests reports with the bugs that the store really had. The system
 * properties {@code weeks.seed} and {@code weeks.count} set the first seed and the number of weeks.
 * {@code weeks.hidden} skips those in which no bug hides behind a known one, and {@code weeks.log}
 * prints the nights of all, not only of wrong ones.
 */
@Tag("nightly")
class GeneratedWeeksIT {
  private static final List<Outcome> WRONG =
      List.of(
          Outcome.NEW_BUG_MISSED,
          Outcome.FALSE_ALARM,
          Outcome.INCONCLUSIVE_NIGHT,
          Outcome.FINDING_FORGOTTEN,
          Outcome.WRONGLY_FIXED,
          Outcome.FINDING_OF_A_FIXED_BUG,
          Outcome.FINDING_WITH_WRONG_NEEDS,
          Outcome.WRONG_LAST_GOOD);

  /**
   * In the first week, a fixed bug's run also has the fault of another bug. In the second, a bug
   * spreads to all keys, which leaves the number of dependency cycles unchanged. In the third, a
   * crash that needs no fault is fixed, and one with the same error remains. In the next two, a bug
   * spreads in runs that also have the violations of another. In the sixth, a crash conceals the
   * replay on the kept build. In the seventh, the simulator pauses and restarts nodes outside the
   * plan. In the next two, a bug spreads, but crashes conceal most replays or it does so in few
   * runs. In the last, a shard can afford only four replays.
   */
  @ParameterizedTest
  @CsvSource({
    "9008, 9, RIGHTLY_FIXED",
    "9108, 4, QUIET_NIGHT",
    "20007, 7, FINDING_OF_A_BUG",
    "20029, 4, FINDING_OF_A_BUG",
    "23019, 4, FINDING_OF_A_BUG",
    "36029, 4, QUIET_NIGHT",
    "70016, 4, QUIET_NIGHT",
    "81017, 4, QUIET_NIGHT",
    "36027, 4, QUIET_NIGHT",
    "82029, 5, QUIET_NIGHT"
  })
  void weeksThatAreEasyToMisjudge(long seed, int nights, Outcome expected, @TempDir Path directory)
      throws IOException {
    GeneratedWeek week =
        new GeneratedWeek(seed, directory, new GeneratedWeek.Runs(), new GeneratedWeek.Runs());

    assertThat(week.execute(nights))
        .as(week::log)
        .contains(Outcome.NEW_BUG_FLAGGED, expected)
        .doesNotContainAnyElementsOf(WRONG);
  }

  /** A bug spreads to all keys, and another accepted bug conceals that in every variation. */
  @Test
  void aNightWhoseReplaysAreAllConcealedIsNotGreen(@TempDir Path directory) throws IOException {
    GeneratedWeek week =
        new GeneratedWeek(84004, directory, new GeneratedWeek.Runs(), new GeneratedWeek.Runs());

    assertThat(week.execute(4)).as(week::log).contains(Outcome.UNDECIDED_NIGHT);
  }

  @Test
  void nightsReportWhatChanged(@TempDir Path directory) throws IOException {
    // The default weeks include a hunt, a killed night and a slower build.
    long firstSeed = Long.getLong("weeks.seed", 253);
    Map<Outcome, Integer> all = new EnumMap<>(Outcome.class);
    GeneratedWeek.Runs allRuns = new GeneratedWeek.Runs();
    GeneratedWeek.Runs quietRuns = new GeneratedWeek.Runs();
    for (long seed = firstSeed; seed < firstSeed + Integer.getInteger("weeks.count", 2); seed++) {
      Path files = directory.resolve("week-" + seed);
      GeneratedWeek week = new GeneratedWeek(seed, files, allRuns, quietRuns);
      if (Boolean.getBoolean("weeks.hidden") && !week.hasHiddenBug()) {
        continue;
      }
      List<Outcome> outcomes = week.execute();
      outcomes.forEach(each -> all.merge(each, 1, Integer::sum));
      System.out.println(week + ": " + outcomes);
      if (!Collections.disjoint(outcomes, WRONG) || Boolean.getBoolean("weeks.log")) {
        System.out.println(week.log().indent(4));
      }
      FileTree.delete(files);
    }
    System.out.println("all weeks: " + all);
    System.out.printf("replays and retests: %s; in quiet nights: %s%n", allRuns, quietRuns);

    assertThat(all.keySet())
        .contains(Outcome.NEW_BUG_FLAGGED, Outcome.FINDING_OF_A_BUG)
        .doesNotContain(Outcome.WRONGLY_FIXED, Outcome.FINDING_FORGOTTEN);
    assertThat(all.getOrDefault(Outcome.NEW_BUG_MISSED, 0))
        .isLessThanOrEqualTo(all.getOrDefault(Outcome.NEW_BUG_FLAGGED, 0) / 19);
    assertThat(all.getOrDefault(Outcome.FALSE_ALARM, 0))
        .isLessThanOrEqualTo(all.getOrDefault(Outcome.QUIET_NIGHT, 0) / 99);
    assertThat(all.getOrDefault(Outcome.WRONG_LAST_GOOD, 0))
        .isLessThanOrEqualTo(all.getOrDefault(Outcome.QUIET_NIGHT, 0) / 99);
    assertThat(
            all.getOrDefault(Outcome.FINDING_OF_A_FIXED_BUG, 0)
                + all.getOrDefault(Outcome.FINDING_WITH_WRONG_NEEDS, 0))
        .isLessThanOrEqualTo(all.getOrDefault(Outcome.FINDING_OF_A_BUG, 0) / 19);
  }
}
