package dev.faultline.checkers.linearizability.operations;

import com.carrotsearch.hppc.LongIntHashMap;
import dev.faultline.checkers.json.Json;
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
 * <p>A call is identified by the values that it requires, excludes and writes, not by its function
 * or outcome. An acknowledged write and an indeterminate write of the same value are the same call.
 */
public final class RegisterSpace implements StateSpace {

  /**
   * The absence of a value: "any" in {@code requires}, "none" in {@code excludes} and "no change"
   * in {@code writes}.
   */
  public static final int NONE = -1;

  private static final int INITIAL_CALL_CAPACITY = 16;

  /** The estimated memory per entry of the hash map, including object headers. */
  private static final long VALUE_BYTES = 100;

  /**
   * The numbers of integer values. They have a primitive table because workloads write millions of
   * them.
   */
  private final LongIntHashMap integers = new LongIntHashMap(8, /* loadFactor= */ 0.5);

  private final Map<Json, Integer> otherValues = new HashMap<>();
  private int valueCount;

  /**
   * The number of each call, keyed by its required, excluded and written values packed into a long.
   */
  private final LongIntHashMap calls = new LongIntHashMap(8, /* loadFactor= */ 0.5);

  private int[] requires = new int[INITIAL_CALL_CAPACITY];
  private int[] excludes = new int[INITIAL_CALL_CAPACITY];

  /**
   * The value that each call writes, even if it equals the required value and so changes nothing.
   */
  private int[] writes = new int[INITIAL_CALL_CAPACITY];

  private int callCount;

  public RegisterSpace(Json initial) {
    var _ = valueNumber(initial);
  }

  /**
   * Returns the number of the call with these values, each of which is null if it does not apply.
   */
  public int number(@Nullable Json required, @Nullable Json excluded, @Nullable Json written) {
    return callNumber(valueNumber(required), valueNumber(excluded), valueNumber(written));
  }

  private int valueNumber(@Nullable Json json) {
    if (json == null) {
      return NONE;
    }
    if (!(json instanceof Json.Int(long integer))) {
      Integer existing = otherValues.putIfAbsent(json, valueCount);
      return existing == null ? valueCount++ : existing;
    }
    int existing = integers.getOrDefault(integer, -1);
    if (existing >= 0) {
      return existing;
    }
    integers.put(integer, valueCount);
    return valueCount++;
  }

  private int callNumber(int required, int excluded, int written) {
    // A call that excludes a value neither requires nor writes one.
    long key = excluded == NONE ? (required + 1L) << Integer.SIZE | (written + 1L) : -1L - excluded;
    int existing = calls.getOrDefault(key, -1);
    if (existing < 0) {
      existing = appendCall(required, excluded, written);
      calls.put(key, existing);
    }
    return existing;
  }

  private int appendCall(int required, int excluded, int written) {
    if (callCount == requires.length) {
      requires = Arrays.copyOf(requires, 2 * callCount);
      excludes = Arrays.copyOf(excludes, 2 * callCount);
      writes = Arrays.copyOf(writes, 2 * callCount);
    }
    requires[callCount] = required;
    excludes[callCount] = excluded;
    writes[callCount] = written;
    return callCount++;
  }

  @Override
  public StateSpace specializeTo(IntStream usedCalls) {
    return this; // Only values that occur in calls are states.
  }

  /**
   * Returns the number of states: the initial value and the values that calls require, exclude or
   * write.
   */
  public int stateCount() {
    return valueCount;
  }

  @Override
  public int asIndeterminate(int call) {
    return call; // A call's number does not depend on its outcome.
  }

  /**
   * Returns the unconditional write of the value that {@code call} writes, or {@code call} itself
   * if it writes nothing.
   */
  public int unconditional(int call) {
    return writes[call] == NONE ? call : callNumber(NONE, NONE, writes[call]);
  }

  @Override
  public int step(int state, int call) {
    int required = requires[call];
    if ((required != NONE && required != state) || excludes[call] == state) {
      return IMPOSSIBLE;
    }
    return writes[call] == NONE ? state : writes[call];
  }

  @Override
  public IntPredicate replay() {
    int[] state = {INITIAL};
    return call -> (state[0] = step(state[0], call)) != IMPOSSIBLE;
  }

  @Override
  public boolean isReadOnly(int call) {
    return writes[call] == requires[call] || writes[call] == NONE;
  }

  @Override
  public boolean isBlind(int call) {
    return requires[call] == NONE && excludes[call] == NONE;
  }

  @Override
  public boolean overwrites(int call) {
    return isBlind(call) && !isReadOnly(call);
  }

  @Override
  public @Nullable Object partition(int call) {
    return null; // A register has no partitions.
  }

  @Override
  public long memoryBytes() {
    // The last element of each array is reserved for the key 0.
    long slots = (integers.keys.length - 1L) + (calls.keys.length - 1L);
    return slots * (Long.BYTES + Integer.BYTES)
        + otherValues.size() * VALUE_BYTES
        + 3L * requires.length * Integer.BYTES;
  }

  /**
   * Returns the value that the register must hold for {@code call}, or {@code NONE} if any will do.
   */
  public int requires(int call) {
    return requires[call];
  }

  /** Returns the value that the register must not hold for {@code call}, or {@code NONE}. */
  public int excludes(int call) {
    return excludes[call];
  }

  /**
   * Returns the value that {@code call} writes, or {@code NONE} if it does not change the register.
   */
  public int writes(int call) {
    return isReadOnly(call) ? NONE : writes[call];
  }

  public int callCount() {
    return callCount;
  }
}
