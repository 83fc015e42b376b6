package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.harness.FileTree;
import dev.faultline.junit.generated.GeneratedWeek.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares what a week of nightly tests reports with the bugs that the store really had. The system
 * properties {@code weeks.seed} and {@code weeks.count} set the first seed and the number of weeks.
 */
@Tag("nightly")
class GeneratedWeeksIT {
  private static final List<Outcome> WRONG =
      List.of(Outcome.NEW_BUG_MISSED, Outcome.FALSE_ALARM, Outcome.WRONGLY_FIXED);

  @Test
  void nightsReportWhatChanged(@TempDir Path directory) throws IOException {
    long firstSeed = Long.getLong("weeks.seed", 1);
    Multiset<Outcome> all = EnumMultiset.create(Outcome.class);
    for (long seed = firstSeed; seed < firstSeed + Integer.getInteger("weeks.count", 3); seed++) {
      Path files = directory.resolve("week-" + seed);
      GeneratedWeek week = new GeneratedWeek(seed, files);
      List<Outcome> outcomes = week.execute();
      all.addAll(outcomes);
      System.out.println(week + ": " + outcomes);
      if (!Collections.disjoint(outcomes, WRONG)) {
        System.out.println(week.log().indent(4));
      }
      FileTree.delete(files);
    }
    System.out.println("all weeks: " + all);

    assertThat(all)
        .contains(Outcome.NEW_BUG_FLAGGED, Outcome.RIGHTLY_FIXED)
        .doesNotContain(Outcome.WRONGLY_FIXED);
    assertThat(all.count(Outcome.NEW_BUG_MISSED))
        .isLessThanOrEqualTo(all.count(Outcome.NEW_BUG_FLAGGED) / 19);
    assertThat(all.count(Outcome.FALSE_ALARM))
        .isLessThanOrEqualTo(all.count(Outcome.QUIET_NIGHT) / 99);
  }
}
