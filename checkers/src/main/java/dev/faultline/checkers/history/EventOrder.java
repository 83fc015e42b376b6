package dev.faultline.checkers.history;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Selects what determines the order of events in a history whose timestamps go backwards. */
public enum EventOrder {
  /** File order: the writer observed the events in this order. */
  FILE("file"),
  /**
   * Timestamp order: events were written late, for example both events of an operation at its
   * completion.
   */
  TIME("time");

  private final String word;

  EventOrder(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  public static Optional<EventOrder> named(String word) {
    return Arrays.stream(values()).filter(order -> order.word.equals(word)).findFirst();
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(EventOrder::word).toList();
  }
}
