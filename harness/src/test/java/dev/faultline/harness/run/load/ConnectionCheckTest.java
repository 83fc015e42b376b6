package dev.faultline.harness.run.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionCheckTest {
  private static final long NANOS_PER_REQUEST = 10_000_000;
  private static final OperationError TIMEOUT = new OperationError("timeout", "no answer", false);

  private final SplittableRandom random = new SplittableRandom(1);

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 10, 11, 100, 1_000})
  void connectionsThatHangAtALimitAreReported(int limit) {
    assertThat(isReported(6 * limit + 100, answers -> answers >= limit)).isTrue();
  }

  @Test
  void aLimitThatEndsWithTheRecoveryIsNotReported() {
    int[] requests = {0};
    assertThat(isReported(500, answers -> requests[0]++ < 500 && answers >= 20)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.01, 0.05, 0.2, 0.5, 0.9})
  void randomTimeoutsAreNotReported(double probability) {
    assertThat(
            IntStream.range(0, 200)
                .filter(unused -> isReported(300, answers -> random.nextDouble() < probability)))
        .isEmpty();
  }

  /** Sends {@code requests} before the check, and then more for up to a minute. */
  private boolean isReported(int requests, IntPredicate timesOutAfterAnswers) {
    Clients clients = new Clients(timesOutAfterAnswers);
    clients.send(requests);
    long start = clients.nowNanos;
    ConnectionCheck check = new ConnectionCheck(clients.tracker, start, start, start);
    for (int second = 0; second < 60 && check.update(clients.nowNanos); second++) {
      clients.send(100);
    }
    return check.judge().isPresent();
  }

  private final class Clients {
    final ConnectionTracker tracker = new ConnectionTracker();
    final int[] answers = new int[4];
    final IntPredicate timesOutAfterAnswers;
    long nowNanos;

    Clients(IntPredicate timesOutAfterAnswers) {
      this.timesOutAfterAnswers = timesOutAfterAnswers;
    }

    void send(int requests) {
      for (int i = 0; i < requests; i++) {
        int client = random.nextInt(answers.length);
        String kind = random.nextInt(10) == 0 ? "cas" : "write";
        observe(nowNanos, client, EventType.INVOKE, kind, null);
        if (timesOutAfterAnswers.test(answers[client]++)) {
          answers[client] = 0;
          observe(nowNanos + NANOS_PER_REQUEST, client, EventType.INFO, kind, TIMEOUT);
        } else {
          observe(nowNanos + 1, client, EventType.OK, kind, null);
        }
        nowNanos += NANOS_PER_REQUEST;
      }
    }

    private void observe(
        long nanos, int client, EventType type, String kind, @Nullable OperationError error) {
      tracker.observe(new Event(nanos, client, type, kind, "k", Json.NULL, "n1", error, null));
    }
  }
}
