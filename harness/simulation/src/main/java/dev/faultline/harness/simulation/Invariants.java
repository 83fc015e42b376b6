package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.SafetyInvariant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The cluster-wide state for checking internal invariants, which clients cannot observe. */
final class Invariants {

  /** The recorded facts by invariant and subject. Never iterated. */
  private final Map<SafetyInvariant, Map<Object, Object>> facts = new HashMap<>();

  /** The cluster's single instance of each type that the nodes share. */
  private final Map<Class<?>, Object> shared = new HashMap<>();

  /**
   * Records a fact, and checks that it agrees with any earlier fact about the same subject. Returns
   * the number of facts for this invariant if the fact is new, or else 0.
   *
   * @throws InvariantViolationException if a different fact has been recorded
   */
  int assertAgreement(SafetyInvariant invariant, Object subject, Object fact) {
    Map<Object, Object> factsBySubject = facts.computeIfAbsent(invariant, _ -> new HashMap<>());
    Object previous = factsBySubject.putIfAbsent(subject, fact);
    if (previous == null) {
      return factsBySubject.size();
    }
    if (!previous.equals(fact)) {
      throw new InvariantViolationException(
          invariant,
          "for " + subject + " there are " + previous + " and " + fact,
          subject instanceof SafetyInvariant.Subject typedSubject
              ? typedSubject.about()
              : About.NOTHING);
    }
    return 0;
  }

  /**
   * Returns the cluster's single instance of {@code type}, creating it with {@code factory} if
   * necessary.
   */
  <T> T shared(Class<T> type, Supplier<T> factory) {
    return type.cast(shared.computeIfAbsent(type, _ -> factory.get()));
  }
}
