package dev.faultline.harness.system.client;

import dev.faultline.checkers.Labelled;
import java.util.Arrays;
import java.util.Optional;

/** The error codes of Maelstrom's protocol. */
enum ErrorCode implements Labelled {
  TIMEOUT(0),
  NODE_NOT_FOUND(1),
  NOT_SUPPORTED(10),
  TEMPORARILY_UNAVAILABLE(11),
  MALFORMED_REQUEST(12),
  CRASH(13),
  ABORT(14),
  KEY_DOES_NOT_EXIST(20),
  KEY_ALREADY_EXISTS(21),
  PRECONDITION_FAILED(22),
  TXN_CONFLICT(30);

  private final int number;

  ErrorCode(int number) {
    this.number = number;
  }

  /** Returns the code with this number; empty for one that a program has defined itself. */
  static Optional<ErrorCode> of(long number) {
    return Arrays.stream(values()).filter(code -> code.number == number).findFirst();
  }

  /** Returns whether the operation has not taken effect, and never will. */
  boolean isDefinite() {
    return this != TIMEOUT && this != CRASH;
  }

  /** Returns whether the error is about the data, which shows that the connection works. */
  boolean concernsData() {
    return number >= KEY_DOES_NOT_EXIST.number;
  }
}
