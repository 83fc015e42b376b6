package dev.faultline.harness.differential;

import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;

/**
 * A server's normalized answer to one step.
 *
 * @param responses for the creation of a watch, also all of its events, with one response per
 *     revision
 * @param error how the call or the stream failed, if it did
 * @param splitsRevision whether the events of one revision arrived in separate responses, which
 *     {@code responses} has joined
 */
record Answer(List<Message> responses, Optional<Status> error, boolean splitsRevision) {

  static final Answer NONE = new Answer(List.of(), Optional.empty(), false);

  /** A gRPC status code and its text. */
  record Status(String code, String text) {

    /** Stands for a timeout, a broken connection or the lack of a leader. */
    static final Status LOST = new Status("no answer", "");

    /** The outcomes of {@link Step.Action#AWAIT_EXPIRY} if the lease did not last long enough. */
    static final Status EXPIRED_BEFORE_TTL = new Status("early expiry", "before the granted TTL");

    static final Status EXPIRED_DESPITE_RENEWAL = new Status("early expiry", "despite the renewal");

    /** The outcome of {@link Step.Action#RENEW_TWICE} if the stream ends or stays silent. */
    static final Status NO_SECOND_RESPONSE = new Status("no second response", "");

    @Override
    public String toString() {
      return text.isEmpty() ? code : code + ": " + text;
    }
  }

  static Answer of(Message response) {
    return new Answer(List.of(response), Optional.empty(), false);
  }

  static Answer of(Status error) {
    return new Answer(List.of(), Optional.of(error), false);
  }

  boolean isLost() {
    return error.equals(Optional.of(Status.LOST));
  }

  boolean isCompacted() {
    return error.filter(status -> status.text.endsWith("has been compacted")).isPresent();
  }

  /** Returns the revision in the header of the first response; 0 if there is none. */
  long revision() {
    return responses.isEmpty() ? 0 : Messages.headerRevision(responses.getFirst());
  }
}
