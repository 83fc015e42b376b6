package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.plan.ProtocolEvent;
import org.jspecify.annotations.Nullable;

/**
 * One occurrence of a protocol event.
 *
 * @param peer the receiver of the message, if the event {@linkplain ProtocolEvent#hasPeer is one}
 * @param isInferred whether the status lacks the term or position that would confirm it
 */
record ProtocolObservation(
    ProtocolEvent event, String node, @Nullable String peer, boolean isInferred) {

  /** Returns a clause for users, such as {@code n2 was elected}. It claims only what was seen. */
  String describe() {
    return switch (event) {
      case CAMPAIGNING ->
          isInferred
              ? node + " contacted the follower " + peer
              : node + " asked " + peer + " for its vote";
      case VOTED -> node + " answered " + (isInferred ? "" : "the candidate ") + peer;
      case ELECTED -> node + " was elected";
      case COMMITTED ->
          isInferred ? node + " made progress as leader" : node + " committed entries";
    };
  }
}
