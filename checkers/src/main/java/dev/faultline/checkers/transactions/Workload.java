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

  private final String word;
  private final String write;

  Workload(String word, String write) {
    this.word = word;
    this.write = write;
  }

  /** Returns the name by which users choose it. */
  public String word() {
    return word;
  }

  /** Returns the name of the write micro-operation, {@code append} or {@code w}. */
  public String write() {
    return write;
  }

  /** Returns the workload called {@code word}. */
  public static Optional<Workload> named(String word) {
    return Arrays.stream(values()).filter(workload -> workload.word.equals(word)).findFirst();
  }
}
