package dev.faultline.harness.run.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.checkers.service.ServiceView;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HangsTest {
  private static final long SECOND = 1_000_000_000;
  private static final long TICK = SECOND / 100;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long WORKLOAD = 20 * SECOND;

  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<Integer, FinishedOperation> pending = new LinkedHashMap<>();
  private final Operation operation = new Operation.Write("k", 1);
  private String errorCode = "timeout";
  private int clients = 4;
  private long faultsEndNanos = -1;
  private long nowNanos;
  private final ServiceView view = new ServiceView(SECOND);

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 12})
  void randomHangsAreReported(int clientCount) {
    clients = clientCount;
    assertThat(isReported(this::sometimesNever)).isTrue();
  }

  @Test
  void timeoutsDuringFaultsDoNotProlongTheRun() {
    faultsEndNanos = WORKLOAD;
    assertThat(isReported(this::sometimesNever)).isFalse();
    assertThat(nowNanos).isEqualTo(WORKLOAD);
  }

  @Test
  void frequentSlowAnswersAreSoonExplained() {
    assertThat(isReported(() -> Math.min(sometimesNever(), 3 * SECOND / 2))).isFalse();
    assertThat(nowNanos - WORKLOAD).isLessThan(8 * SECOND);
  }

  @Test
  void hangsThatEndSoonAfterTheRecoveryAreNotReported() {
    assertThat(isReported(() -> nowNanos < WORKLOAD + 25 * SECOND ? sometimesNever() : TICK))
        .isFalse();
  }

  @Test
  void withoutAFaultNothingExplainsHangsThatEnd() {
    faultsEndNanos = Long.MIN_VALUE;

    assertThat(isReported(() -> nowNanos < WORKLOAD + 25 * SECOND ? sometimesNever() : TICK))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 9, 12})
  void stallsOfTheWholeNodeAreNotReported(int seconds) {
    LongSupplier stalls = () -> Math.max(TICK, seconds * SECOND - nowNanos % (14 * SECOND));
    assertThat(isReported(() -> nowNanos < 3 * SECOND ? sometimesNever() : stalls.getAsLong()))
        .isFalse();
  }

  @Test
  void aDriversOwnTimeoutsAreNotReported() {
    errorCode = ClientErrors.DRIVER_TIMEOUT;
    assertThat(isReported(this::sometimesNever)).isFalse();
  }

  private long sometimesNever() {
    return random.nextInt(50) == 0 ? NEVER : TICK;
  }

  private boolean isReported(LongSupplier latencyNanos) {
    while (nowNanos < WORKLOAD) {
      tick(latencyNanos, SECOND);
    }
    return HangFollowUp.confirms(
        view,
        clients,
        nowNanos,
        List.of(),
        () -> {
          tick(latencyNanos, 8 * SECOND);
          return nowNanos;
        });
  }

  private void tick(LongSupplier latencyNanos, long timeoutNanos) {
    for (int client = 0; client < clients; client++) {
      FinishedOperation request = pending.get(client);
      if (request == null) {
        long nanos = Math.min(latencyNanos.getAsLong(), timeoutNanos);
        Outcome outcome =
            nanos < timeoutNanos
                ? new Outcome.Ok(Json.NULL, null)
                : new Outcome.Info(new OperationError(errorCode, "no answer", false));
        pending.put(
            client,
            new FinishedOperation("n1", "n1", operation, outcome, nowNanos, nowNanos + nanos));
        observe(client, EventType.INVOKE, null);
      } else if (request.completedNanos() <= nowNanos) {
        pending.remove(client);
        observe(
            client,
            request.wasServed() ? EventType.OK : EventType.INFO,
            ClientLoad.errorOf(request.outcome()).orElse(null));
      }
    }
    nowNanos += TICK;
  }

  private void observe(int client, EventType type, @Nullable OperationError error) {
    view.disturbedUntil(faultsEndNanos);
    view.add(new Event(nowNanos, client, type, operation.f(), "k", Json.NULL, "n1", error, null));
  }
}
