package dev.faultline.harness.system;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A simulated network connection from clients to a node on a {@link SimulatedMachine}. */
public interface SimulatedConnection extends ClientEndpoint {

  /**
   * Delivers a request to the node and returns its response, each at most once. The stage fails
   * with an {@link UnreachableException}, with a {@link java.util.concurrent.TimeoutException}
   * after {@code timeout}, or with the failure of the node's response.
   *
   * @param request the function to apply to the node when the request arrives
   */
  <A> CompletionStage<A> call(
      Function<SimulatedNode, CompletionStage<A>> request, Duration timeout);

  /** Schedules {@code task} to run on the client side after {@code delay}. */
  void schedule(Duration delay, Runnable task);

  /** Signals that the node is down, or went down while it was processing a request. */
  final class UnreachableException extends IOException {

    private final boolean sent;

    /**
     * Creates an exception.
     *
     * @param sent whether the node may have received the request
     */
    public UnreachableException(String message, boolean sent) {
      super(message);
      this.sent = sent;
    }

    /**
     * Omits the stack trace, which is uninformative. A run creates thousands of these exceptions.
     */
    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }

    /** Returns whether the node may have received the request. */
    public boolean sent() {
      return sent;
    }
  }
}
