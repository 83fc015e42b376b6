package dev.faultline.checkers.history;

import java.util.Arrays;

/**
 * A hash table from {@code long} keys to {@code int} values, with open addressing. Runs of {@link
 * #RUN_LENGTH} consecutive keys use adjacent slots, which improves cache locality for sequential
 * keys.
 */
public final class LongTable {

  /** Marks an absent key. Must not be used as a value. */
  public static final int NONE = Integer.MIN_VALUE;

  private static final int INITIAL_SLOTS = 16;
  private static final int RUN_BITS = 3;
  private static final int RUN_LENGTH = 1 << RUN_BITS;

  private long[] keys = new long[INITIAL_SLOTS];
  private int[] values = new int[INITIAL_SLOTS];
  private int size;

  /** Creates an empty table. */
  public LongTable() {
    Arrays.fill(values, NONE);
  }

  /** Returns the value for {@code key}, or {@link #NONE}. */
  public int get(long key) {
    return values[findKeyOrFreeSlot(key)];
  }

  /** Adds a mapping. The key must not be present yet. */
  public void put(long key, int value) {
    if (2 * ++size > values.length) {
      grow();
    }
    int slot = findKeyOrFreeSlot(key);
    keys[slot] = key;
    values[slot] = value;
  }

  public long sizeBytes() {
    return (long) values.length * (Long.BYTES + Integer.BYTES);
  }

  private int findKeyOrFreeSlot(long key) {
    long hash = (key >> RUN_BITS) * 0x9e3779b97f4a7c15L;
    int mask = values.length - 1;
    int slot = ((int) (hash >>> Integer.SIZE) * RUN_LENGTH | ((int) key & (RUN_LENGTH - 1))) & mask;
    while (values[slot] != NONE && keys[slot] != key) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void grow() {
    long[] oldKeys = keys;
    int[] oldValues = values;
    keys = new long[2 * oldValues.length];
    values = new int[keys.length];
    Arrays.fill(values, NONE);
    for (int i = 0; i < oldValues.length; i++) {
      if (oldValues[i] != NONE) {
        int slot = findKeyOrFreeSlot(oldKeys[i]);
        keys[slot] = oldKeys[i];
        values[slot] = oldValues[i];
      }
    }
  }
}
