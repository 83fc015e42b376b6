package dev.faultline.nemeses;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Suggests the intended name when a user misspells one. */
public final class NearestName {

  private static final DamerauLevenshteinDistance DISTANCE = new DamerauLevenshteinDistance();

  private NearestName() {}

  /**
   * Returns the candidate with the smallest edit distance to {@code input}, or empty if even that
   * one is too different to be a typo. Insertions, deletions, substitutions and transpositions of
   * adjacent characters each count as one edit.
   */
  public static Optional<String> of(String input, Collection<String> candidates) {
    return candidates.stream()
        .min(
            Comparator.<String>comparingInt(c -> DISTANCE.apply(input, c))
                .thenComparing(Comparator.naturalOrder()))
        .filter(c -> DISTANCE.apply(input, c) <= Math.max(1, Math.min(input.length(), 9) / 3));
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
}
