package dev.faultline.harness.simulation;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.Promise;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The cluster-wide state for checking internal invariants, which clients cannot observe. */
final class Invariants {

  /** The recorded facts by invariant and subject. Never iterated. */
  private final Map<Promise, Map<Object, Object>> facts = new HashMap<>();

  private final Map<Class<?>, Object> shared = new HashMap<>();

  /**
   * Records a fact, and checks that it agrees with any earlier fact about the same subject. Returns
   * the number of facts for this invariant if the fact is new, or else 0.
   *
   * @throws InvariantViolationException if a different fact has been recorded
   */
  int hold(Promise invariant, Object about, Object fact) {
    Map<Object, Object> ofInvariant = facts.computeIfAbsent(invariant, unused -> new HashMap<>());
    Object known = ofInvariant.putIfAbsent(about, fact);
    if (known == null) {
      return ofInvariant.size();
    }
    if (!known.equals(fact)) {
      throw new InvariantViolationException(
          invariant,
          "for " + about + " there are " + known + " and " + fact,
          about instanceof Promise.Matter matter ? matter.about() : About.NOTHING);
    }
    return 0;
  }

  /**
   * Returns the cluster's single instance of {@code type}, creating it with {@code first} if
   * necessary.
   */
  <T> T shared(Class<T> type, Supplier<T> first) {
    return type.cast(shared.computeIfAbsent(type, unused -> first.get()));
  }
}
