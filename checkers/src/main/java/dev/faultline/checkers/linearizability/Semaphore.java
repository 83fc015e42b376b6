package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of a lock or semaphore, initially free. {@code acquire} takes a permit and {@code
 * release} returns one.
 *
 * @param name the model's name
 * @param dependsOnProcess whether only the owner of a permit may release it, the owner being the
 *     process that acquired it. If false, all processes count as one owner
 * @param maxOwners the maximum number of owners that hold permits at the same time
 * @param maxPerOwner the maximum number of permits that one owner may hold
 * @param permits the total number of permits
 */
record Semaphore(
    String name,
    boolean dependsOnProcess,
    int maxOwners,
    int maxPerOwner,
    int permits,
    boolean refusesSpuriously)
    implements Lock<Map<Json, Integer>> {

  public static final int UNLIMITED = Integer.MAX_VALUE;

  private Semaphore(
      String name, boolean dependsOnProcess, int maxOwners, int maxPerOwner, int permits) {
    this(name, dependsOnProcess, maxOwners, maxPerOwner, permits, false);
  }

  public static Semaphore mutex() {
    return new Semaphore("mutex", false, 1, 1, 1);
  }

  public static Semaphore ownedMutex() {
    return new Semaphore("owned-mutex", true, 1, 1, 1);
  }

  /** Returns a mutex that its owner may acquire repeatedly, and must release as many times. */
  public static Semaphore reentrant() {
    return new Semaphore("reentrant-mutex", true, 1, UNLIMITED, UNLIMITED);
  }

  public static Semaphore of(int permits) {
    return new Semaphore("semaphore", false, 1, permits, permits);
  }

  /** Returns a semaphore whose permits only their holders may release. */
  public static Semaphore owned(int permits) {
    return new Semaphore("owned-semaphore", true, UNLIMITED, UNLIMITED, permits);
  }

  @Override
  public Semaphore withSpuriousRefusals() {
    return new Semaphore(name, dependsOnProcess, maxOwners, maxPerOwner, permits, true);
  }

  @Override
  public String nameWithSpuriousRefusals() {
    return name.endsWith("semaphore") && permits != UNLIMITED
        ? name + "=" + permits + "," + SPURIOUS
        : Lock.super.nameWithSpuriousRefusals();
  }

  /** If the number of permits is not known, any that are held may be all of them. */
  @Override
  public boolean explainsRefusal(Map<Json, Integer> holders, Call call) {
    return step(holders, call) == null
        || (call.f().equals(ACQUIRE) && permits == UNLIMITED && !holders.isEmpty());
  }

  /**
   * Returns the initial state, an empty map from each owner to the number of permits that it holds.
   */
  @Override
  public Map<Json, Integer> initial() {
    return Map.of();
  }

  @Override
  public Call normalize(Call call, int process) {
    return dependsOnProcess
        ? new Call(call.f(), Json.of((long) process), Json.NULL, call.answer())
        : call;
  }

  @Override
  public @Nullable Map<Json, Integer> step(Map<Json, Integer> holders, Call call) {
    Json owner = dependsOnProcess ? call.argument() : Json.NULL;
    int held = holders.getOrDefault(owner, 0);
    Map<Json, Integer> after = new HashMap<>(holders);
    if (call.f().equals(RELEASE)) {
      if (held == 0) {
        return null;
      }
      after.computeIfPresent(owner, (_, count) -> count == 1 ? null : count - 1);
      return Collections.unmodifiableMap(after);
    }
    after.put(owner, held + 1);
    int totalHeld = after.values().stream().mapToInt(Integer::intValue).sum();
    return totalHeld <= permits && after.size() <= maxOwners && held < maxPerOwner
        ? Collections.unmodifiableMap(after)
        : null;
  }

  @Override
  public Conclusion decide(Operations operations) {
    return dependsOnProcess
        ? decideByOwner(operations)
        : new LockOrder(operations, permits).decide();
  }

  @Override
  public Optional<Explanation> explain(ModelViolation violation) {
    return LockViolationText.of(this).explain(violation);
  }

  /**
   * Decides a lock with owners in O(n log n), provided that each owner's operations are sequential.
   *
   * <p>Acquiring as late and releasing as early as possible constrains all other operations least,
   * so each acquisition is linearized at its completion and each release at its invocation. An
   * operation that is illegal there is illegal in every order. An indeterminate acquisition is best
   * assumed not to have taken effect, and an indeterminate release to have taken effect if it is
   * legal. This is sound as long as the owner performs no later operation, which could reveal the
   * outcome. Otherwise the history is left to the search.
   */
  private Conclusion decideByOwner(Operations operations) {
    if (!isSequentialPerOwner(operations)) {
      return UNDECIDED;
    }
    int[] byLinearizationPoint =
        Operations.sorted(
            operations.size(),
            i ->
                ModelSpace.callOf(operations, i).f().equals(ACQUIRE)
                    ? operations.completion(i)
                    : operations.invocation(i));
    IntPredicate lock = operations.space().replay();
    List<Integer> linearized = new ArrayList<>();
    for (int operation : byLinearizationPoint) {
      if (lock.test(operations.call(operation))) {
        linearized.add(operation);
      } else if (!operations.isIndeterminate(operation)) {
        return witnessWithHolders(operations, linearized, operation);
      }
    }
    return new Ordered(() -> linearized.stream().mapToInt(operation -> operation).toArray());
  }

  /** Returns whether every owner invokes an operation only after its previous one has completed. */
  private static boolean isSequentialPerOwner(Operations operations) {
    Map<Json, Integer> busyUntil = new HashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      Integer before =
          busyUntil.put(ModelSpace.callOf(operations, i).argument(), operations.completion(i));
      if (before != null && before > operations.invocation(i)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a witness consisting of the operation that is illegal after those in {@code
   * linearized}, and the acquisitions still held at that point.
   */
  private Contradiction witnessWithHolders(
      Operations operations, List<Integer> linearized, int impossible) {
    Map<Json, Deque<Integer>> held = new HashMap<>();
    for (int operation : linearized) {
      Call call = ModelSpace.callOf(operations, operation);
      Deque<Integer> acquisitions = held.computeIfAbsent(call.argument(), _ -> new ArrayDeque<>());
      if (call.f().equals(ACQUIRE)) {
        acquisitions.add(operation);
      } else {
        var _ = acquisitions.removeLast();
      }
    }
    // Other holders are irrelevant to an illegal release, unless the lock allows only one owner.
    long relevantCount =
        ModelSpace.callOf(operations, impossible).f().equals(ACQUIRE)
            ? linearized.size()
            : maxOwners == 1 ? 1 : 0;
    return Contradiction.of(
        Stream.concat(
            held.values().stream().flatMap(Deque::stream).limit(relevantCount),
            Stream.of(impossible)));
  }

  @Override
  public boolean usesResult(Call call) {
    return false;
  }

  @Override
  public boolean usesArgument(Call call) {
    return false;
  }
}
