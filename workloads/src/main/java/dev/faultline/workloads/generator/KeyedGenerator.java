package dev.faultline.workloads.generator;

import java.util.random.RandomGenerator;

/** Creates a generator for each new key. Must be pure, apart from its use of {@code random}. */
@FunctionalInterface
public interface KeyedGenerator {

  /**
   * Returns the generator for a new key.
   *
   * @param keyNumber the key's unique sequence number, counting from 0
   * @param random the only source of randomness that may be used
   */
  Generator forKey(long keyNumber, RandomGenerator random);
}
