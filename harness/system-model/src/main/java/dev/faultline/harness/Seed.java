package dev.faultline.harness;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * The 64-bit seed from which all random choices in a run derive.
 *
 * <p>Each consumer of randomness uses its own named {@linkplain #fork fork}, so that adding a
 * consumer never changes the values of another.
 *
 * @param value the seed's bits
 */
public record Seed(long value) {

  /** Returns a new random seed. */
  public static Seed fresh() {
    return new Seed(new SecureRandom().nextLong());
  }

  /**
   * Parses a seed in hexadecimal or decimal, such as {@code 0x9e3779b97f4a7c15} or {@code 42}.
   *
   * @throws IllegalArgumentException if {@code text} is not a 64-bit number
   */
  public static Seed parse(String text) {
    try {
      String digits = text.strip().toLowerCase(Locale.ROOT).replace("_", "");
      return new Seed(
          digits.startsWith("0x")
              ? Long.parseUnsignedLong(digits.substring(2), 16)
              : Long.parseLong(digits));
    } catch (NumberFormatException _) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a valid seed; use a 64-bit number such as 42 or 0x9e3779b97f4a7c15");
    }
  }

  /** Returns the derived seed for the sub-stream called {@code name}. */
  public Seed fork(String name) {
    // FNV-1a over the name, folded into the parent by the finaliser of SplitMix64 (Steele, Lea,
    // Flood 2014).
    long hash = 0xcbf29ce484222325L;
    for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
    }
    long z = value ^ hash;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return new Seed(z ^ (z >>> 31));
  }

  /** Returns a new random generator. The same seed yields the same sequence on every machine. */
  public RandomGenerator random() {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(value);
  }

  /** Returns the seed in hexadecimal, in a form that {@link #parse} accepts. */
  @Override
  public String toString() {
    return String.format("0x%016x", value);
  }
}
