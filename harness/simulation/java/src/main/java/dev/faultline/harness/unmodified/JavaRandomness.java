package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Hooks;
import java.lang.reflect.Field;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Seeds the JDK's random number generators and resets its counters, so that runs are deterministic.
 */
final class JavaRandomness {

  private static final List<String> SECURE_ALGORITHMS = List.of("NativePRNG", "SHA1PRNG", "DRBG");

  private JavaRandomness() {}

  /**
   * Installs a provider for all SecureRandom instances. It has to be JVM-wide because the JDK
   * caches some instances forever, and creates them on the first thread that needs one, whether or
   * not that thread is simulated.
   */
  static void install() {
    // Initializes the class now, so that its generator for other threads comes from a real
    // provider.
    SeededSecureRandom.random = new Random(0);
    Security.insertProviderAt(new SimulatedProvider(), 1);
  }

  static void reseedAndResetCounters(long seed) {
    try {
      // Each has one generator per JVM.
      for (Class<?> math : List.of(Math.class, StrictMath.class)) {
        Field generatorField =
            Class.forName(math.getName() + "$RandomNumberGeneratorHolder")
                .getDeclaredField("randomNumberGenerator");
        generatorField.setAccessible(true);
        ((Random) generatorField.get(null)).setSeed(seed);
      }
      setStaticField(Random.class, "seedUniquifier", seed | 1);
      setStaticField(ThreadLocalRandom.class, "seeder", seed);
      setStaticField(SplittableRandom.class, "defaultGen", seed);
      // The default algorithm.
      setStaticField(Class.forName("jdk.internal.random.L32X64MixRandom"), "defaultGen", seed);
      Field shuffleRandomField = Collections.class.getDeclaredField("r");
      shuffleRandomField.setAccessible(true);
      shuffleRandomField.set(null, new Random(seed));
      // Counters that appear in thread names, on which logs and hash table order may depend.
      setStaticField(
          Class.forName("java.util.concurrent.Executors$DefaultThreadFactory"), "poolNumber", 1);
      setStaticField(Timer.class, "nextSerialNumber", 0);
      setStaticField(Class.forName("java.lang.Thread$ThreadNumbering"), "next", 0);
      setStaticField(Class.forName("jdk.internal.net.http.HttpClientImpl"), "CLIENT_IDS", 0);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK draws numbers in another way", e);
    }
    SeededSecureRandom.random = new Random(seed);
  }

  /**
   * Resets the ForkJoinPool ID counter, so that IDs do not depend on how many pools the JDK has
   * already created.
   */
  static void resetPoolIds() {
    try {
      setStaticField(ForkJoinPool.class, "poolIds", 1);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK counts pools in another way", e);
    }
  }

  private static void setStaticField(Class<?> owner, String name, long value)
      throws ReflectiveOperationException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    if (field.getType() == int.class) {
      field.setInt(null, (int) value);
    } else if (field.get(null) instanceof AtomicLong number) {
      number.set(value);
    } else if (field.get(null) instanceof AtomicInteger number) {
      number.set((int) value);
    }
  }

  private static final class SimulatedProvider extends Provider {

    private static final long serialVersionUID = 1;

    SimulatedProvider() {
      super("Simulated", "1", "random numbers that follow from a seed");
      for (String name : SECURE_ALGORITHMS) {
        putService(
            new Service(
                this, "SecureRandom", name, SeededSecureRandom.class.getName(), null, null) {
              @Override
              public Object newInstance(@Nullable Object parameter) {
                return new SeededSecureRandom();
              }
            });
      }
    }
  }

  /**
   * A SecureRandom that returns seeded bytes to simulated threads, and real random bytes to all
   * other threads.
   */
  private static final class SeededSecureRandom extends SecureRandomSpi {

    private static final long serialVersionUID = 1;
    private static final Random REAL_RANDOM = new SecureRandom();
    private static Random random = new Random(0);

    private static Random random() {
      return Hooks.isSimulated() ? random : REAL_RANDOM;
    }

    @Override
    protected void engineSetSeed(byte[] seed) {}

    @Override
    protected void engineNextBytes(byte[] bytes) {
      random().nextBytes(bytes);
    }

    @Override
    protected byte[] engineGenerateSeed(int length) {
      byte[] bytes = new byte[length];
      random().nextBytes(bytes);
      return bytes;
    }
  }
}
