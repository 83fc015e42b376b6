package dev.faultline.harness.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous call with a timeout. The call may complete on any thread, or never. Its result or
 * timeout is delivered once, as a scheduler task, no later than the deadline. Calls must be started
 * and abandoned from tasks of that scheduler.
 */
public final class TimedCall<T> {

  /** The callback for a call's result. */
  @FunctionalInterface
  public interface Answer<T> {

    /** Receives the result or the failure; {@code error} is null if the call succeeded. */
    void take(@Nullable T value, @Nullable Throwable error);
  }

  private final Answer<T> answer;
  private final Consumer<T> late;
  private final Scheduler.Timer deadline;
  private boolean over;

  private TimedCall(
      Scheduler scheduler, Duration patience, String overdue, Answer<T> answer, Consumer<T> late) {
    this.answer = answer;
    this.late = late;
    this.deadline =
        scheduler.after(
            patience.toNanos(),
            () -> take(null, new OverdueException(overdue + patience.toMillis() + " ms")));
  }

  /**
   * Starts a call.
   *
   * @param overdue the start of the message of the {@link OverdueException} raised after {@code
   *     patience}; the duration is appended
   * @param call starts the call; an exception that it throws is delivered as the failure
   * @param late receives a result that arrives after the call has timed out or been abandoned
   */
  @SuppressWarnings("CatchThrowable") // A plug-in may throw anything.
  public static <T> TimedCall<T> begin(
      Scheduler scheduler,
      Duration patience,
      String overdue,
      Supplier<CompletionStage<T>> call,
      Answer<T> answer,
      Consumer<T> late) {
    TimedCall<T> begun = new TimedCall<>(scheduler, patience, overdue, answer, late);
    try {
      call.get().whenComplete((value, error) -> scheduler.post(() -> begun.take(value, error)));
    } catch (Throwable thrown) {
      scheduler.post(() -> begun.take(null, thrown));
    }
    return begun;
  }

  /** Starts a call whose late result needs no cleanup and is ignored. */
  public static <T> void begin(
      Scheduler scheduler,
      Duration patience,
      String overdue,
      Supplier<CompletionStage<T>> call,
      Answer<T> answer) {
    begin(scheduler, patience, overdue, call, answer, unused -> {});
  }

  /**
   * Starts a call and returns a stage for its result. After {@code patience}, the stage fails with
   * an {@link OverdueException} saying that {@code what} took too long.
   */
  public static <T> CompletableFuture<T> within(
      Scheduler scheduler, Duration patience, String what, Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> inTime = new CompletableFuture<>();
    begin(
        scheduler,
        patience,
        what + " took longer than ",
        call,
        (value, error) -> {
          if (error != null) {
            inTime.completeExceptionally(error);
          } else {
            inTime.complete(value);
          }
        });
    return inTime;
  }

  /** Abandons the call. A result that arrives afterwards is treated as late. */
  public void giveUp() {
    over = true;
    deadline.cancel();
  }

  private void take(@Nullable T value, @Nullable Throwable error) {
    if (!over) {
      giveUp();
      answer.take(value, error);
    } else if (value != null) {
      late.accept(value);
    }
  }

  /** Signals a timeout. It has no stack trace, because a run creates thousands of them. */
  public static final class OverdueException extends TimeoutException {

    private static final long serialVersionUID = 1L;

    public OverdueException(String message) {
      super(message);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }
}
