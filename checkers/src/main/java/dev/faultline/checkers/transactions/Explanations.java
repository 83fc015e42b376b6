package dev.faultline.checkers.transactions;

import java.util.function.Function;
import java.util.function.Supplier;

/** Keeps a failure to explain an anomaly from costing the verdict, which is already known. */
final class Explanations {
  private Explanations() {}

  /**
   * Returns the result of {@code explanation} or, if it throws, that of {@code fallback} for a
   * sentence that says so.
   */
  static <T> T explainOrFallback(Supplier<T> explanation, Function<String, T> fallback) {
    try {
      return explanation.get();
    } catch (RuntimeException e) {
      return fallback.apply(
          "the explanation of this anomaly failed ("
              + e
              + "); this is a bug in Faultline, please report it");
    }
  }
}
