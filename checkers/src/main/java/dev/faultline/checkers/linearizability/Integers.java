package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Converts between JSON numbers and integers of any size, so that sums do not overflow. */
final class Integers {

  /** Far beyond any sum of 64-bit integers. It keeps a number such as 1e999999999 compact. */
  static final int MAX_DIGITS = 100;

  private Integers() {}

  static Json toJson(BigInteger value) {
    return value.bitLength() < Long.SIZE
        ? Json.of(value.longValue())
        : Json.decimal(value.toString());
  }

  /** Returns null if {@code value} is not an integer, or has more than {@link #MAX_DIGITS}. */
  static @Nullable BigInteger fromJson(Json value) {
    return switch (value) {
      case Json.Int(long number) -> BigInteger.valueOf(number);
      case Json.Real(double number) -> fromDecimal(BigDecimal.valueOf(number).stripTrailingZeros());
      case Json.Decimal(BigDecimal number) -> fromDecimal(number);
      default -> null;
    };
  }

  private static @Nullable BigInteger fromDecimal(BigDecimal number) {
    return number.scale() <= 0 && (long) number.precision() - number.scale() <= MAX_DIGITS
        ? number.toBigInteger()
        : null;
  }
}
