package dev.faultline.checkers.recognition;

import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Detects objects that returned data before any client had changed them. Most models start empty,
 * and for such a history that is only a guess.
 */
final class PreexistingData {
  private static final int MAX_KEYS = 50_000;

  /** The models that always start empty. */
  private static final Set<String> START_EMPTY =
      Set.of(
          "counter",
          "number-register",
          "set",
          "append-kv",
          "map",
          "queue",
          "unordered-queue",
          "stack");

  /** The keys that were changed, or found empty. */
  private final Set<String> classifiedKeys = new HashSet<>();

  private boolean sawPreexistingData;

  /** Records an invocation or, if {@code isResult} is set, an {@code ok} completion. */
  void observe(boolean isResult, String f, String key, Json value) {
    boolean isRead =
        switch (f) {
          case "read", "dequeue", "drain", "pop" -> true;
          default -> false;
        };
    if (isRead == isResult && classifiedKeys.size() < MAX_KEYS && classifiedKeys.add(key)) {
      sawPreexistingData |=
          isResult && !InitialValue.isEmptyValue(StructuredValues.unwrapped(value));
    }
  }

  /** Returns whether {@code candidates} could reject the history merely because of earlier data. */
  boolean mayContradict(List<Candidate> candidates) {
    return sawPreexistingData
        && candidates.stream()
            .anyMatch(each -> START_EMPTY.contains(each.name().replaceFirst("=.*", "")));
  }

  /** Returns {@code candidate} with a reason that states its assumption. */
  static Candidate initiallyEmpty(Candidate candidate) {
    return candidate instanceof Candidate.Linearizable(String name, String reason)
        ? new Candidate.Linearizable(name, reason + "; no data from before the history")
        : candidate;
  }
}
