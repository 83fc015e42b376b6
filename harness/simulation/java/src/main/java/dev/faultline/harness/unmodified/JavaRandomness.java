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

  private static final List<String> SECURE = List.of("NativePRNG", "SHA1PRNG", "DRBG");

  private JavaRandomness() {}

  /**
   * Installs a provider for all SecureRandom instances. It has to be JVM-wide because the JDK
   * caches some instances forever, and creates them on the first thread that needs one, whether or
   * not that thread is simulated.
   */
  static void install() {
    // Initializes Secure now, so that its generator for other threads comes from a real provider.
    Secure.random = new Random(0);
    Security.insertProviderAt(new SimulatedProvider(), 1);
  }

  static void begin(long seed) {
    try {
      // Each has one generator per JVM.
      for (Class<?> math : List.of(Math.class, StrictMath.class)) {
        Field generatorField =
            Class.forName(math.getName() + "$RandomNumberGeneratorHolder")
                .getDeclaredField("randomNumberGenerator");
        generatorField.setAccessible(true);
        ((Random) generatorField.get(null)).setSeed(seed);
      }
      set(Random.class, "seedUniquifier", seed | 1);
      set(ThreadLocalRandom.class, "seeder", seed);
      set(SplittableRandom.class, "defaultGen", seed);
      // The default algorithm.
      set(Class.forName("jdk.internal.random.L32X64MixRandom"), "defaultGen", seed);
      Field shuffling = Collections.class.getDeclaredField("r");
      shuffling.setAccessible(true);
      shuffling.set(null, new Random(seed));
      // Counters that appear in thread names, on which logs and hash table order may depend.
      set(Class.forName("java.util.concurrent.Executors$DefaultThreadFactory"), "poolNumber", 1);
      set(Timer.class, "nextSerialNumber", 0);
      set(Class.forName("java.lang.Thread$ThreadNumbering"), "next", 0);
      set(Class.forName("jdk.internal.net.http.HttpClientImpl"), "CLIENT_IDS", 0);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK draws numbers in another way", e);
    }
    Secure.random = new Random(seed);
  }

  /**
   * Resets the ForkJoinPool ID counter, so that IDs do not depend on how many pools the JDK has
   * already created.
   */
  static void beginPools() {
    try {
      set(ForkJoinPool.class, "poolIds", 1);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK counts pools in another way", e);
    }
  }

  private static void set(Class<?> owner, String name, long value)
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
      for (String name : SECURE) {
        putService(
            new Service(this, "SecureRandom", name, Secure.class.getName(), null, null) {
              @Override
              public Object newInstance(@Nullable Object parameter) {
                return new Secure();
              }
            });
      }
    }
  }

  /**
   * A SecureRandom that returns seeded bytes to simulated threads, and real random bytes to all
   * other threads.
   */
  private static final class Secure extends SecureRandomSpi {

    private static final long serialVersionUID = 1;
    private static final Random OTHERS = new SecureRandom();
    private static Random random = new Random(0);

    private static Random random() {
      return Hooks.isSimulated() ? random : OTHERS;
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
