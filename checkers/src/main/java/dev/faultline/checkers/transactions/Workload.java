package dev.faultline.checkers.transactions;

import java.util.Arrays;
import java.util.Optional;

/** The kind of transactional workload, defined by its micro-operations. */
public enum Workload {
  /**
   * List-append: writes append elements to lists, and a read returns the whole list, which reveals
   * the order of its writers.
   */
  APPEND("append", "append"),
  /** Read-write registers: a write replaces a value, and a read returns one value. */
  WR("wr", "w");

  private final String optionValue;
  private final String writeFunction;

  Workload(String optionValue, String writeFunction) {
    this.optionValue = optionValue;
    this.writeFunction = writeFunction;
  }

  /** Returns the workload's name on the command line, as in Elle: {@code append} or {@code wr}. */
  public String word() {
    return optionValue;
  }

  /** Returns the name of the write micro-operation, {@code append} or {@code w}. */
  public String write() {
    return writeFunction;
  }

  /** Returns the workload whose {@link #word} is {@code word}, if there is one. */
  public static Optional<Workload> named(String word) {
    return Arrays.stream(values())
        .filter(workload -> workload.optionValue.equals(word))
        .findFirst();
  }
}
