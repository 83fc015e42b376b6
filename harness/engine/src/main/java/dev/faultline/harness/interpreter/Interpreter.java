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
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
  private static final long BACKOFF_NANOS = Duration.ofMillis(100).toNanos();

  /**
   * The result of running a generator.
   *
   * @param keys all keys that its operations used, in order of first use
   * @param rest returns the generator with which a stopped run continues
   */
  public record Result(SequencedSet<String> keys, Supplier<Generator> rest) {}

  private final Scheduler scheduler;
  private final Recorder recorder;
  private final RandomGenerator random;
  private final ClientCloser closer;
  private final ClientThread[] threads;
  private final ThreadSet allThreads;

  private Consumer<FinishedOperation> observer = _ -> {};
  private Predicate<FinishedOperation> needsNewClient = _ -> false;
  private ThreadSet freeThreads;
  private Processes processes;
  private @Nullable GeneratorRun run;
  private boolean isClosed;

  /**
   * Creates an interpreter. No client is opened yet.
   *
   * @param clients maps a thread number to the source of that thread's next client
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
    this.freeThreads = allThreads;
    this.processes = Processes.initial(settings.concurrency());
    this.threads = new ClientThread[settings.concurrency()];
    for (int thread = 0; thread < threads.length; thread++) {
      int index = thread;
      threads[thread] =
          new ClientThread(scheduler, () -> clients.apply(index), closer, settings, thread);
    }
  }

  /** Passes every operation to {@code observer} when it ends. Call it before {@link #run}. */
  public void observe(Consumer<FinishedOperation> observer) {
    this.observer = observer;
  }

  /**
   * Also discards a client after an operation that passes {@code test}. Call it before {@link
   * #run}.
   */
  public void reconnectAfter(Predicate<FinishedOperation> test) {
    needsNewClient = test;
  }

  /** Like {@link #renewClients}, but does not change the threads' nodes. */
  public void reconnect() {
    scheduler.post(() -> freeThreads.forEach(thread -> threads[thread].dropClient()));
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
      if (isClosed) {
        result.completeExceptionally(new IllegalStateException("the interpreter is closed"));
        return;
      }
      run = new GeneratorRun(generator, result);
      for (ClientThread thread : threads) {
        thread.ensureClient();
      }
      run.requestPoll();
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
    scheduler.post(() -> freeThreads.forEach(thread -> threads[thread].pinToInitialNode()));
  }

  /** Lets roaming clients switch nodes again after {@link #renewClients}. */
  public void resumeRoaming() {
    scheduler.post(() -> freeThreads.forEach(thread -> threads[thread].resumeRoaming()));
  }

  /**
   * Stops the interpreter and closes all clients permanently. The stage completes when they are
   * closed, or after {@code deadline} at the latest.
   */
  public CompletionStage<@Nullable Void> close(Duration deadline) {
    CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();
    scheduler.post(() -> {
      isClosed = true;
      if (run != null) {
        run.finish();
      }
      for (ClientThread thread : threads) {
        thread.close();
      }
      TimedCall.start(scheduler, deadline, "", closer::allClosed, (_, _) -> closed.complete(null));
    });
    return closed;
  }

  private final class GeneratorRun {

    private final CompletableFuture<Result> result;
    private final SequencedSet<String> keys = new LinkedHashSet<>();
    private final List<OperationEvent> eventsAfterStop = new ArrayList<>();
    private final Runnable pollGenerator = this::pollGenerator;
    private Generator generator;
    private Scheduler.@Nullable Timer wakeTimer;
    private boolean pollRequested;
    private boolean stoppedInvoking;
    private @Nullable Throwable failure;

    GeneratorRun(Generator generator, CompletableFuture<Result> result) {
      this.generator = generator;
      this.result = result;
    }

    /**
     * Schedules a task that polls the generator. Returning to the loop for every invocation lets
     * pending completions be recorded first; otherwise the history would show concurrency that did
     * not exist.
     */
    void requestPoll() {
      if (!pollRequested) {
        pollRequested = true;
        scheduler.post(pollGenerator);
      }
    }

    // The generator may come from a plugin, and its exceptions must not terminate the loop.
    @SuppressWarnings("CatchThrowable")
    private void pollGenerator() {
      pollRequested = false;
      if (wakeTimer != null) {
        wakeTimer.cancel();
        wakeTimer = null;
      }
      if (stoppedInvoking) {
        return;
      }
      try {
        Context now = context();
        switch (generator.next(now)) {
          case Step.Emit(Invocation invocation, Generator rest)
              when invocation.timeNanos() <= now.nowNanos() -> {
            generator = rest;
            invoke(invocation.thread(), invocation.operation());
            requestPoll();
          }
          case Step.Emit(Invocation invocation, Generator _) ->
              schedulePollAt(invocation.timeNanos());
          case Step.Pending(Generator rest, long untilNanos) -> {
            generator = rest;
            schedulePollAt(untilNanos);
          }
          case Step.Done _ -> finish();
        }
      } catch (Throwable thrown) {
        fail(thrown);
      }
    }

    private void schedulePollAt(long timeNanos) {
      if (timeNanos != Long.MAX_VALUE) {
        wakeTimer = scheduler.at(timeNanos, this::requestPoll);
      }
    }

    private void invoke(int thread, Operation operation) {
      if (!freeThreads.contains(thread)) {
        throw new IllegalStateException(
            "the generator gave " + operation + " to thread " + thread + ", which is not free");
      }
      int process = processes.of(thread);
      long now = scheduler.nowNanos();
      record(now, thread, process, EventType.INVOKE, operation, operation.value(), null, null);
      keys.addAll(operation.keys());
      freeThreads = freeThreads.without(thread);
      threads[thread].perform(
          operation, completion -> onCompleted(thread, process, operation, now, completion));
      generator =
          generator.update(context(), new OperationEvent.Invoked(now, thread, process, operation));
    }

    // As for pollGenerator().
    @SuppressWarnings("CatchThrowable")
    private void onCompleted(
        int thread, int process, Operation operation, long invokedNanos, Completion completion) {
      long now = scheduler.nowNanos();

      if (completion.isRejected()) {
        scheduler.after(BACKOFF_NANOS, () -> onBackoffExpired(thread));
      } else {
        freeThreads = freeThreads.with(thread);
      }
      if (completion.isIndeterminate()) {
        processes = processes.retire(thread);
      }
      try {
        recordCompletion(now, thread, process, operation, completion.outcome());
        FinishedOperation finished =
            new FinishedOperation(
                threads[thread].node(),
                threads[thread].finalNode(),
                operation,
                completion.outcome(),
                invokedNanos,
                now);
        observer.accept(finished);
        if (needsNewClient.test(finished)) {
          threads[thread].dropClient();
        }
        OperationEvent event =
            new OperationEvent.Completed(now, thread, process, operation, completion.outcome());
        if (stoppedInvoking) {
          eventsAfterStop.add(event);
        } else {
          generator = generator.update(context(), event);
        }
      } catch (Throwable thrown) {
        fail(thrown);
      }
      continueOrFinish();
    }

    private void onBackoffExpired(int thread) {
      freeThreads = freeThreads.with(thread);
      continueOrFinish();
    }

    private void continueOrFinish() {
      if (stoppedInvoking) {
        finish();
      } else {
        requestPoll();
      }
    }

    private void fail(Throwable thrown) {
      if (failure == null) {
        failure = thrown;
      }
      finish();
    }

    /** Stops invoking operations, and completes the result once none is in progress. */
    private void finish() {
      stoppedInvoking = true;
      if (wakeTimer != null) {
        wakeTimer.cancel();
        wakeTimer = null;
      }
      if (freeThreads.size() < allThreads.size() || run != this) {
        return;
      }
      run = null;
      if (failure != null) {
        result.completeExceptionally(failure);
      } else {
        result.complete(new Result(keys, this::rest));
      }
    }

    private Generator rest() {
      Generator rest = generator;
      for (OperationEvent event : eventsAfterStop) {
        rest = rest.update(context(), event);
      }
      return rest;
    }
  }

  private Context context() {
    return new Context(scheduler.nowNanos(), allThreads, freeThreads, processes, random);
  }

  private void recordCompletion(
      long now, int thread, int process, Operation operation, Outcome outcome) {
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
