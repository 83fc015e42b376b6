package dev.faultline.checkers.transactions.search;

import dev.faultline.checkers.transactions.graph.IntList;

/** An immutable relation between dense integers, in compressed sparse row form. */
final class Adjacency {

  private final int[] starts;
  private final int[] values;

  /** Maps each of {@code rows} to the entry of {@code columns} at the same index. */
  Adjacency(int size, IntList rows, IntList columns) {
    starts = new int[size + 2];
    for (int i = 0; i < rows.size(); i++) {
      starts[rows.get(i) + 2]++;
    }
    for (int row = 0; row < size; row++) {
      starts[row + 2] += starts[row + 1];
    }
    values = new int[rows.size()];
    for (int i = 0; i < rows.size(); i++) {
      values[starts[rows.get(i) + 1]++] = columns.get(i);
    }
  }

  /** Returns the index of the first value of {@code row}. */
  int start(int row) {
    return starts[row];
  }

  /** Returns the index just past the last value of {@code row}. */
  int end(int row) {
    return starts[row + 1];
  }

  int get(int index) {
    return values[index];
  }
}
