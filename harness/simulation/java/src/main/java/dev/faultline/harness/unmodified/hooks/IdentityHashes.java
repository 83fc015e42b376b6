package dev.faultline.harness.unmodified.hooks;

import org.jspecify.annotations.Nullable;

/**
 * Makes identity hash codes well distributed and deterministic. An object's hash is derived from
 * its class and from the number of objects of that class that its process has hashed before. The
 * hash of a class or an enum constant is derived from its name, because processes share these
 * objects.
 *
 * <p>The JVM assigns a hash on first use, from a random number generator that is private to each
 * platform thread. This class therefore seeds that generator just before an object is hashed, and
 * leaves the rest to the JVM.
 */
public final class IdentityHashes {

  private static final int WORD_BYTES = 4;

  /** The number of words of the native thread structure that are searched for the generator. */
  private static final int MAX_WORDS = 512;

  /**
   * A marker stored in word y of the generator. It moves to x when the JVM generates a hash, which
   * reveals that it has done so.
   */
  private static final long MARK = 1;

  /** The generator's offset in the native thread structure, or 0 until it has been found. */
  private static long generatorOffset;

  /** The hash of the class name, from which the hashes of its instances are derived. */
  private final int name;

  /**
   * The number of instances hashed so far, indexed by process. Null until the first one is hashed.
   */
  private int @Nullable [] hashedCounts;

  private IdentityHashes(Class<?> type) {
    this.name = mix(sum(stableNameOf(type)));
  }

  /**
   * Locates the state of the JVM's generator, Marsaglia's xorshift. Each step shifts its words w,
   * x, y and z by one position, and w is the result. Called once.
   */
  static void locateGenerator() {
    long thread = Jdk.nativeThreadAddress(Jdk.carrier());
    int[] before = readNativeThreadWords(thread);
    int hash = System.identityHashCode(new Object());
    int[] after = readNativeThreadWords(thread);
    for (int i = 0; i < MAX_WORDS - 3 && generatorOffset == 0; i++) {
      if ((after[i] & Integer.MAX_VALUE) == hash
          && after[i + 1] == before[i + 2]
          && after[i + 2] == before[i + 3]
          && after[i + 3] == before[i]) {
        generatorOffset = (long) i * WORD_BYTES;
      }
    }
    if (generatorOffset == 0) {
      throw new IllegalStateException("this JVM does not draw identity hashes as Java 25 does");
    }
  }

  private static int[] readNativeThreadWords(long address) {
    int[] words = new int[MAX_WORDS];
    for (int i = 0; i < MAX_WORDS; i++) {
      words[i] = (int) Jdk.getLong(address + (long) i * WORD_BYTES);
    }
    return words;
  }

  /** Replaces a call of {@code hashCode()}, which may resolve to the identity hash of Object. */
  public static int hashOf(Object object) {
    if (object instanceof Class<?> type) {
      return of(type).name;
    }
    if (generatorOffset == 0 || object instanceof String) {
      return object.hashCode();
    }
    IdentityHashes state = of(object.getClass());
    state.seedGenerator();
    int hash = object.hashCode();
    state.countIfHashAssigned();
    return hash;
  }

  /** Replaces {@code System.identityHashCode}. */
  public static int identityHashCode(@Nullable Object object) {
    if (object instanceof Class<?> type) {
      return of(type).name;
    }
    if (object instanceof Enum<?> constant) {
      return mix(of(constant.getDeclaringClass()).name + sum(constant.name()));
    }
    if (generatorOffset == 0 || object == null) {
      return System.identityHashCode(object);
    }
    IdentityHashes state = of(object.getClass());
    state.seedGenerator();
    int hash = System.identityHashCode(object);
    state.countIfHashAssigned();
    return hash;
  }

  private static IdentityHashes of(Class<?> type) {
    IdentityHashes state = Jdk.hashes(type);
    if (state == null) {
      state = new IdentityHashes(type);
      Jdk.setHashes(type, state);
    }
    return state;
  }

  /**
   * Returns a class name that is the same in every run. The real names of hidden and proxy classes
   * contain numbers specific to this JVM.
   */
  private static String stableNameOf(Class<?> type) {
    String name = type.getName();
    int suffixStart = type.isHidden() ? name.lastIndexOf('/') : name.lastIndexOf("$Proxy");
    if (suffixStart < 0) {
      return name;
    }
    StringBuilder stable = new StringBuilder(name.substring(0, suffixStart));
    for (Class<?> implemented : type.getInterfaces()) {
      stable.append(' ').append(implemented.getName());
    }
    return stable.toString();
  }

  /**
   * Computes the equivalent of {@code String.hashCode}, which needs classes that are unavailable
   * early in JVM startup.
   */
  private static int sum(String text) {
    int sum = 0;
    for (int i = 0; i < text.length(); i++) {
      sum = 31 * sum + text.charAt(i);
    }
    return sum;
  }

  /** Seeds the generator for the next instance of the class. */
  private void seedGenerator() {
    int slot = slot();
    int before = hashedCounts == null ? 0 : hashedCounts[slot];
    long generator = generatorAddress();
    Jdk.putLong(generator, Integer.toUnsignedLong(mix(name + before)));
    Jdk.putLong(generator + 2 * WORD_BYTES, MARK);
  }

  /** Counts the object if the JVM has just assigned its hash. */
  private void countIfHashAssigned() {
    long generator = generatorAddress();
    long wx = Jdk.getLong(generator);
    if (wx >>> 32 != MARK) {
      return;
    }
    // Clears the marker, or an enclosing call would count too.
    Jdk.putLong(generator, wx & 0xffff_ffffL);
    int slot = slot();
    if (slot != 0) { // Code outside the simulation runs in a nondeterministic order.
      if (hashedCounts == null) {
        hashedCounts = (int[]) Statics.newSlots('I');
      }
      hashedCounts[slot]++;
    }
  }

  /**
   * Returns the address of the current carrier thread's generator. A virtual thread may change
   * carriers when it blocks.
   */
  private static long generatorAddress() {
    return Jdk.nativeThreadAddress(Jdk.carrier()) + generatorOffset;
  }

  private static int slot() {
    return Jdk.carrier() instanceof Hooks.Carrier ? Statics.process : 0;
  }

  /** The finalizer of MurmurHash3, with the sign bit cleared. */
  private static int mix(int value) {
    int mixed = (value ^ (value >>> 16)) * 0x85ebca6b;
    mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
    return (mixed ^ (mixed >>> 16)) & Integer.MAX_VALUE;
  }
}
