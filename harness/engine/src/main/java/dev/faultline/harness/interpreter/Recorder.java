package dev.faultline.harness.interpreter;

import dev.faultline.checkers.history.Event;
import java.io.IOException;

/**
 * Records the events of a history in the order in which it receives them.
 *
 * <p>Called only on the event loop. An invocation is recorded before it is sent and a completion
 * after it has arrived, so the recorder sees exactly the history.
 */
@FunctionalInterface
public interface Recorder extends AutoCloseable {

  /** Records {@code event}, which must not be older than the previous event. */
  void record(Event event);

  /**
   * Finishes recording and persists all events. May block.
   *
   * @throws IOException if any event was lost
   */
  @Override
  default void close() throws IOException {}
}
