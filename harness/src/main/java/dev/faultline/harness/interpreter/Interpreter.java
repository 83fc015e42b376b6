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
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Does what a generator says, by way of clients, and has all of it recorded.
 *
 * <p>Public methods may be called from any thread; everything happens on the loop. Stages that they
 * return complete on the loop. One generator runs at a time; several may follow one another, and
 * process numbers go on from one to the next. See the package's description for the rules.
 */
public final class Interpreter {

  /**
   * How long a thread rests after an operation was turned away. A dead node refuses in no time; its
   * threads would else be free more often than all others and take their turns.
   */
  private static final long REST_NANOS = Duration.ofMillis(100).toNanos();

  /**
   * What the operations of a generator were about, and how well clients kept their contract.
   *
   * @param keys every key, in the order of their first use
   * @param clientDefect the first breach of the contract, for people; null if there was none
   */
  public record Result(SequencedSet<String> keys, @Nullable String clientDefect) {}

  private final Scheduler scheduler;
  private final Recorder recorder;
  private final RandomGenerator random;
  private final ClientCloser closer;
  private final ClientThread[] threads;
  private final ThreadSet allThreads;

  private ThreadSet free;
  private Processes processes;
  private @Nullable Run run;
  private boolean closedForGood;

  /**
   * Makes an interpreter. It opens no client yet.
   *
   * @param clients where the clients of each thread come from, by its number
   * @param recorder is told every event, on the loop
   * @param random where the generators' chance comes from; used on the loop only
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

  /**
   * Runs {@code generator} until it is done and every operation has ended.
   *
   * <p>The stage completes exceptionally with what the generator or the recorder threw, once every
   * operation has ended; or at once with {@link IllegalStateException} while another one runs, or
   * after {@link #close}.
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
   * Invokes nothing more. What is under way ends by itself or by its deadline, and then the run's
   * stage completes. Does nothing if nothing runs.
   */
  public void stop() {
    scheduler.post(() -> {
      if (run != null) {
        run.finish();
      }
    });
  }

  /**
   * Lets go of the client of every idle thread, so that its next operation goes over a fresh
   * connection, and all that follow to the thread's first node. Processes stay who they are.
   */
  public void renewClients() {
    scheduler.post(() -> free.forEach(thread -> threads[thread].settle()));
  }

  /**
   * Stops, and lets go of every client for good. Completes when all are closed, and after {@code
   * deadline} in any case.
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
     * Asks the generator in a later task. Going through the loop for every single invocation lets
     * completions that have arrived meanwhile come first: else the history would show operations as
     * concurrent that were not.
     */
    void requestPump() {
      if (!pumpRequested) {
        pumpRequested = true;
        scheduler.post(pump);
      }
    }

    // A generator comes from a plug-in perhaps; what it throws must not end the loop.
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
      threads[thread].perform(operation, ending -> ended(thread, process, operation, ending));
      generator =
          generator.update(context(), new OperationEvent.Invoked(now, thread, process, operation));
    }

    // As for pump().
    @SuppressWarnings("CatchThrowable")
    private void ended(int thread, int process, Operation operation, Completion ending) {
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

    /** Invokes nothing any more; ends the run once nothing is under way. */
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
    String node = threads[thread].node();
    recorder.record(
        new Event(now, process, type, operation.f(), operation.key(), value, node, error, meta));
  }
}
