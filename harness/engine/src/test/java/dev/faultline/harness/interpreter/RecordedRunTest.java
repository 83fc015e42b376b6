package dev.faultline.harness.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.RealScheduler;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.register.RegisterWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real loop, clients that answer on threads of their own, and the file read back. */
class RecordedRunTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final int OPERATIONS = 20_000;

  private final ConcurrentLinkedQueue<Throwable> defects = new ConcurrentLinkedQueue<>();

  @Test
  @Tag("nightly")
  void theFileMatchesTheExecutedOperations(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("history.ndjson");
    RegisterWorkload workload =
        new RegisterWorkload(1, 200, RegisterWorkload.Values.UNIQUE, 0.5, 2);
    Generator main = workload.mainPhase(NODES, 6).limit(OPERATIONS);
    InterpreterSettings settings =
        new InterpreterSettings(NODES, 6, Duration.ofSeconds(30), ClientRouting.PINNED);
    int keys;
    ThreadedClients clients = new ThreadedClients();
    try (RealScheduler loop = RealScheduler.start("test-loop", defects::add);
        HistoryRecorder recorder = HistoryRecorder.create(file, defects::add);
        clients) {
      ClientSource source = new ClientSource(clients, Duration.ofSeconds(30));
      Interpreter interpreter =
          new Interpreter(settings, loop, _ -> source, recorder, new SplittableRandom(1));
      Interpreter.Result first =
          interpreter.run(main).toCompletableFuture().get(60, TimeUnit.SECONDS);
      interpreter.renewClients();
      keys = first.keys().size();
      interpreter
          .run(workload.finalPhase(NODES, first.keys()))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      interpreter.close(Duration.ofSeconds(10)).toCompletableFuture().get(60, TimeUnit.SECONDS);
      assertThat(clients.open).hasValue(0);
    }
    assertThat(defects).isEmpty();
    History history = HistoryReader.read(file);
    assertThat(history.size()).isEqualTo(2 * (OPERATIONS + 3 * keys));
    Map<EventType, Long> counts = new EnumMap<>(EventType.class);
    for (int i = 0; i < history.size(); i++) {
      counts.merge(history.type(i), 1L, Long::sum);
      assertThat(history.counterpart(i)).isNotNegative();
      assertThat(history.node(i)).isEqualTo("n" + (history.process(i) % 3 + 1));
      assertThat(i == 0 || history.timeNanos(i) >= history.timeNanos(i - 1)).isTrue();
    }
    assertThat(counts.get(EventType.INFO)).isEqualTo(clients.invoked.get() / 100);
  }

  /** Clients that answer from another thread; every hundredth write is lost. */
  private static final class ThreadedClients implements ClientFactory {

    final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger invoked = new AtomicInteger();

    @Override
    public Set<Class<? extends Operation>> supports() {
      return Set.of(Operation.Read.class, Operation.Write.class, Operation.CompareAndSet.class);
    }

    @Override
    public CompletionStage<Client> open(String node) {
      return CompletableFuture.supplyAsync(() -> {
        open.incrementAndGet();
        return new ThreadedClient();
      });
    }

    @Override
    public void close() {}

    private final class ThreadedClient implements Client {

      @Override
      public CompletionStage<Outcome> invoke(Operation operation) {
        return CompletableFuture.supplyAsync(() ->
            !operation.isReadOnly() && invoked.incrementAndGet() % 100 == 0
                ? new Outcome.Info(new OperationError("lost", "no answer", false))
                : new Outcome.Ok(operation.value(), null));
      }

      @Override
      public CompletionStage<Void> close() {
        open.decrementAndGet();
        return CompletableFuture.allOf();
      }
    }
  }
}
