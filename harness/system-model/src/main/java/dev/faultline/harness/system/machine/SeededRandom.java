package dev.faultline.harness.system.machine;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** A predictable {@link SecureRandom}, for cryptography that never leaves a simulation. */
final class SeededRandom extends SecureRandom {

  private static final long serialVersionUID = 1;

  private final transient RandomGenerator source;

  SeededRandom(RandomGenerator source) {
    this.source = source;
  }

  @Override
  public synchronized void nextBytes(byte[] bytes) {
    source.nextBytes(bytes);
  }
}
