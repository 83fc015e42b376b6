package dev.faultline.harness.loop;

import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Creates and unwraps the failures of completion stages. */
public final class StageFailure {

  /**
   * A wrapper without a stack trace. A stage wraps each failure that is not already wrapped before
   * it propagates it. A simulation has thousands of failures, and the wrapper's stack trace is
   * uninformative.
   */
  private static final class Wrapped extends CompletionException {

    Wrapped(Throwable cause) {
      super(cause);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  private StageFailure() {}

  /**
   * Completes {@code stage} exceptionally with {@code cause}, without the cost of another stack
   * trace.
   */
  public static void fail(CompletableFuture<?> stage, Throwable cause) {
    stage.completeExceptionally(cause instanceof CompletionException ? cause : new Wrapped(cause));
  }

  /**
   * Returns whether {@code failure} is a timeout, meaning that nothing came back. A refused or
   * reset connection is a response, from the peer or the near end of the path, and so does not show
   * that the path is silent.
   */
  public static boolean isTimeout(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : cause(failure);
    return cause instanceof TimeoutException || cause instanceof SocketTimeoutException;
  }

  /** Returns a human-readable message for the unwrapped cause of {@code failure}. */
  public static String message(Throwable failure) {
    Throwable cause = cause(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Returns the original failure, without any {@code CompletionException} wrappers. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
