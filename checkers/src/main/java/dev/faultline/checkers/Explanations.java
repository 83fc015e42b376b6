package dev.faultline.checkers;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Keeps a failure to explain an anomaly from costing the verdict, which is already known. */
public final class Explanations {
  private Explanations() {}

  /**
   * Returns the result of {@code explanation} or, if it throws, that of {@code fallback} applied to
   * a sentence that describes the failure.
   */
  public static <T> T explainOrFallback(Supplier<T> explanation, Function<String, T> fallback) {
    try {
      return explanation.get();
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      return fallback.apply(
          "the explanation of this anomaly failed ("
              + e
              + "); this is a bug in Faultline, please report it");
    }
  }

  /** Returns the result of {@code explanation}, or a sentence that says why it failed. */
  public static String sentence(Supplier<String> explanation) {
    return explainOrFallback(explanation, failure -> failure);
  }

  /** Returns the result of {@code explanation}, or one line that says why it failed. */
  public static List<String> lines(Supplier<List<String>> explanation) {
    return explainOrFallback(explanation, List::of);
  }
}
