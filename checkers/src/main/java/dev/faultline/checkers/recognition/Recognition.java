package dev.faultline.checkers.recognition;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The models that fit a history.
 *
 * @param candidates all fitting models, strictest first, as far as they are comparable; empty if no
 *     known model fits
 * @param functions the names of the functions that clients called
 */
public record Recognition(List<Candidate> candidates, SortedSet<String> functions) {

  public Recognition {
    candidates = List.copyOf(candidates);
  }

  /** Returns a result with only {@code candidate}, for a model that the user specified. */
  public static Recognition of(Candidate candidate) {
    return new Recognition(List.of(candidate), new TreeSet<>());
  }

  public List<String> candidateNames() {
    return candidates.stream().map(Candidate::name).toList();
  }
}
