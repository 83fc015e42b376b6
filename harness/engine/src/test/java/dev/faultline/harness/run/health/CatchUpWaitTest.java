package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.replicas.ReplicaLag;
import dev.faultline.harness.loop.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CatchUpWaitTest {
  private static final long NO_ANSWER = -1;

  /** Waits for two nodes, whose positions are functions of the time in seconds. */
  private static List<ReplicaLag> await(LongUnaryOperator leader, LongUnaryOperator follower) {
    return await(30, leader, follower);
  }

  private static List<ReplicaLag> await(
      int timeoutSeconds, LongUnaryOperator leader, LongUnaryOperator follower) {
    VirtualScheduler scheduler = new VirtualScheduler();
    Supplier<Positions> positions =
        () -> {
          long seconds = Duration.ofNanos(scheduler.nowNanos()).toSeconds();
          return new Positions(
              Maps.filterValues(
                  ImmutableMap.of(
                      "n1", leader.applyAsLong(seconds), "n2", follower.applyAsLong(seconds)),
                  position -> position != NO_ANSWER),
              0,
              0);
        };
    CompletionStage<List<ReplicaLag>> lags =
        new CatchUpWait(
                scheduler,
                () -> CompletableFuture.completedFuture(positions.get()),
                Duration.ofSeconds(timeoutSeconds),
                () -> false)
            .await(positions.get());
    scheduler.runUntilIdle();
    return lags.toCompletableFuture().resultNow();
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
