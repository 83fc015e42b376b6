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

  private final String label;

  EventOrder(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  public static Optional<EventOrder> fromLabel(String label) {
    return Arrays.stream(values()).filter(order -> order.label.equals(label)).findFirst();
  }

  public static List<String> labels() {
    return Arrays.stream(values()).map(EventOrder::label).toList();
  }
}
