package dev.faultline.checkers.history;

import dev.faultline.checkers.history.ErrorsAndMeta.Interner;
import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Objects;

/**
 * Encodes each value as one {@code long}, and keeps objects only for values that do not fit.
 *
 * <p>The two low bits are a tag for the other 62: a constant, an integer, a pair of 31-bit integers
 * (the argument of a compare-and-set), or the index of an object in the pool. Equal values have
 * equal codes.
 */
public final class ValuePool {

  private static final int CONSTANT = 0;
  private static final int INTEGER = 1;
  private static final int PAIR = 2;
  private static final int POOLED = 3;
  private static final int TAG_BITS = 2;
  private static final int TAG_MASK = 3;

  private static final int PAIR_ELEMENT_BITS = 31;
  private static final long PAIR_ELEMENT_MASK = (1L << PAIR_ELEMENT_BITS) - 1;

  static final long NULL = 0;
  private static final long FALSE = 1L << TAG_BITS;
  private static final long TRUE = 2L << TAG_BITS;

  private final Interner<Json> pool = new Interner<>();

  /** Returns the code of {@code value}. */
  public long encode(Json value) {
    if (value instanceof Json.Null) {
      return NULL;
    }
    if (value instanceof Json.Int(long number) && fitsInSignedBits(number, Long.SIZE - TAG_BITS)) {
      return number << TAG_BITS | INTEGER;
    }
    if (value instanceof Json.Bool(boolean bool)) {
      return bool ? TRUE : FALSE;
    }
    if (value instanceof Json.Array(List<Json> values)
        && values.size() == 2
        && values.get(0) instanceof Json.Int(long first)
        && values.get(1) instanceof Json.Int(long second)
        && fitsInSignedBits(first, PAIR_ELEMENT_BITS)
        && fitsInSignedBits(second, PAIR_ELEMENT_BITS)) {
      return ((first & PAIR_ELEMENT_MASK) << PAIR_ELEMENT_BITS | (second & PAIR_ELEMENT_MASK))
              << TAG_BITS
          | PAIR;
    }
    return (long) pool.intern(value) << TAG_BITS | POOLED;
  }

  /** Returns the value that has {@code code}. */
  public Json decode(long code) {
    long body = code >> TAG_BITS;
    return switch ((int) (code & TAG_MASK)) {
      case CONSTANT -> code == NULL ? Json.NULL : Json.of(code == TRUE);
      case INTEGER -> Json.of(body);
      case PAIR -> Json.array(Json.of(body >> PAIR_ELEMENT_BITS), Json.of(lowHalf(body)));
      default -> Objects.requireNonNull(pool.value((int) body));
    };
  }

  /** Returns the lower half of a pair, sign-extended. */
  private static long lowHalf(long body) {
    int shift = Long.SIZE - PAIR_ELEMENT_BITS;
    return (body << shift) >> shift;
  }

  private static boolean fitsInSignedBits(long number, int bits) {
    return number >> (bits - 1) == number >> (Long.SIZE - 1);
  }
}
