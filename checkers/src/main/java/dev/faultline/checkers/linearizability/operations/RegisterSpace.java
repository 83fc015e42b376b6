package dev.faultline.checkers.linearizability.operations;

import dev.faultline.checkers.history.LongTable;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.RegisterAccess;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The state space of a register. Its states are its values, numbered in order of appearance; the
 * initial value is number 0.
 *
 * <p>A call is identified by the values that it requires, excludes and writes ({@code needs},
 * {@code refutes} and {@code leaves}), not by its function or outcome. An acknowledged write and an
 * indeterminate write of the same value are the same call.
 */
public final class RegisterSpace implements StateSpace {

  /**
   * The absence of a value: "any" in {@code needs}, "none" in {@code refutes} and "no change" in
   * {@code leaves}.
   */
  public static final int NONE = -1;

  /** The number returned for a call that is not a register access. */
  static final int NO_ACCESS = -3;

  private static final int INITIAL_CALLS = 16;

  /** The estimated memory per entry of the hash map, including object headers. */
  private static final long VALUE_BYTES = 100;

  private final Model<?> model;

  /**
   * The numbers of integer values. They have a primitive table because workloads write millions of
   * them.
   */
  private final LongTable integers = new LongTable();

  private final Map<Json, Integer> otherValues = new HashMap<>();
  private int values;

  private final LongTable calls = new LongTable();

  private int[] needs = new int[INITIAL_CALLS];
  private int[] refutes = new int[INITIAL_CALLS];

  /**
   * The value that each call writes, even if it equals the required value and so changes nothing.
   */
  private int[] leaves = new int[INITIAL_CALLS];

  private int size;

  RegisterSpace(Model<?> model, Json initial) {
    this.model = model;
    int unused = value(initial);
  }

  @Override
  public int number(Call call) {
    RegisterAccess access = model.access(call);
    if (access == null) {
      return NO_ACCESS;
    }
    return number(value(access.needs()), value(access.refutes()), value(access.leaves()));
  }

  private int value(@Nullable Json json) {
    if (json == null) {
      return NONE;
    }
    if (!(json instanceof Json.Int(long integer))) {
      Integer known = otherValues.putIfAbsent(json, values);
      return known == null ? values++ : known;
    }
    int known = integers.get(integer);
    if (known != LongTable.NONE) {
      return known;
    }
    integers.put(integer, values);
    return values++;
  }

  private int number(int need, int refuted, int left) {
    // A call that excludes a value neither requires nor writes one.
    long key = refuted == NONE ? (need + 1L) << Integer.SIZE | (left + 1L) : -1L - refuted;
    int known = calls.get(key);
    if (known == LongTable.NONE) {
      known = add(need, refuted, left);
      calls.put(key, known);
    }
    return known;
  }

  private int add(int need, int refuted, int left) {
    if (size == needs.length) {
      needs = Arrays.copyOf(needs, 2 * size);
      refutes = Arrays.copyOf(refutes, 2 * size);
      leaves = Arrays.copyOf(leaves, 2 * size);
    }
    needs[size] = need;
    refutes[size] = refuted;
    leaves[size] = left;
    return size++;
  }

  @Override
  public StateSpace specializeTo(IntStream some) {
    return this; // Only values that occur in calls are states.
  }

  /**
   * Returns the number of states: the initial value and the values that calls require, exclude or
   * write.
   */
  public int states() {
    return values;
  }

  @Override
  public int unanswered(int call) {
    return call; // A call's number does not depend on its outcome.
  }

  /**
   * Returns the unconditional write of the value that {@code call} writes, or {@code call} itself
   * if it writes nothing.
   */
  public int unconditional(int call) {
    return leaves[call] == NONE ? call : number(NONE, NONE, leaves[call]);
  }

  @Override
  public int step(int state, int call) {
    int need = needs[call];
    if ((need != NONE && need != state) || refutes[call] == state) {
      return IMPOSSIBLE;
    }
    return leaves[call] == NONE ? state : leaves[call];
  }

  @Override
  public IntPredicate replay() {
    int[] state = {INITIAL};
    return call -> (state[0] = step(state[0], call)) != IMPOSSIBLE;
  }

  @Override
  public boolean isReadOnly(int call) {
    return leaves[call] == needs[call] || leaves[call] == NONE;
  }

  @Override
  public boolean isBlind(int call) {
    return needs[call] == NONE && refutes[call] == NONE;
  }

  @Override
  public boolean overwrites(int call) {
    return isBlind(call) && !isReadOnly(call);
  }

  @Override
  public @Nullable Object part(int call) {
    return null; // A register has no partitions.
  }

  @Override
  public long bytes() {
    return integers.bytes()
        + otherValues.size() * VALUE_BYTES
        + calls.bytes()
        + 3L * needs.length * Integer.BYTES;
  }

  public int needs(int call) {
    return needs[call];
  }

  public int refutes(int call) {
    return refutes[call];
  }

  /**
   * Returns the value that {@code call} writes, or {@code NONE} if it does not change the register.
   */
  public int leaves(int call) {
    return isReadOnly(call) ? NONE : leaves[call];
  }

  int calls() {
    return size;
  }
}
