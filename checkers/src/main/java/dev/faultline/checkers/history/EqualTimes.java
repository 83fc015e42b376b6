package dev.faultline.checkers.history;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects an order of events that their times do not justify.
 *
 * <p>If two clients each complete an operation and invoke the next at the same time, every sequence
 * of these events also orders an operation of one client before one of the other. Making all four
 * concurrent instead loses each client's own order. The first can give a false violation, and the
 * second can hide a real one, so both are checked.
 */
final class EqualTimes {

  /** Marks converted events whose order at equal times is uncertain. */
  static final Doubt DOUBT =
      new Doubt("operations with equal times may have been concurrent", /* ofValid= */ false);

  /** Marks a file of events that may have been merged from several logs by their times. */
  static final Doubt DOUBT_OF_LINES =
      new Doubt(
          "events with equal times may be out of order; if they are not, add an index to each",
          /* ofValid= */ false);

  private final Set<Object> clientsWithCompletion = new HashSet<>();
  private long time;
  private boolean ordersClients;

  /** Returns whether checking the events in two orders settles {@code doubt}. */
  static boolean isCauseOf(@Nullable Doubt doubt) {
    return DOUBT.equals(doubt) || DOUBT_OF_LINES.equals(doubt);
  }

  /** Adds the next event in the order of the times. */
  void add(Event event, Object client) {
    if (event.timeNanos() != time) {
      time = event.timeNanos();
      clientsWithCompletion.clear();
    }
    if (event.type() == EventType.OK || event.type() == EventType.FAIL) {
      clientsWithCompletion.add(client);
    } else if (event.type() == EventType.INVOKE) {
      ordersClients |=
          clientsWithCompletion.size() > (clientsWithCompletion.contains(client) ? 1 : 0);
    }
  }

  /** Returns whether a completion came before another client's invocation with the same time. */
  boolean ordersClients() {
    return ordersClients;
  }

  /** Returns the events with each client's own order, if {@code history} has given that up. */
  static Optional<History> inClientOrder(History history) {
    return history.otherOrder().filter(OtherOrder::isStricter).map(OtherOrder::history);
  }
}
