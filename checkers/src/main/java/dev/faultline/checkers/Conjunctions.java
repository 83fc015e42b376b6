package dev.faultline.checkers;

import java.util.List;

/** Formats lists for use in a sentence. */
public final class Conjunctions {

  private Conjunctions() {}

  /** Joins {@code items} as in "a, b and c". */
  public static String and(List<String> items) {
    int last = items.size() - 1;
    return last < 1
        ? String.join("", items)
        : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
  }
}
