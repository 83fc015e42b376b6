package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.core.Chaos;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The random runs that the plain server passes must fail with each deviation: what shows that those
 * runs could have failed.
 */
class DeviationDetectionTest {

  private static final int SEEDS = 100;

  /**
   * They need more luck, cost no more than time, or a disk or clients that these runs do not have.
   * Their witnesses show them.
   */
  private static final Set<String> SHOWN_BY_WITNESSES_ONLY =
      Set.of(
          "forget-vote",
          "count-stale-votes",
          "count-votes-twice",
          "no-pre-vote",
          "no-quorum-check",
          "heed-removed-node",
          "change-before-own-commit",
          "commit-old-terms",
          "late-answer-confirms-read",
          "no-directory-sync",
          "cut-damaged-log",
          "ignore-disk-errors",
          "take-older-snapshot",
          "forget-snapshot-term",
          "snapshot-without-proposals",
          "drop-log-before-snapshot",
          "expire-by-own-clock",
          "lock-without-lease",
          "drop-events-when-slow",
          "repeat-event-on-resume",
          "forget-revisions");

  static List<RaftDeviation> deviations() {
    return Stream.of(RaftDeviation.values())
        .filter(deviation -> !deviation.needsThreads())
        .filter(deviation -> !SHOWN_BY_WITNESSES_ONLY.contains(deviation.flag()))
        .toList();
  }

  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("deviations")
  void randomFaultsShowTheDeviation(RaftDeviation deviation) {
    assertThat(LongStream.rangeClosed(1, SEEDS).anyMatch(seed -> fails(deviation, seed)))
        .as(deviation.flag() + " shows within " + SEEDS + " seeds")
        .isTrue();
  }

  /** Members are replaced in these runs. */
  private static final Set<String> OF_MEMBERS =
      Set.of("count-learners", "count-first-members", "replace-in-place");

  private static boolean fails(RaftDeviation deviation, long seed) {
    try {
      if (OF_MEMBERS.contains(deviation.flag())) {
        Chaos.withReplacements(seed, () -> deviation).run();
      } else {
        new Chaos(seed, () -> deviation).run();
      }
      return false;
    } catch (AssertionError | IllegalStateException e) {
      return true;
    }
  }
}
