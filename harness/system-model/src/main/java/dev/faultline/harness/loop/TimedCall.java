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
  public interface Callback<T> {

    /** Receives the result or the failure; {@code error} is null if the call succeeded. */
    void complete(@Nullable T value, @Nullable Throwable error);
  }

  private final Callback<T> callback;
  private final Consumer<T> onLateResult;
  private final Scheduler.Timer timeoutTimer;
  private boolean finished;

  private TimedCall(
      Scheduler scheduler,
      Duration timeout,
      String timeoutMessage,
      Callback<T> callback,
      Consumer<T> onLateResult) {
    this.callback = callback;
    this.onLateResult = onLateResult;
    this.timeoutTimer =
        scheduler.after(
            timeout.toNanos(),
            () ->
                complete(null, new OverdueException(timeoutMessage + timeout.toMillis() + " ms")));
  }

  /**
   * Starts a call.
   *
   * @param timeoutMessage the start of the message of the {@link OverdueException} raised after
   *     {@code timeout}; the duration is appended
   * @param call starts the call; an exception that it throws is delivered as the failure
   * @param onLateResult receives a result that arrives after the call has timed out or been
   *     abandoned
   */
  @SuppressWarnings("CatchThrowable") // A plug-in may throw anything.
  public static <T> TimedCall<T> start(
      Scheduler scheduler,
      Duration timeout,
      String timeoutMessage,
      Supplier<CompletionStage<T>> call,
      Callback<T> callback,
      Consumer<T> onLateResult) {
    TimedCall<T> timedCall =
        new TimedCall<>(scheduler, timeout, timeoutMessage, callback, onLateResult);
    try {
      call.get()
          .whenComplete((value, error) -> scheduler.post(() -> timedCall.complete(value, error)));
    } catch (Throwable thrown) {
      scheduler.post(() -> timedCall.complete(null, thrown));
    }
    return timedCall;
  }

  /** Starts a call whose late result needs no cleanup and is ignored. */
  public static <T> void start(
      Scheduler scheduler,
      Duration timeout,
      String timeoutMessage,
      Supplier<CompletionStage<T>> call,
      Callback<T> callback) {
    start(scheduler, timeout, timeoutMessage, call, callback, _ -> {});
  }

  /**
   * Starts a call and returns a stage for its result. After {@code timeout}, the stage fails with
   * an {@link OverdueException} saying that {@code description} took too long.
   */
  public static <T> CompletableFuture<T> withTimeout(
      Scheduler scheduler,
      Duration timeout,
      String description,
      Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    start(
        scheduler,
        timeout,
        description + " took longer than ",
        call,
        (value, error) -> {
          if (error != null) {
            result.completeExceptionally(error);
          } else {
            result.complete(value);
          }
        });
    return result;
  }

  /** Abandons the call. A result that arrives afterwards is treated as late. */
  public void abandon() {
    finished = true;
    timeoutTimer.cancel();
  }

  private void complete(@Nullable T value, @Nullable Throwable error) {
    if (!finished) {
      abandon();
      callback.complete(value, error);
    } else if (value != null) {
      onLateResult.accept(value);
    }
  }

  /** Signals a timeout. It has no stack trace, because a run creates thousands of them. */
  public static final class OverdueException extends TimeoutException {

    public OverdueException(String message) {
      super(message);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }
}
