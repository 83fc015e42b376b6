package dev.faultline.checkers.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class CatchUpTest {
  private static final long NO_ANSWER = -1;

  /** Waits for two nodes, whose positions are functions of the time in seconds. */
  private static List<ReplicaLag> await(LongUnaryOperator leader, LongUnaryOperator follower) {
    return await(30, leader, follower);
  }

  private static List<ReplicaLag> await(
      int timeoutSeconds, LongUnaryOperator leader, LongUnaryOperator follower) {
    long timeoutNanos = Duration.ofSeconds(timeoutSeconds).toNanos();
    List<CatchUp.Round> rounds = new ArrayList<>();
    do {
      Duration time = Duration.ofMillis(500L * rounds.size());
      Map<String, Long> applied = new LinkedHashMap<>();
      applied.put("n1", leader.applyAsLong(time.toSeconds()));
      applied.put("n2", follower.applyAsLong(time.toSeconds()));
      applied.values().remove(NO_ANSWER);
      rounds.add(new CatchUp.Round(time.toNanos(), new Positions(applied, 0, 0)));
    } while (CatchUp.isUndecided(rounds, timeoutNanos));
    Json stored = new CatchUp(timeoutNanos, rounds, List.of(), "", 0, 0).json();
    return Fact.read(stored, CatchUp.class).orElseThrow().lags(new HashSet<>());
  }

  @Test
  void aNodeThatStandsStillIsStuck() {
    assertThat(await(time -> 560 + time, time -> Math.min(37, 35 + time)))
        .containsExactly(
            new ReplicaLag("n2", 37, 592, Duration.ofSeconds(30).toNanos(), Optional.empty()));
  }

  @Test
  void aNodeMayAlwaysTrailOrInstallASnapshot() {
    assertThat(await(time -> 560 + time, time -> 557 + time)).isEmpty();
    assertThat(await(time -> 560 + time, time -> time < 29 ? 37 : 560)).isEmpty();
  }

  @Test
  void aSlowNodeIsNotStuck() {
    assertThat(await(time -> 560 + time, time -> time / 20))
        .extracting(ReplicaLag::stuckNanos)
        .containsExactly(0L);
  }

  @Test
  void nothingIsProvedUnlessOthersAdvance() {
    assertThat(await(time -> 560, time -> 559))
        .extracting(ReplicaLag::stuckNanos)
        .containsExactly(0L);
  }

  @Test
  void aMissedPollOrAShortTimeoutDoesNotHideAStuckNode() {
    assertThat(await(time -> 560 + time, time -> time == 30 ? NO_ANSWER : 37))
        .extracting(ReplicaLag::stuckNanos)
        .containsExactly(Duration.ofSeconds(31).toNanos());
    assertThat(await(2, time -> 560 + time, time -> 37))
        .extracting(ReplicaLag::stuckNanos)
        .containsExactly(Duration.ofSeconds(5).toNanos());
  }

  @Test
  void extraRoundsEndWithoutBlamingASilentNode() {
    assertThat(await(time -> 560 + time, time -> time < 30 ? 37 : NO_ANSWER))
        .extracting(lag -> lag.excuse().orElseThrow().kind())
        .containsExactly(Excuse.Kind.SILENT);
  }
}
