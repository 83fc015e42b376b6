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
 */
record Answer(List<Message> responses, Optional<Status> error) {

  static final Answer NONE = new Answer(List.of(), Optional.empty());

  /** A gRPC status code and its text. */
  record Status(String code, String text) {

    /** Stands for a timeout, a broken connection or the lack of a leader. */
    static final Status LOST = new Status("no answer", "");

    @Override
    public String toString() {
      return text.isEmpty() ? code : code + ": " + text;
    }
  }

  static Answer of(Message response) {
    return new Answer(List.of(response), Optional.empty());
  }

  static Answer of(Status error) {
    return new Answer(List.of(), Optional.of(error));
  }

  boolean isLost() {
    return error.equals(Optional.of(Status.LOST));
  }

  /** Returns the revision in the header of the first response; 0 if there is none. */
  long revision() {
    return responses.isEmpty() ? 0 : Messages.headerRevision(responses.getFirst());
  }
}
