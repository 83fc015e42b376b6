package dev.faultline.harness.unmodified.hooks;

import java.lang.invoke.MethodHandles;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The per-process state of a class that simulated processes share: its initialization state, its
 * monitor and its enum constants. The static fields of such a class are arrays with one slot per
 * process; see {@link dev.faultline.harness.unmodified.SharedClass}.
 *
 * <p>A class is initialized for a process at the point where the JVM would initialize it. The
 * initializer is an ordinary method, so threads that wait for it do not pin their carrier.
 */
public final class Statics {

  /** The number of process slots, which limits how many processes can be alive at once. */
  public static final int MAX_PROCESSES = 64;

  /** The name of the generated method that initializes a class for the current process. */
  public static final String INIT_CHECK_METHOD = "faultline$use";

  /** The name to which a shared class's static initializer is renamed. */
  public static final String INITIALIZER = "faultline$initializer";

  /** The slot of the running process. Slot 0 is for threads outside the simulation. */
  public static int process;

  /**
   * The number of steps left until the running thread is preempted. A step is a loop iteration, or
   * a memory access that other threads may see immediately.
   */
  public static int stepsLeft = Integer.MAX_VALUE;

  /** Whether an access to a non-final, non-volatile static field also counts as a step. */
  public static boolean countsPlainAccesses;

  /**
   * The running thread's nesting depth in the program's class loader methods and in compute methods
   * of concurrent maps. Preemption is disabled while it is positive.
   */
  public static int noPreemptionDepth;

  /**
   * The running thread's nesting depth in the program's class loader methods. Steps are not counted
   * there, because the order in which the JVM loads classes depends on its internal order of
   * methods, which varies between runs.
   */
  public static int classLoaderDepth;

  /**
   * The value that is restored to {@link #stepsLeft} when the thread leaves its outermost class
   * loader method.
   */
  public static int stepsAfterLoading;

  /**
   * All per-process arrays. The references are weak, so that the arrays of plugin classes are
   * collected with their process.
   */
  private static final Queue<WeakReference<Object>> SLOT_ARRAYS = new ConcurrentLinkedQueue<>();

  private static final ClassValue<Statics> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected Statics computeValue(Class<?> type) {
          return new Statics(type);
        }
      };

  /** For each process, a list of objects that are kept alive until it terminates. */
  private static final @Nullable Object[] RETAINED = (@Nullable Object[]) newSlots('L');

  /** The state of a class whose initializer has thrown an exception. */
  private static final Object FAILED = new Object();

  /** Whether the class is initialized, indexed by process slot. */
  public final boolean[] isInitialized = (boolean[]) newSlots('Z');

  private final Class<?> type;
  private final boolean isShared;

  /** For each process, the thread that is initializing the class, FAILED, or null. */
  private final @Nullable Object[] states = (@Nullable Object[]) newSlots('L');

  private final Object[] monitors = (Object[]) newSlots('L');

  /** For each process, the cached result of the enum's {@code values()}, or null. */
  private final Object[] constants = (Object[]) newSlots('L');

  /** For each process, the cached map of enum constants by name, or null. */
  private final Object[] enumDirectories = (Object[]) newSlots('L');

  /** For each process, the threads that are waiting for another thread to initialize the class. */
  private final @Nullable Object[] waiters = (@Nullable Object[]) newSlots('L');

  private Statics(Class<?> type) {
    this.type = type;
    ClassLoader loader = type.getClassLoader();
    this.isShared =
        loader != null
            && !loader.equals(ClassLoader.getPlatformClassLoader())
            && !loader.equals(ClassLoader.getSystemClassLoader());
  }

  /** Returns the per-process state of the lookup's class. */
  public static Statics of(MethodHandles.Lookup lookup) {
    return of(lookup.lookupClass());
  }

  static Statics of(Class<?> type) {
    return BY_CLASS.get(type);
  }

  /** Counts a step, and preempts the running thread if its budget is used up. */
  public static void step() {
    if (--stepsLeft <= 0) {
      Hooks.maybePreempt();
    }
  }

  /** Counts an access to a non-final, non-volatile static field as a step, if that is enabled. */
  public static void plainStep() {
    if (countsPlainAccesses) {
      step();
    }
  }

  public static void disablePreemption() {
    noPreemptionDepth += Hooks.isSimulated() ? 1 : 0;
  }

  public static void enablePreemption() {
    noPreemptionDepth -= Hooks.isSimulated() ? 1 : 0;
  }

  /** Called on entry to a class loader method. Suspends preemption and step counting. */
  public static void enterLoader() {
    if (Hooks.isSimulated()) {
      noPreemptionDepth++;
      if (classLoaderDepth++ == 0) {
        setStepBudget(stepsLeft);
      }
    }
  }

  /** Called on exit from a class loader method. */
  public static void leaveLoader() {
    if (Hooks.isSimulated()) {
      noPreemptionDepth--;
      if (--classLoaderDepth == 0) {
        stepsLeft = stepsAfterLoading;
      }
    }
  }

  /** Sets the running thread's step budget to {@code budget}. */
  public static void setStepBudget(int budget) {
    stepsAfterLoading = budget;
    stepsLeft = classLoaderDepth == 0 ? budget : Integer.MAX_VALUE;
  }

  /**
   * Allocates the per-process array for a static field. {@code kind} is the first character of its
   * type descriptor.
   */
  public static Object newSlots(char kind) {
    Object slots =
        switch (kind) {
          case 'Z' -> new boolean[MAX_PROCESSES];
          case 'B' -> new byte[MAX_PROCESSES];
          case 'C' -> new char[MAX_PROCESSES];
          case 'S' -> new short[MAX_PROCESSES];
          case 'I' -> new int[MAX_PROCESSES];
          case 'J' -> new long[MAX_PROCESSES];
          case 'F' -> new float[MAX_PROCESSES];
          case 'D' -> new double[MAX_PROCESSES];
          default -> new Object[MAX_PROCESSES];
        };
    SLOT_ARRAYS.add(new WeakReference<>(slots));
    return slots;
  }

  /**
   * Clears slot {@code slot} in all per-process arrays, so that the next process in that slot sees
   * uninitialized classes.
   */
  public static void clearSlot(int slot) {
    SLOT_ARRAYS.removeIf(reference -> reference.refersTo(null));
    for (WeakReference<Object> reference : SLOT_ARRAYS) {
      switch (reference.get()) { // There are tens of thousands, so reflection would be too slow.
        case null -> {} // It has just been collected.
        case Object[] all -> Arrays.fill(all, slot, slot + 1, null);
        case boolean[] all -> all[slot] = false;
        case int[] all -> all[slot] = 0;
        case long[] all -> all[slot] = 0;
        case byte[] all -> all[slot] = 0;
        case char[] all -> all[slot] = 0;
        case short[] all -> all[slot] = 0;
        case float[] all -> all[slot] = 0;
        case double[] all -> all[slot] = 0;
        default -> throw new AssertionError();
      }
    }
  }

  /** Keeps {@code object} reachable until the current process terminates. */
  @SuppressWarnings("unchecked")
  static void keep(@Nullable Object object) {
    Object all = RETAINED[process];
    if (all == null) {
      all = new ArrayList<@Nullable Object>();
      RETAINED[process] = all;
    }
    ((List<@Nullable Object>) all).add(object);
  }

  // Class initialization, following JVMS 5.5.

  /**
   * Returns whether the current thread must run the class's initializer. Blocks while another
   * thread is running it.
   *
   * @throws NoClassDefFoundError if initialization has failed before
   */
  public boolean beginInitialization() {
    Thread self = Thread.currentThread();
    while (true) {
      synchronized (this) {
        Object state = states[process];
        if (isInitialized[process] || state == self) {
          return false;
        }
        if (state == null) {
          states[process] = self;
          return true;
        }
        if (state == FAILED) {
          throw new NoClassDefFoundError("Could not initialize class " + type.getName());
        }
        initializationWaiters().add(self);
      }
      LockSupport.park(this);
    }
  }

  /**
   * Completes the initialization that {@link #beginInitialization} started. Rethrows a non-null
   * {@code failure} as the JVM would.
   */
  public void endInitialization(@Nullable Throwable failure) {
    List<Thread> all;
    synchronized (this) {
      states[process] = failure == null ? null : FAILED;
      isInitialized[process] = failure == null;
      all = initializationWaiters();
      waiters[process] = null;
    }
    all.forEach(LockSupport::unpark);
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw new ExceptionInInitializerError(failure);
    }
  }

  @SuppressWarnings("unchecked")
  private List<Thread> initializationWaiters() {
    Object all = waiters[process];
    if (all == null) {
      all = new ArrayList<Thread>();
      waiters[process] = all;
    }
    return (List<Thread>) all;
  }

  /** Initializes the class for the current process, if necessary. */
  public void ensureInitialized() {
    if (!isInitialized[process]) {
      initialized(type);
    }
  }

  /** Initializes the class for the current process, and returns that process's slot. */
  int slot() {
    ensureInitialized();
    return process;
  }

  /** Replaces Class.forName, so that it initializes the class for the current process. */
  public static Class<?> forName(String name, boolean initialize, @Nullable ClassLoader loader)
      throws ClassNotFoundException {
    Class<?> found = Class.forName(name, initialize, loader);
    return initialize ? initialized(found) : found;
  }

  /** Initializes {@code type} for the current process, and returns it. */
  public static Class<?> initialized(Class<?> type) {
    if (BY_CLASS.get(type).isShared && !type.isArray()) {
      try {
        invokeStatic(type, INIT_CHECK_METHOD);
      } catch (NoSuchMethodException _) {
        // The class has no per-process state.
      }
    }
    return type;
  }

  private static Object invokeStatic(Class<?> type, String name) throws NoSuchMethodException {
    Method method = type.getDeclaredMethod(name);
    method.setAccessible(true);
    try {
      return method.invoke(null);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  // Per-process versions of the state that the JDK keeps for a class.

  /**
   * Returns the name of the array that replaces a static field. It includes a hash of the
   * descriptor, because obfuscated classes have fields that differ only in type.
   */
  public static String perProcessFieldName(String field, String descriptor) {
    return field + "$" + Integer.toHexString(descriptor.hashCode());
  }

  /**
   * Returns the object to synchronize on: the per-process monitor if {@code object} is a shared
   * class, or else the object itself.
   */
  public static Object monitor(Object object) {
    return object instanceof Class<?> type ? BY_CLASS.get(type).monitorOfClass() : object;
  }

  /** Replaces {@link Object#wait(long, int)}, so that it waits on the {@link #monitor}. */
  @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
  public static void waitOnMonitor(Object object, long millis, int nanos)
      throws InterruptedException {
    monitor(object).wait(millis, nanos);
  }

  /** Returns the class's monitor for the current process. */
  public Object monitorOfClass() {
    if (!isShared) {
      return type;
    }
    Object cached = monitors[process];
    if (cached == null) {
      cached = new Object();
      monitors[process] = cached;
    }
    return cached;
  }

  /**
   * Returns the current process's constants of a shared enum, or null if the JDK's own are correct.
   */
  static Object @Nullable [] constants(Class<?> type) {
    if (type.getClassLoader() == null || !type.isEnum()) {
      return null;
    }
    Statics statics = BY_CLASS.get(type);
    if (!statics.isShared) {
      return null;
    }
    Object cached = statics.constants[process];
    if (cached == null) {
      try {
        cached = invokeStatic(type, "values");
      } catch (NoSuchMethodException _) {
        return null;
      }
      statics.constants[process] = cached;
    }
    return (Object[]) cached;
  }

  /**
   * Returns the current process's constants of a shared enum by name, or null if the JDK's own are
   * correct.
   */
  @SuppressWarnings("unchecked")
  static @Nullable Map<String, Object> enumConstantsByName(Class<?> type) {
    Object[] all = constants(type);
    if (all == null) {
      return null;
    }
    Statics statics = BY_CLASS.get(type);
    Object cached = statics.enumDirectories[process];
    if (cached == null) {
      Map<String, Object> byName = new LinkedHashMap<>();
      for (Object constant : all) {
        byName.put(((Enum<?>) constant).name(), constant);
      }
      cached = byName;
      statics.enumDirectories[process] = cached;
    }
    return (Map<String, Object>) cached;
  }

  /** Maps enum constants in an annotation value to those of the current process. */
  @SuppressWarnings({"unchecked", "rawtypes"})
  static @Nullable Object mapAnnotationValue(@Nullable Object value) {
    if (value instanceof Enum<?> constant) {
      return Enum.valueOf((Class) constant.getDeclaringClass(), constant.name());
    }
    if (value instanceof Enum<?>[] all) {
      Object[] mapped = all.clone();
      for (int i = 0; i < mapped.length; i++) {
        mapped[i] = Objects.requireNonNull(mapAnnotationValue(mapped[i]));
      }
      return mapped;
    }
    return value;
  }
}
