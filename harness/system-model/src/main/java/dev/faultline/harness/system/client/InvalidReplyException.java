package dev.faultline.harness.system.client;

/** Thrown if a line of a client program's output violates the protocol. */
final class InvalidReplyException extends RuntimeException {

  /** Creates an exception whose {@code problem} continues the words "the client program". */
  InvalidReplyException(String problem) {
    super(problem);
  }
}
