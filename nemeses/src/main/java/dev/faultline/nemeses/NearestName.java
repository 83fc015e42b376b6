package dev.faultline.nemeses;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests the intended name when a user misspells one. */
public final class NearestName {

  private NearestName() {}

  /**
   * Returns the candidate with the smallest edit distance to {@code input}, or empty if even that
   * one is too different to be a typo. Insertions, deletions, substitutions and transpositions of
   * adjacent characters each count as one edit.
   */
  public static Optional<String> of(String input, Collection<String> candidates) {
    return candidates.stream()
        .min(
            Comparator.<String>comparingInt(c -> distance(input, c))
                .thenComparing(Comparator.naturalOrder()))
        .filter(c -> distance(input, c) <= Math.max(1, Math.min(input.length(), 9) / 3));
  }

  /**
   * Returns the candidate that equals {@code input} if case and full-width letters are normalized,
   * and underscores and spaces are read as dashes. For example, {@code RAFT} matches {@code raft}.
   * An exact match is preferred.
   */
  public static Optional<String> matchNormalized(String input, Collection<String> candidates) {
    return candidates.contains(input)
        ? Optional.of(input)
        : candidates.stream()
            .filter(candidate -> normalize(candidate).equals(normalize(input)))
            .findFirst();
  }

  private static String normalize(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFKC)
        .strip()
        .toLowerCase(Locale.ROOT)
        .replaceAll("[_\\s]+", "-");
  }

  /** Returns {@code "; did you mean X?"} for the nearest candidate, or an empty string. */
  public static String hint(String input, Collection<String> candidates) {
    return of(input, candidates).map(name -> "; did you mean '" + name + "'?").orElse("");
  }

  /**
   * Returns a message suffix that lists all candidates, preceded by a suggestion if one is close:
   * {@code "; did you mean X? Available: X, Y"}. Empty if there are no candidates.
   */
  public static String hintWithChoices(String input, Collection<String> candidates) {
    if (candidates.isEmpty()) {
      return "";
    }
    String hint = hint(input, candidates);
    return (hint.isEmpty() ? "; available: " : hint + " Available: ")
        + String.join(", ", candidates);
  }

  /**
   * Returns the optimal string alignment distance, keeping only three rows of the dynamic
   * programming table.
   */
  private static int distance(String a, String b) {
    int[] beforeLast = new int[b.length() + 1];
    int[] last = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      last[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int[] row = new int[b.length() + 1];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replace = last[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(replace, 1 + Math.min(last[j], row[j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
        }
      }
      beforeLast = last;
      last = row;
    }
    return last[b.length()];
  }
}
