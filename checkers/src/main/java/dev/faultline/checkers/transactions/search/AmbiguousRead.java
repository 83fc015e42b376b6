package dev.faultline.checkers.transactions.search;

import java.util.Collections;
import java.util.List;

/**
 * A read whose result does not identify the write that it observed: the read of a repeated value,
 * or of a key that a scan did not return.
 *
 * @param reader the transaction
 * @param sources the writes that explain the result, ascending. Reads share these lists, so one may
 *     include the reader's own write, which does not count.
 */
public record AmbiguousRead(int reader, int key, int operation, List<Integer> sources) {
  boolean hasPossibleSource(int write) {
    return Collections.binarySearch(sources, write) >= 0;
  }

  /** Returns this read on the assumption that it observed {@code write}. */
  AmbiguousRead withSource(int write) {
    return new AmbiguousRead(reader, key, operation, List.of(write));
  }
}
