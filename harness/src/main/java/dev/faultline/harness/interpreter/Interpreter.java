package dev.faultline.harness.interpreter;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.interpreter.ClientThread.ClientCloser;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Processes;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.ThreadSet;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations of a generator through clients, and records every invocation and
 * completion.
 *
 * <p>Public methods may be called from any thread. All work happens on the event loop, where the
 * returned stages also complete. One generator runs at a time. Several may run in sequence, with
 * process numbers continuing from one to the next. See the package documentation for the rules.
 */
public final class Interpreter {

  /**
   * How long a thread backs off after an operation was rejected. A dead node rejects almost
   * instantly, so its threads would otherwise be idle more often and take operations away from the
   * others.
   */
  private static final long REST_NANOS = Duration.ofMillis(100).toNanos();

  /**
   * The result of running a generator.
   *
   * @param keys all keys that its operations used, in order of first use
   * @param clientDefect a description of the first violation of the client contract; null if there
   *     was none
   */
  public record Result(SequencedSet<String> keys, @Nullable String clientDefect) {}

  private final Scheduler scheduler;
  private final Recorder recorder;
  private final RandomGenerator random;
  private final ClientCloser closer;
  private final ClientThread[] threads;
  private final ThreadSet allThreads;

  private Consumer<FinishedOperation> observer = unused -> {};
  private ThreadSet free;
  private Processes processes;
  private @Nullable Run run;
  private boolean closedForGood;

  /**
   * Creates an interpreter. No client is opened yet.
   *
   * @param clients maps a thread number to the source of that thread's clients
   * @param recorder receives every event, on the loop
   * @param random the generators' source of randomness; used only on the loop
   */
  public Interpreter(
      InterpreterSettings settings,
      Scheduler scheduler,
      IntFunction<ClientSource> clients,
      Recorder recorder,
      RandomGenerator random) {
    this.scheduler = scheduler;
    this.recorder = recorder;
    this.random = random;
    this.closer = new ClientCloser();
    this.allThreads = ThreadSet.range(0, settings.concurrency());
    this.free = allThreads;
    this.processes = Processes.initial(settings.concurrency());
    this.threads = new ClientThread[settings.concurrency()];
    for (int thread = 0; thread < threads.length; thread++) {
      threads[thread] =
          new ClientThread(scheduler, clients.apply(thread), closer, settings, thread);
    }
  }

  /** Passes every operation to {@code observer} when it ends. Call it before {@link #run}. */
  public void observe(Consumer<FinishedOperation> observer) {
    this.observer = observer;
  }

  /**
   * Runs {@code generator} until it is exhausted and all operations have completed.
   *
   * <p>If the generator or the recorder throws, the stage fails with that exception once all
   * operations have completed. It fails immediately with {@link IllegalStateException} if another
   * generator is running, or after {@link #close}.
   */
  public CompletionStage<Result> run(Generator generator) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    scheduler.post(() -> {
      if (run != null) {
        result.completeExceptionally(
            new IllegalStateException("another generator is already running"));
        return;
      }
      if (closedForGood) {
        result.completeExceptionally(new IllegalStateException("the interpreter is closed"));
        return;
      }
      run = new Run(generator, result);
      for (ClientThread thread : threads) {
        thread.prepare();
      }
      run.requestPump();
    });
    return result;
  }

  /**
   * Stops invoking operations. The running generator's stage completes once the operations in
   * progress have completed or timed out. Does nothing if no generator is running.
   */
  public void stop() {
    scheduler.post(() -> {
      if (run != null) {
        run.finish();
      }
    });
  }

  /**
   * Discards the client of every idle thread, so that its next operation uses a new connection, and
   * pins the thread to its initial node. Process numbers do not change.
   */
  public void renewClients() {
    scheduler.post(() -> free.forEach(thread -> threads[thread].settle()));
  }

  /**
   * Stops the interpreter and closes all clients permanently. The stage completes when they are
   * closed, or after {@code deadline} at the latest.
   */
  public CompletionStage<@Nullable Void> close(Duration deadline) {
    CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();
    scheduler.post(() -> {
      closedForGood = true;
      if (run != null) {
        run.finish();
      }
      for (ClientThread thread : threads) {
        thread.close();
      }
      TimedCall.begin(
          scheduler, deadline, "", closer::allClosed, (unused, unused2) -> closed.complete(null));
    });
    return closed;
  }

  private final class Run {

    private final CompletableFuture<Result> result;
    private final SequencedSet<String> keys = new LinkedHashSet<>();
    private @Nullable String clientDefect;
    private final Runnable pump = this::pump;
    private Generator generator;
    private Scheduler.@Nullable Timer wake;
    private boolean pumpRequested;
    private boolean done;
    private @Nullable Throwable defect;

    Run(Generator generator, CompletableFuture<Result> result) {
      this.generator = generator;
      this.result = result;
    }

    /**
     * Schedules a task that polls the generator. Returning to the loop for every invocation lets
     * pending completions be recorded first; otherwise the history would show concurrency that did
     * not exist.
     */
    void requestPump() {
      if (!pumpRequested) {
        pumpRequested = true;
        scheduler.post(pump);
      }
    }

    // The generator may come from a plugin, and its exceptions must not terminate the loop.
    @SuppressWarnings("CatchThrowable")
    private void pump() {
      pumpRequested = false;
      if (wake != null) {
        wake.cancel();
        wake = null;
      }
      if (done) {
        return;
      }
      try {
        Context now = context();
        switch (generator.next(now)) {
          case Step.Emit(Invocation invocation, Generator rest)
              when invocation.timeNanos() <= now.nowNanos() -> {
            generator = rest;
            invoke(invocation.thread(), invocation.operation());
            requestPump();
          }
          case Step.Emit(Invocation invocation, Generator unused) -> wakeAt(invocation.timeNanos());
          case Step.Pending(Generator rest, long untilNanos) -> {
            generator = rest;
            wakeAt(untilNanos);
          }
          case Step.Done unused -> finish();
        }
      } catch (Throwable thrown) {
        fail(thrown);
      }
    }

    private void wakeAt(long timeNanos) {
      if (timeNanos != Long.MAX_VALUE) {
        wake = scheduler.at(timeNanos, this::requestPump);
      }
    }

    private void invoke(int thread, Operation operation) {
      if (!free.contains(thread)) {
        throw new IllegalStateException(
            "the generator gave " + operation + " to thread " + thread + ", which is not free");
      }
      int process = processes.of(thread);
      long now = scheduler.nowNanos();
      record(now, thread, process, EventType.INVOKE, operation, operation.value(), null, null);
      keys.addAll(operation.keys());
      free = free.without(thread);
      threads[thread].perform(operation, ending -> ended(thread, process, operation, now, ending));
      generator =
          generator.update(context(), new OperationEvent.Invoked(now, thread, process, operation));
    }

    // As for pump().
    @SuppressWarnings("CatchThrowable")
    private void ended(
        int thread, int process, Operation operation, long invokedNanos, Completion ending) {
      long now = scheduler.nowNanos();
      clientDefect = clientDefect == null ? ending.clientDefect() : clientDefect;
      if (ending.isTurnedAway()) {
        scheduler.after(REST_NANOS, () -> rested(thread));
      } else {
        free = free.with(thread);
      }
      if (ending.isIndeterminate()) {
        processes = processes.retire(thread);
      }
      try {
        recordEnd(now, thread, process, operation, ending.outcome());
        observer.accept(
            new FinishedOperation(
                threads[thread].node(),
                threads[thread].finalNode(),
                operation,
                ending.outcome(),
                invokedNanos,
                now));
        if (!done) {
          generator =
              generator.update(
                  context(),
                  new OperationEvent.Completed(now, thread, process, operation, ending.outcome()));
        }
      } catch (Throwable thrown) {
        fail(thrown);
      }
      goOn();
    }

    private void rested(int thread) {
      free = free.with(thread);
      goOn();
    }

    private void goOn() {
      if (done) {
        finish();
      } else {
        requestPump();
      }
    }

    private void fail(Throwable thrown) {
      if (defect == null) {
        defect = thrown;
      }
      finish();
    }

    /** Stops invoking operations, and completes the result once none is in progress. */
    private void finish() {
      done = true;
      if (wake != null) {
        wake.cancel();
        wake = null;
      }
      if (free.size() < allThreads.size() || run != this) {
        return;
      }
      run = null;
      if (defect != null) {
        result.completeExceptionally(defect);
      } else {
        result.complete(new Result(keys, clientDefect));
      }
    }
  }

  private Context context() {
    return new Context(scheduler.nowNanos(), allThreads, free, processes, random);
  }

  private void recordEnd(long now, int thread, int process, Operation operation, Outcome outcome) {
    switch (outcome) {
      case Outcome.Ok(Json value, Json.@Nullable Obj meta) ->
          record(now, thread, process, EventType.OK, operation, value, null, meta);
      case Outcome.Fail(OperationError error) ->
          record(now, thread, process, EventType.FAIL, operation, operation.value(), error, null);
      case Outcome.Info(OperationError error) ->
          record(now, thread, process, EventType.INFO, operation, operation.value(), error, null);
    }
  }

  private void record(
      long now,
      int thread,
      int process,
      EventType type,
      Operation operation,
      Json value,
      @Nullable OperationError error,
      Json.@Nullable Obj meta) {
    String node = type == EventType.INVOKE ? threads[thread].node() : threads[thread].finalNode();
    recorder.record(
        new Event(now, process, type, operation.f(), operation.key(), value, node, error, meta));
  }
}
