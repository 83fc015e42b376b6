package dev.faultline.checkers.history;

import java.util.Arrays;

/**
 * A hash table from {@code long} keys to {@code int} values, with open addressing. Runs of {@link
 * #LINE} consecutive keys use adjacent slots, which improves cache locality for sequential keys.
 */
public final class LongTable {

  /** Marks an absent key. Must not be used as a value. */
  public static final int NONE = Integer.MIN_VALUE;

  private static final int INITIAL_SLOTS = 16;
  private static final int LINE_BITS = 3;
  private static final int LINE = 1 << LINE_BITS;

  private long[] keys = new long[INITIAL_SLOTS];
  private int[] numbers = new int[INITIAL_SLOTS];
  private int size;

  /** Creates an empty table. */
  public LongTable() {
    Arrays.fill(numbers, NONE);
  }

  /** Returns the value for {@code key}, or {@link #NONE}. */
  public int get(long key) {
    return numbers[slot(key)];
  }

  /** Adds a mapping. The key must not be present yet. */
  public void put(long key, int number) {
    if (2 * ++size > numbers.length) {
      grow();
    }
    int slot = slot(key);
    keys[slot] = key;
    numbers[slot] = number;
  }

  public long bytes() {
    return (long) numbers.length * (Long.BYTES + Integer.BYTES);
  }

  private int slot(long key) {
    long hash = (key >> LINE_BITS) * 0x9e3779b97f4a7c15L;
    int mask = numbers.length - 1;
    int slot = ((int) (hash >>> Integer.SIZE) * LINE | ((int) key & (LINE - 1))) & mask;
    while (numbers[slot] != NONE && keys[slot] != key) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void grow() {
    long[] oldKeys = keys;
    int[] oldNumbers = numbers;
    keys = new long[2 * oldNumbers.length];
    numbers = new int[keys.length];
    Arrays.fill(numbers, NONE);
    for (int i = 0; i < oldNumbers.length; i++) {
      if (oldNumbers[i] != NONE) {
        int slot = slot(oldKeys[i]);
        keys[slot] = oldKeys[i];
        numbers[slot] = oldNumbers[i];
      }
    }
  }
}
