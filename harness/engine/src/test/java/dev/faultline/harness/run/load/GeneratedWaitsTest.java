package dev.faultline.harness.run.load;

import static dev.faultline.harness.run.load.WaitingStore.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.service.ServiceView;
import dev.faultline.harness.run.load.WaitingStore.Request;
import dev.faultline.harness.run.load.WaitingStore.Workload;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the rule for service tells dropped requests from those that wait for something. The
 * system properties {@code waits.seed} and {@code waits.cases} select the stores.
 */
@Tag("nightly")
class GeneratedWaitsTest {
  private static final long FIRST_SEED = Long.getLong("waits.seed", 1);
  private static final int CASES = Integer.getInteger("waits.cases", 10);
  private static final long WORKLOAD_NANOS = 30 * SECOND;
  private static final Outcome TIMEOUT =
      new Outcome.Info(new OperationError("timeout", "no answer", false));

  @ParameterizedTest
  @EnumSource(Workload.class)
  void waitsAreNotReported(Workload workload) {
    assertNoSeed(workload + " false alarms", seed -> new Run(workload, "", seed).isReported());
  }

  @ParameterizedTest
  @CsvSource({
    "TRANSACTIONS, Transaction",
    "CONTENDED_LOCK, Grant",
    "CONTENDED_LOCK, Acquire",
    "CONTENDED_LOCK, Release",
    "PRIVATE_LOCKS, Acquire",
    "QUEUE, Dequeue",
    "LOG, Poll"
  })
  void droppedRequestsAreReported(Workload workload, String dropped) {
    assertNoSeed(
        workload + " " + dropped + " misses",
        seed -> !new Run(workload, dropped, seed).isReported());
  }

  @Test
  void aHangOfAClientsFirstRequestDoesNotEndTheCheck() {
    assertThat(new Run(Workload.QUEUE, "Dequeue", 97).isReported()).isTrue();
  }

  private static void assertNoSeed(String description, LongPredicate isWrong) {
    List<Long> seeds =
        LongStream.range(FIRST_SEED, FIRST_SEED + CASES).filter(isWrong).boxed().toList();
    assertThat(seeds).as("%s: %s of %s", description, seeds.size(), CASES).isEmpty();
  }

  private static final class Run {
    private final ServiceView view = new ServiceView(SECOND);
    private final Set<String> blocking = new LinkedHashSet<>();
    private final Map<Integer, Request> pending = new LinkedHashMap<>();
    private final Set<Request> dropped = new HashSet<>();
    private final String droppedClass;
    private final SplittableRandom random;
    private final WaitingStore store;
    private final int clients;
    private final int dropOneIn;
    private long nowNanos;

    Run(Workload workload, String droppedClass, long seed) {
      this.droppedClass = droppedClass;
      this.random = new SplittableRandom(seed);
      this.store = new WaitingStore(workload, droppedClass.isEmpty(), random);
      this.clients = random.nextInt(droppedClass.isEmpty() ? 1 : 4, 13);
      this.dropOneIn = random.nextInt(10, 30);
    }

    boolean isReported() {
      while (nowNanos < WORKLOAD_NANOS) {
        tick(SECOND);
      }
      return HangFollowUp.confirms(
          view,
          clients,
          nowNanos,
          List.copyOf(blocking),
          () -> {
            tick(8 * SECOND);
            return nowNanos;
          });
    }

    private void tick(long timeoutNanos) {
      nowNanos += SECOND / 40 / clients;
      int client = random.nextInt(clients);
      Request request = pending.get(client);
      if (request == null) {
        invoke(new Request(client, store.nextOperation(client), nowNanos));
        return;
      }
      Optional<Outcome> outcome =
          dropped.contains(request) ? Optional.empty() : store.advance(request, nowNanos);
      if (outcome.isPresent()) {
        finish(request, outcome.get());
      } else if (nowNanos - request.invokedNanos >= timeoutNanos) {
        store.abandon(request, nowNanos);
        finish(request, TIMEOUT);
      }
    }

    private void invoke(Request request) {
      pending.put(request.client, request);
      observe(request, EventType.INVOKE, request.operation.value(), null);
      if (request.operation instanceof LockOperation.Acquire acquire && acquire.blocking()) {
        blocking.add(acquire.f());
      }
      boolean isSimpleTransaction =
          request.operation instanceof Operation.Transaction transaction
              && (transaction.isReadOnly() || transaction.operations().size() == 1);
      if (request.operation.getClass().getSimpleName().equals(droppedClass)
          && !isSimpleTransaction
          && random.nextInt(dropOneIn) == 0) {
        dropped.add(request);
      }
    }

    private void finish(Request request, Outcome outcome) {
      pending.remove(request.client);
      observe(
          request,
          switch (outcome) {
            case Outcome.Ok _ -> EventType.OK;
            case Outcome.Fail _ -> EventType.FAIL;
            case Outcome.Info _ -> EventType.INFO;
          },
          outcome instanceof Outcome.Ok ok ? ok.value() : request.operation.value(),
          ClientLoad.errorOf(outcome).orElse(null));
    }

    private void observe(
        Request request, EventType type, Json value, @Nullable OperationError error) {
      Operation operation = request.operation;
      view.add(
          new Event(
              nowNanos,
              request.client,
              type,
              operation.f(),
              operation.key(),
              value,
              "n1",
              error,
              null));
    }
  }
}
