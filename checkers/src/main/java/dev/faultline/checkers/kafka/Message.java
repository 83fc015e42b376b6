package dev.faultline.checkers.kafka;

import dev.faultline.checkers.json.Json;

/**
 * The known state of one message in a partition. Events are given as history indexes, or -1 if
 * there is none.
 */
final class Message {
  final Json value;
  int sendEvent = -1;
  boolean acknowledged;

  /** Whether every attempt to send it failed. */
  boolean failed = true;

  /** Whether clients sent it more than once, so that duplicates are legitimate. */
  boolean sentRepeatedly;

  /** Whether it appeared at two offsets although it was sent only once. */
  boolean duplicated;

  long offset = LogOperation.UNKNOWN_OFFSET;

  /** The first event that reported its offset. */
  int offsetEvent = -1;

  /** The completion of the first operation that polled it and did not abort. */
  int pollEvent = -1;

  /** Whether an aborted operation polled it. */
  boolean polledByAborted;

  boolean lost;

  Message(Json value) {
    this.value = value;
  }
}
