package dev.faultline.checkers.json;

import java.util.AbstractList;
import java.util.RandomAccess;

/**
 * An immutable list of integers, backed by a {@code long} array. Lists read by transactions make up
 * most of a history, and this representation needs a fifth of the memory.
 */
final class Integers extends AbstractList<Json> implements RandomAccess {
  private final long[] numbers;

  /** Takes ownership of {@code numbers}, which the caller must not modify. */
  Integers(long[] numbers) {
    this.numbers = numbers;
  }

  @Override
  public Json get(int index) {
    return new Json.Int(numbers[index]);
  }

  @Override
  public int size() {
    return numbers.length;
  }
}
