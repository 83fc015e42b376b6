package dev.faultline.checkers.transactions.graph;

import java.util.Arrays;

/** A growable array of {@code int}, which also serves as a stack. Not thread-safe. */
public final class IntList {

  private static final int INITIAL_CAPACITY = 4;
  private static final int[] EMPTY = {};

  private int[] values = EMPTY;
  private int size;

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public int get(int index) {
    return values[index];
  }

  public void set(int index, int value) {
    values[index] = value;
  }

  public void add(int value) {
    if (size == values.length) {
      values = Arrays.copyOf(values, Math.addExact(size, Math.max(size >> 1, INITIAL_CAPACITY)));
    }
    values[size++] = value;
  }

  public int last() {
    return values[size - 1];
  }

  public int removeLast() {
    return values[--size];
  }

  /** Keeps only the first {@code newSize} values. */
  public void truncate(int newSize) {
    size = newSize;
  }

  public int[] toArray() {
    return Arrays.copyOf(values, size);
  }

  public long sizeBytes() {
    return (long) values.length * Integer.BYTES;
  }
}
