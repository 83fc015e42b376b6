package dev.faultline.checkers.json;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable JSON value.
 *
 * <p>Numbers are compared by value, so {@code 1}, {@code 1.0} and {@code 1e0} are equal, and
 * parsing never loses precision. An integer that fits in a {@code long} is an {@link Int}. Another
 * number that round-trips through a {@code double} is a {@link Real}, and any other number is a
 * {@link Decimal}.
 *
 * <p>JSON has only one number type, whereas Clojure distinguishes {@code 1} from {@code 1.0}. EDN
 * is nevertheless read in the same way, because a system that returns {@code 1.0} after {@code 1}
 * was written has lost no data.
 */
public sealed interface Json {

  /** The JSON {@code null}. */
  Null NULL = new Null();

  /** The JSON {@code null}; use {@link #NULL}. */
  record Null() implements Json {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Null;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  /** {@code true} or {@code false}. */
  record Bool(boolean value) implements Json {}

  /** An integer that fits a {@code long}. */
  record Int(long value) implements Json {
    // The generated equals and hashCode use method handles, which are slow until C2 compiles them.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Int that && value == that.value;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(value);
    }
  }

  /** A number with a fraction, or too large for a {@code long}. */
  record Real(double value) implements Json {}

  /** A number that neither a {@code long} nor a {@code double} can hold without losing digits. */
  record Decimal(BigDecimal value) implements Json {
    public Decimal {
      value = value.stripTrailingZeros();
    }
  }

  /** A string. */
  record Text(String value) implements Json {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Text that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
      return value.hashCode();
    }
  }

  /** An array, in order. */
  record Array(List<Json> values) implements Json {
    public Array {
      values = values instanceof Integers ? values : List.copyOf(values);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Array that && values.equals(that.values);
    }

    @Override
    public int hashCode() {
      int hash = 1;
      for (int i = 0, size = values.size(); i < size; i++) {
        hash = 31 * hash + values.get(i).hashCode();
      }
      return hash;
    }
  }

  /** An object whose members keep their insertion order. */
  record Obj(Map<String, Json> members) implements Json {
    public Obj {
      members =
          members instanceof SmallMap
              ? members
              : java.util.Collections.unmodifiableMap(
                  new java.util.LinkedHashMap<String, Json>(members));
    }

    /**
     * Returns a copy with the member {@code name} set to {@code value}. A new member is added at
     * the end.
     */
    public Obj with(String name, Json value) {
      Map<String, Json> copy = new java.util.LinkedHashMap<>(members);
      copy.put(name, value);
      return new Obj(copy);
    }
  }

  /** Returns an integer. */
  static Json of(long value) {
    return new Int(value);
  }

  /**
   * Parses a decimal number. The result is an {@link Int} or a {@link Real} if that loses no
   * digits, and otherwise a {@link Decimal}.
   *
   * @throws NumberFormatException if {@code digits} is not a decimal number
   */
  static Json decimal(String digits) {
    double nearest = Double.parseDouble(digits);
    BigDecimal exact = new BigDecimal(digits);
    if (Math.abs(nearest) <= Long.MAX_VALUE && exact.stripTrailingZeros().scale() <= 0) {
      try {
        return new Int(exact.longValueExact());
      } catch (ArithmeticException _) {
        // The value is just above Long.MAX_VALUE, but rounds to the same double.
      }
    }
    return Double.isFinite(nearest)
            && exact.compareTo(new BigDecimal(Double.toString(nearest))) == 0
        ? new Real(nearest)
        : new Decimal(exact);
  }

  /** Returns a string. */
  static Json of(String value) {
    return new Text(value);
  }

  /** Returns a boolean. */
  static Json of(boolean value) {
    return new Bool(value);
  }

  /** Returns an array. */
  static Json array(Json... values) {
    return new Array(List.of(values));
  }
}
