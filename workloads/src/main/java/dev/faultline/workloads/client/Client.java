package dev.faultline.workloads.client;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Executes the operations of one logical process, one at a time, against one node of the system
 * under test.
 *
 * <p>No method may block or sleep. The returned stages may complete on any thread, and must
 * complete normally. An exception from {@link #invoke} is a bug in the client, and is recorded as
 * an indeterminate outcome.
 */
public interface Client {

  /**
   * Sends {@code operation} and returns its outcome. The operation is sent at most once and never
   * retried.
   */
  CompletionStage<Outcome> invoke(Operation operation);

  /**
   * Returns the node to which the last completed operation was finally sent, if it was redirected.
   * The history records that node with the completion. May be called from any thread.
   */
  default Optional<String> redirectedTo() {
    return Optional.empty();
  }

  /**
   * Returns whether this client also accepts writes while others are in flight. Only writes that
   * are not part of the history are sent in that way.
   */
  default boolean pipelinesWrites() {
    return false;
  }

  /**
   * Releases this client's resources. Idempotent; may be called while an operation is in flight.
   */
  CompletionStage<Void> close();
}
