package dev.faultline.checkers.transactions.search;

import com.carrotsearch.hppc.IntArrayList;
import java.util.Arrays;

/** An immutable relation between dense integers, in compressed sparse row form. */
final class Adjacency {

  private final int[] rowStartOffsets;
  private final int[] values;

  /** Maps each of {@code rows} to the entry of {@code columns} at the same index. */
  Adjacency(int rowCount, IntArrayList rows, IntArrayList columns) {
    rowStartOffsets = new int[rowCount + 2];
    for (int i = 0; i < rows.size(); i++) {
      rowStartOffsets[rows.get(i) + 2]++;
    }
    for (int row = 0; row < rowCount; row++) {
      rowStartOffsets[row + 2] += rowStartOffsets[row + 1];
    }
    values = new int[rows.size()];
    for (int i = 0; i < rows.size(); i++) {
      values[rowStartOffsets[rows.get(i) + 1]++] = columns.get(i);
    }
  }

  /** Returns the index of the first value of {@code row}. */
  int start(int row) {
    return rowStartOffsets[row];
  }

  /** Returns the index just past the last value of {@code row}. */
  int end(int row) {
    return rowStartOffsets[row + 1];
  }

  /**
   * Returns the first index in a strictly ascending range whose value is at least {@code value}.
   */
  int lowerBound(int from, int to, int value) {
    int index = Arrays.binarySearch(values, from, to, value);
    return index < 0 ? -index - 1 : index;
  }

  int get(int index) {
    return values[index];
  }
}
