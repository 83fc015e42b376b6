package dev.faultline.harness.unmodified.hooks;

import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.lang.ref.Cleaner;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URLStreamHandler;
import java.net.URLStreamHandlerFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The hooks that rewritten classes call for time, threads, randomness, files and process exit.
 * Threads outside the simulation get the normal JVM behaviour, and so do all threads while {@link
 * #world} is null.
 *
 * <p>Classes that the JVM loads early in startup call these methods too. Until a simulation is
 * active, hooks must therefore use no lambdas and no class other than {@link Jdk}.
 */
public final class Hooks {

  private static final int MILLIS_PER_SECOND = 1000;
  private static final int NANOS_PER_MILLI = 1_000_000;

  /** The VirtualThread state of a terminated thread. */
  public static final int TERMINATED = 99;

  /** The JVM's exit code after a fatal signal is this plus the signal number. */
  private static final int SIGNAL_EXIT_BASE = 128;

  /** Keys in a process's settings. Signal handlers use the signal's name as their key. */
  private static final String UNCAUGHT_HANDLER_KEY = "uncaught exceptions";

  private static final String URL_FACTORY_KEY = "URL factory";
  private static final String URL_HANDLER_KEY_PREFIX = "URL handler ";

  /** Represents a null value in the settings. */
  private static final Object NONE = "none";

  private static final String SIGNAL_HANDLER = "jdk.internal.misc.Signal$Handler";

  private static final List<String> TERMINATING_SIGNALS = List.of("SIGHUP", "SIGINT", "SIGTERM");

  /** The fixed salt that determines the iteration order of Set.of and Map.of. */
  private static final long SALT = 0x5eedL << 20;

  /**
   * The simulator as the hooks see it. Methods are called by simulated threads unless stated
   * otherwise.
   */
  public interface SimulationRuntime {

    /** Returns the monotonic time of the running thread's process. */
    long nanoTime();

    /** Returns the wall-clock time of the running thread's process. */
    long currentTimeMillis();

    /**
     * Advances virtual time by the cost of a clock read, so that a loop that polls the clock
     * terminates.
     */
    void chargeClockRead();

    /** Counts a call on a file, so that a loop of such calls uses up virtual time. */
    void chargeFileCall();

    /** Preempts the running thread. */
    void maybePreempt();

    /**
     * Starts {@code thread}, a platform thread that a simulated thread has created, inside the
     * simulation.
     */
    void start(Thread thread);

    /** Returns the scheduler for a virtual thread that the running thread is creating. */
    Executor schedulerForNewThread();

    /** Registers a virtual thread that is about to start. */
    void onVirtualThreadStart(Thread virtual);

    /** Returns the Thread object that the program sees as its current thread. */
    Thread visibleThread(Thread virtual);

    /** Returns whether a simulated platform thread is alive. May be called from any thread. */
    boolean isAlive(Thread thread);

    /** Returns whether a simulated platform thread is waiting in an emulated system call. */
    boolean isInSystemCall(Thread thread);

    /** Returns the ID for a new thread. Also called on the event loop's threads. */
    long threadId();

    /** Returns the seed for a new random number generator. */
    long seed();

    /** Returns the running thread's sequence number, which is deterministic. */
    long threadSequenceNumber();

    /**
     * Schedules {@code command} after a delay in virtual time. Also called on the event loop's
     * threads.
     */
    Future<?> schedule(Executor scheduler, Runnable command, long delay, TimeUnit unit);

    /** Parks a virtual thread that is pinned to its carrier. */
    void parkPinned(Thread virtual, boolean timed, long nanos);

    /**
     * Returns whether a thread outside the simulation holds a monitor that it will soon release.
     */
    boolean isMonitorHeldOutside();

    /**
     * Terminates the running thread's process, after running its shutdown hooks if {@code
     * runsHooks}. Does not return.
     */
    void exit(int status, boolean runsHooks);

    /** Returns the running thread's process. */
    SimulatedProcess process();

    /** Returns the socket layer that all processes share. */
    Kernel kernel();
  }

  /**
   * The per-process state of a simulated process. Its methods are called by that process's threads.
   */
  public interface SimulatedProcess {

    Properties properties();

    Map<String, String> environment();

    /** Returns the class loader of the program's classes. */
    ClassLoader loader();

    /** Registers a shutdown hook, which runs when the process exits on its own. */
    void addExitHook(Thread hook);

    /** Removes a shutdown hook. Returns false if it was not registered. */
    boolean removeExitHook(Thread hook);

    /** Logs a way in which the simulated process differs from a real one. */
    void logDifference(String difference);

    /**
     * Returns this process's values of settings that are normally JVM-wide, under keys that the
     * hooks choose.
     */
    Map<String, Object> settings();

    ForkJoinPool commonPool();

    /** Returns the process's platform threads. */
    Threads.ThreadTable threads();

    /** Returns the process's MBeanServer. */
    Object mbeanServer();

    /** Returns the disk to which the current thread must report file operations, if any. */
    FileHooks.@Nullable Disk observingDisk();

    /** Returns the path at which the process sees the file with a real path of the host. */
    String visiblePath(String real);

    /** Called when the process locks a file. */
    void onFileLock(FileChannel file);

    /** Throws unless the process may change {@code path}, or its target if {@code followsLink}. */
    void checkWritable(String path, boolean followsLink) throws IOException;

    /**
     * Throws an exception because the process requested a feature that the simulator does not
     * provide.
     */
    void refuse(String feature) throws IOException;
  }

  /**
   * A platform thread that runs the event loop, and carries simulated threads one time slice at a
   * time.
   */
  public static class Carrier extends Thread {

    /** Creates a daemon carrier thread. */
    @SuppressWarnings("this-escape") // Only to call setDaemon.
    public Carrier(Runnable task, String name) {
      super(null, task, name, 0, false);
      setDaemon(true);
    }
  }

  /** Rewrites non-JDK classes as they are loaded. */
  public interface Definer {

    /** Returns the rewritten class file, or {@code bytes} itself if it needs no change. */
    byte[] define(@Nullable ClassLoader loader, @Nullable String name, byte[] bytes);

    /**
     * Returns the class if it is shared and another process has already defined it, or else null.
     */
    @Nullable Class<?> findDefined(ClassLoader loader, byte[] bytes);
  }

  /** The active simulation, or null if there is none. */
  public static volatile @Nullable SimulationRuntime world;

  /** The class rewriter, or null until rewriting is enabled. */
  public static volatile @Nullable Definer definer;

  private Hooks() {}

  /** Returns the active simulation if the current thread is simulated, or else null. */
  static @Nullable SimulationRuntime runtimeIfSimulated() {
    SimulationRuntime active = world;
    return active != null && Thread.currentThread().isVirtual() ? active : null;
  }

  /** Returns the current thread's process if the thread is simulated, or else null. */
  static @Nullable SimulatedProcess process() {
    SimulationRuntime simulation = runtimeIfSimulated();
    return simulation == null ? null : simulation.process();
  }

  /**
   * Returns the active simulation if the current thread is simulated or is a carrier, or else null.
   */
  private static @Nullable SimulationRuntime runtimeIfOnLoop() {
    SimulationRuntime active = world;
    return active != null && Jdk.carrier() instanceof Carrier ? active : null;
  }

  // Time.

  public static long nanoTime() {
    SimulationRuntime simulation = runtimeIfSimulated();
    return simulation == null ? System.nanoTime() : simulation.nanoTime();
  }

  public static long currentTimeMillis() {
    SimulationRuntime simulation = runtimeIfSimulated();
    return simulation == null ? System.currentTimeMillis() : simulation.currentTimeMillis();
  }

  /** Like {@link #nanoTime}, but advances virtual time slightly. Used by non-JDK classes. */
  public static long chargedNanoTime() {
    SimulationRuntime simulation = runtimeIfSimulated();
    if (simulation == null) {
      return System.nanoTime();
    }
    simulation.chargeClockRead();
    return simulation.nanoTime();
  }

  /**
   * Like {@link #currentTimeMillis}, but advances virtual time slightly. Used by non-JDK classes.
   */
  public static long chargedCurrentTimeMillis() {
    SimulationRuntime simulation = runtimeIfSimulated();
    if (simulation == null) {
      return System.currentTimeMillis();
    }
    simulation.chargeClockRead();
    return simulation.currentTimeMillis();
  }

  /**
   * Replaces VM.getNanoTimeAdjustment: returns the nanoseconds elapsed since the epoch second
   * {@code offsetSeconds}.
   */
  public static long nanoTimeAdjustment(long offsetSeconds) {
    SimulationRuntime simulation = runtimeIfSimulated();
    return simulation == null
        ? Jdk.nanoTimeAdjustment(offsetSeconds)
        : (simulation.currentTimeMillis() - offsetSeconds * MILLIS_PER_SECOND) * NANOS_PER_MILLI;
  }

  /**
   * Replaces the clock read that randomizes the iteration order of Set.of and Map.of in each JVM.
   */
  public static long salt() {
    return SALT;
  }

  // Threads. Each platform thread that a program creates is backed by a virtual thread.

  /** Preempts the running thread, which has used up its step budget. */
  static void maybePreempt() {
    SimulationRuntime simulation = runtimeIfSimulated();
    if (simulation == null) {
      Statics.stepsLeft = Integer.MAX_VALUE;
    } else {
      simulation.maybePreempt();
    }
  }

  /**
   * Starts {@code thread} inside the simulation. Returns false if the JDK must start it instead.
   */
  public static boolean start(Thread thread) {
    SimulationRuntime simulation = runtimeIfSimulated();
    if (simulation == null || thread instanceof Carrier) {
      return false;
    }
    simulation.start(thread);
    return true;
  }

  public static @Nullable Executor schedulerForNewThread(@Nullable Executor given) {
    if (given != null) {
      return given;
    }
    SimulationRuntime simulation = runtimeIfSimulated();
    return simulation == null ? null : simulation.schedulerForNewThread();
  }

  public static void onVirtualThreadStart(Thread virtual) {
    SimulationRuntime active = runtimeIfOnLoop();
    if (active != null) {
      active.onVirtualThreadStart(virtual);
    }
  }

  /** Returns whether {@code thread} is a simulated platform thread, which a virtual thread runs. */
  public static boolean isBacked(Thread thread) {
    return world != null && Jdk.backing(thread) != null;
  }

  private static Thread backingThreadOrSelf(Thread thread) {
    Thread virtual = Jdk.backing(thread);
    return virtual == null ? thread : virtual;
  }

  public static @Nullable Thread backingOrSelf(@Nullable Thread thread) {
    return thread == null || world == null ? thread : backingThreadOrSelf(thread);
  }

  public static void interrupt(Thread thread) {
    backingThreadOrSelf(thread).interrupt();
  }

  public static boolean isInterrupted(Thread thread) {
    return backingThreadOrSelf(thread).isInterrupted();
  }

  public static boolean alive(Thread thread) {
    SimulationRuntime active = world;
    return active != null && active.isAlive(thread);
  }

  public static Thread.State threadState(Thread thread) {
    if (!alive(thread)) {
      return Thread.State.TERMINATED;
    }
    // The JVM counts a platform thread that is blocked in the kernel as runnable.
    return requireRuntime().isInSystemCall(thread)
        ? Thread.State.RUNNABLE
        : backingThreadOrSelf(thread).getState();
  }

  /**
   * Copies the context class loader to the backing virtual thread, which is where the JDK reads it.
   */
  public static void setContextClassLoader(Thread thread, @Nullable ClassLoader loader) {
    if (isBacked(thread)) {
      backingThreadOrSelf(thread).setContextClassLoader(loader);
    }
  }

  public static Thread currentThread() {
    Thread current = Thread.currentThread();
    SimulationRuntime active = world;
    return active == null || !current.isVirtual() ? current : active.visibleThread(current);
  }

  /**
   * Replaces Thread.getStackTrace. Rewritten static initializers are reported under their original
   * name, because some programs search stack traces for it.
   */
  public static StackTraceElement[] getStackTrace(Thread thread) {
    List<StackTraceElement> frames = new ArrayList<>();
    for (StackTraceElement each :
        (runtimeIfSimulated() == null ? thread : backingThreadOrSelf(thread)).getStackTrace()) {
      if (each.getMethodName().equals(Statics.INITIALIZER)) {
        frames.add(
            new StackTraceElement(
                each.getClassName(), "<clinit>", each.getFileName(), each.getLineNumber()));
      } else if (!each.getClassName().equals(Hooks.class.getName())
          && !each.getClassName().equals(Threads.class.getName())) {
        frames.add(each);
      }
    }
    return frames.toArray(StackTraceElement[]::new);
  }

  /** Returns the default daemon status of a thread that {@code parent} creates. */
  public static boolean isDaemon(Thread parent) {
    SimulationRuntime simulation = runtimeIfSimulated();
    return (simulation == null ? parent : simulation.visibleThread(parent)).isDaemon();
  }

  @SuppressWarnings("ThreadPriorityCheck") // A spinning thread is waiting for another thread.
  public static void onSpinWait() {
    if (runtimeIfSimulated() == null) {
      Thread.onSpinWait();
    } else {
      Thread.yield();
    }
  }

  /** Returns whether the current thread belongs to a simulated process. */
  public static boolean isSimulated() {
    return runtimeIfSimulated() != null;
  }

  /** Returns whether the current thread is a carrier of the event loop, or runs on one. */
  public static boolean isOnLoop() {
    return runtimeIfOnLoop() != null;
  }

  /** Allocates a deterministic ID for a new thread. */
  public static long threadId() {
    return requireRuntime().threadId();
  }

  private static SimulationRuntime requireRuntime() {
    SimulationRuntime active = world;
    if (active == null) {
      throw new IllegalStateException("there is no simulated world");
    }
    return active;
  }

  /**
   * Replaces the thread ID that ThreadLocalRandom mixes into its output with a deterministic
   * number.
   */
  public static long threadSequenceNumber(Thread thread) {
    SimulationRuntime simulation = runtimeIfSimulated();
    return simulation == null ? thread.threadId() : simulation.threadSequenceNumber();
  }

  /** Returns a deterministic seed for a new random number generator. */
  public static long seed() {
    return requireRuntime().seed();
  }

  /** Returns the current process's common pool, or {@code common} outside the simulation. */
  public static ForkJoinPool pool(ForkJoinPool common) {
    SimulatedProcess process = process();
    return process == null ? common : process.commonPool();
  }

  /**
   * Replaces HttpClient's JVM-wide default executor, which would otherwise be the pool of the first
   * process to use it.
   */
  public static Executor pool(Executor unused) {
    return pool(ForkJoinPool.commonPool());
  }

  /** Replaces Unsafe.park in thread pools that do not expect to run on virtual threads. */
  public static void park(Object unsafe, boolean absolute, long time) {
    if (!Thread.currentThread().isVirtual()) {
      Jdk.park(absolute, time);
    } else if (absolute) {
      LockSupport.parkUntil(time);
    } else if (time == 0) {
      LockSupport.park();
    } else {
      LockSupport.parkNanos(time);
    }
  }

  /** Replaces Unsafe.unpark in thread pools that do not expect to run on virtual threads. */
  public static void unpark(Object unsafe, Object thread) {
    LockSupport.unpark((Thread) thread);
  }

  /**
   * Schedules a virtual thread's timeout in virtual time. Returns null if no simulation is active.
   */
  public static @Nullable Future<?> schedule(
      Thread virtual, Runnable command, long delay, TimeUnit unit) {
    SimulationRuntime active = world;
    return active == null ? null : active.schedule(Jdk.scheduler(virtual), command, delay, unit);
  }

  /**
   * Disables the JDK's unblocker thread. The event loop unblocks threads that wait for monitors
   * instead.
   */
  public static boolean unblockVirtualThreads() {
    return true;
  }

  /** Parks a pinned simulated thread. Returns false, without parking, on other threads. */
  public static boolean parkOnCarrierThread(Thread virtual, boolean timed, long nanos) {
    SimulationRuntime simulation = runtimeIfSimulated();
    if (simulation == null) {
      return false;
    }
    simulation.parkPinned(virtual, timed, nanos);
    return true;
  }

  // Per-process state.

  /** Replaces Runtime.exit. Never returns on a simulated thread; returns false on others. */
  public static boolean exit(int status) {
    return exitIfSimulated(status, true);
  }

  /** Like {@code exit}, but runs no shutdown hooks. */
  public static boolean halt(int status) {
    return exitIfSimulated(status, false);
  }

  private static boolean exitIfSimulated(int status, boolean runsHooks) {
    SimulationRuntime simulation = runtimeIfSimulated();
    if (simulation == null) {
      return false;
    }
    simulation.exit(status, runsHooks);
    return true;
  }

  /**
   * Replaces Runtime.addShutdownHook. Like {@code removeExitHook}, it is called only by simulated
   * threads.
   */
  public static void addExitHook(Thread hook) {
    requireRuntime().process().addExitHook(hook);
  }

  public static boolean removeExitHook(Thread hook) {
    return requireRuntime().process().removeExitHook(hook);
  }

  /**
   * Registers a signal handler for the simulated process only, and returns its previous handler.
   * Real signals remain with this JVM, so a simulated process receives only the signals that it
   * raises.
   */
  public static @Nullable Object signalHandler(Object signal, Object handler) {
    SimulatedProcess process = process();
    if (process == null) {
      return null;
    }
    Object before = process.settings().put(signal.toString(), handler);
    return before == null ? initialHandler(signal) : before;
  }

  /**
   * Returns the handler that a new JVM has for {@code signal}. Programs call the one for a
   * terminating signal when their own has finished.
   */
  private static Object initialHandler(Object signal) {
    try {
      Class<?> type = Class.forName(SIGNAL_HANDLER);
      return TERMINATING_SIGNALS.contains(signal.toString())
          ? Proxy.newProxyInstance(null, new Class<?>[] {type}, new Terminator())
          : type.getField("SIG_DFL").get(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A signal handler that terminates the simulated process, as the JDK's terminates the JVM. */
  private static final class Terminator implements InvocationHandler {

    @Override
    @SuppressWarnings("ReferenceEquality") // Implements Object.equals.
    public Object invoke(Object proxy, Method method, Object[] arguments) {
      return switch (method.getName()) {
        case "handle" -> exit(SIGNAL_EXIT_BASE + arguments[0].hashCode()); // The signal's number.
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> 0;
        default -> "java.lang.Terminator";
      };
    }
  }

  /**
   * Delivers a signal to the current process as a JVM would: runs its handler on a new thread, or
   * terminates the process.
   */
  public static boolean raise(Object signal) {
    SimulatedProcess process = process();
    if (process == null) {
      return false;
    }
    Object handler = process.settings().get(signal.toString());
    if (handler == null || handler.toString().equals("SIG_DFL")) {
      // A signal's hash code is its number. For other signals, the JDK reports that they are
      // unhandled.
      return TERMINATING_SIGNALS.contains(signal.toString())
          && exit(SIGNAL_EXIT_BASE + signal.hashCode());
    }
    if (!handler.toString().equals("SIG_IGN")) {
      new Thread(() -> handle(signal, handler), signal + " handler").start();
    }
    return true;
  }

  private static void handle(Object signal, Object handler) {
    try {
      Class.forName(SIGNAL_HANDLER).getMethod("handle", signal.getClass()).invoke(handler, signal);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Replaces Thread.setDefaultUncaughtExceptionHandler, so that each process has its own handler.
   */
  public static boolean setUncaughtHandler(@Nullable Object handler) {
    SimulatedProcess process = process();
    if (process != null) {
      process.settings().put(UNCAUGHT_HANDLER_KEY, handler == null ? NONE : handler);
    }
    return process != null;
  }

  /** Returns the handler that the current process set with {@link #setUncaughtHandler}, or null. */
  public static @Nullable UncaughtExceptionHandler uncaughtHandler() {
    SimulatedProcess process = process();
    return process != null
            && process.settings().get(UNCAUGHT_HANDLER_KEY)
                instanceof UncaughtExceptionHandler handler
        ? handler
        : null;
  }

  /**
   * Replaces URL.setURLStreamHandlerFactory with a per-process version, which also clears the
   * cached handlers.
   */
  public static boolean setUrlFactory(@Nullable Object factory) {
    SimulatedProcess process = process();
    if (process == null) {
      return false;
    }
    Map<String, Object> settings = process.settings();
    if (settings.containsKey(URL_FACTORY_KEY)) {
      throw new Error("factory already defined"); // Same as the JDK.
    }
    settings.keySet().removeIf(name -> name.startsWith(URL_HANDLER_KEY_PREFIX));
    if (factory != null) {
      settings.put(URL_FACTORY_KEY, factory);
    }
    return true;
  }

  /**
   * Returns the current process's URL handler for a protocol, or null to use the JDK's. The JDK
   * would cache one handler for all processes.
   */
  public static @Nullable URLStreamHandler urlHandler(String protocol) {
    SimulatedProcess process = process();
    if (process == null || protocol.equalsIgnoreCase("file") || protocol.equalsIgnoreCase("jrt")) {
      return null; // A program cannot override these.
    }
    String name = URL_HANDLER_KEY_PREFIX + protocol;
    Object known = process.settings().get(name);
    if (known == null) {
      process.settings().put(name, NONE); // Prevents recursion: class loading uses URLs.
      known = createUrlHandler(process, protocol);
      process.settings().put(name, known);
    }
    return known instanceof URLStreamHandler handler ? handler : null;
  }

  private static Object createUrlHandler(SimulatedProcess process, String protocol) {
    if (process.settings().get(URL_FACTORY_KEY) instanceof URLStreamHandlerFactory factory) {
      URLStreamHandler handler = factory.createURLStreamHandler(protocol);
      if (handler != null) {
        return handler;
      }
    }
    String packages = process.properties().getProperty("java.protocol.handler.pkgs", "");
    for (String packageName : packages.split("\\|", -1)) {
      try {
        return Statics.forName(packageName + "." + protocol + ".Handler", true, process.loader())
            .getDeclaredConstructor()
            .newInstance();
      } catch (ReflectiveOperationException _) {
        // Tries the next package.
      }
    }
    return NONE;
  }

  public static ClassLoader getSystemClassLoader() {
    SimulatedProcess process = process();
    return process == null ? ClassLoader.getSystemClassLoader() : process.loader();
  }

  /**
   * Replaces {@code Class.desiredAssertionStatus}. Returns true if the class's own status or the
   * simulated process's options enable assertions. A class loader that a program creates would
   * otherwise ignore the process's options.
   */
  public static boolean desiredAssertionStatus(Class<?> type) {
    SimulatedProcess process = process();
    return type.desiredAssertionStatus()
        || (process != null && Jdk.desiredAssertionStatus(process.loader(), type.getName()));
  }

  public static Properties getProperties() {
    SimulatedProcess process = process();
    return process == null ? System.getProperties() : process.properties();
  }

  public static @Nullable String getProperty(String name) {
    return getProperties().getProperty(name);
  }

  public static @Nullable String getProperty(String name, @Nullable String defaultValue) {
    return getProperties().getProperty(name, defaultValue);
  }

  public static @Nullable String setProperty(String name, String value) {
    return (String) getProperties().setProperty(name, value);
  }

  public static @Nullable String clearProperty(String name) {
    return (String) getProperties().remove(name);
  }

  public static Map<String, String> getenv() {
    SimulatedProcess process = process();
    return process == null ? System.getenv() : process.environment();
  }

  public static @Nullable String getenv(String name) {
    return getenv().get(name);
  }

  /**
   * Keeps the referent of a weak reference alive for the lifetime of the process. Otherwise
   * programs could observe the timing of garbage collection, which is nondeterministic.
   */
  public static void retain(@Nullable Object referent) {
    if (runtimeIfSimulated() != null) {
      Statics.keep(referent);
    }
  }

  /**
   * Replaces Cleaner.register, and applies {@link #retain} to the object. An HttpClient, for
   * example, stops its thread when it is collected.
   */
  public static Cleaner.Cleanable registerRetained(
      Cleaner cleaner, Object object, Runnable action) {
    retain(object);
    return cleaner.register(object, action);
  }

  /**
   * Replaces System.gc. In a simulated process it only logs that it has no effect, since the
   * program may be waiting for a collection.
   */
  public static void gc() {
    SimulatedProcess process = process();
    if (process == null) {
      System.gc();
    } else {
      process.logDifference("System.gc() does nothing here, so weak references are not cleared");
    }
  }

  public static void gc(Runtime unused) {
    gc();
  }

  /**
   * Replaces Cleaner.register for timers, executors and sockets, so that {@code action} runs only
   * when the program closes {@code object}. The JDK's Cleaner would also run it after garbage
   * collection, on a thread outside the simulation. It would also retain forever a timer that its
   * own tasks reference, and with it the whole process.
   */
  public static Cleaner.Cleanable registerExplicitCleanup(
      Cleaner cleaner, Object object, Runnable action) {
    return runtimeIfSimulated() == null
        ? cleaner.register(object, action)
        : new ExplicitCleanable(action);
  }

  /** A Cleanable that runs its action at most once, like the JDK's. */
  private static final class ExplicitCleanable implements Cleaner.Cleanable {

    private @Nullable Runnable pendingAction;

    ExplicitCleanable(Runnable action) {
      this.pendingAction = action;
    }

    @Override
    public void clean() {
      Runnable pending = pendingAction;
      pendingAction = null;
      if (pending != null) {
        pending.run();
      }
    }
  }

  /**
   * Replaces System.load, which fails in a simulation because native code has its own threads,
   * sockets and clocks. Most systems can run without it.
   */
  @SuppressWarnings("restricted") // The server makes this call.
  public static void load(String file) {
    if (runtimeIfSimulated() != null) {
      throw new UnsatisfiedLinkError(file + ": there is no native code in a simulation");
    }
    System.load(file);
  }

  /** Replaces System.loadLibrary. See {@link #load}. */
  @SuppressWarnings("restricted") // The server makes this call.
  public static void loadLibrary(String name) {
    if (runtimeIfSimulated() != null) {
      throw new UnsatisfiedLinkError(name + ": there is no native code in a simulation");
    }
    System.loadLibrary(name);
  }

  /** Returns the current process's MBean server, or {@code platform} outside the simulation. */
  public static Object mbeanServer(Object platform) {
    SimulatedProcess process = process();
    return process == null ? platform : process.mbeanServer();
  }

  public static void refuseSubprocess() throws IOException {
    refuse("a program of its own");
  }

  /** Throws in a simulated process, to report that the simulator lacks {@code feature}. */
  static void refuse(String feature) throws IOException {
    SimulatedProcess process = process();
    if (process != null) {
      process.refuse(feature);
    }
  }

  // Access to JVM internals for the simulator.

  /** Initializes all classes that the hooks need. Called once, before any simulation starts. */
  public static void prepare() {
    IdentityHashes.locateGenerator();
    MonitorHooks.locateOwnerField();
    Jdk.carrier();
    Jdk.backing(Thread.currentThread());
    ByteBuffer.allocateDirect(1); // The JDK reads its direct memory limit on the first allocation.
    Jdk.state(Jdk.newVirtualThread(Runnable::run, "", 0, () -> {}));
  }

  /**
   * Creates the virtual thread that runs {@code task}, and makes it back {@code platform} unless
   * that is null.
   */
  public static Thread newVirtualThread(
      Executor scheduler, String name, Runnable task, @Nullable Thread platform) {
    Thread virtual = Jdk.newVirtualThread(scheduler, name, 0, task);
    if (platform != null) {
      virtual.setContextClassLoader(platform.getContextClassLoader());
      Jdk.setBacking(platform, virtual);
    }
    return virtual;
  }

  /** Seeds the thread's ThreadLocalRandom. */
  public static void setSeed(Thread virtual, long seed) {
    Jdk.setSeed(virtual, seed);
    Jdk.setProbe(virtual, (int) seed | 1);
  }

  /** Returns the event loop's carrier for the current thread, or null if it does not run on one. */
  public static @Nullable Carrier carrier() {
    return Jdk.carrier() instanceof Carrier carrier ? carrier : null;
  }

  /**
   * Clears the references held by a thread that will never run again, because the JVM retains
   * forever any thread that waits for a monitor.
   */
  public static void discardThread(Thread virtual) {
    Jdk.setState(virtual, TERMINATED);
    Jdk.dropStack(virtual);
    Jdk.dropScheduler(virtual);
    Jdk.dropTimeout(virtual);
    Jdk.dropLocals(virtual);
    Jdk.dropInheritableLocals(virtual);
  }

  public static boolean takeParkPermit(Thread virtual) {
    boolean had = Jdk.hasParkPermit(virtual);
    Jdk.setParkPermit(virtual, false);
    return had;
  }

  /**
   * Removes and returns the threads that the JVM has queued for unblocking from a monitor, most
   * recent first. Blocks until there is one.
   */
  public static List<Thread> takeWaitingList() {
    List<Thread> all = new ArrayList<>();
    for (Thread next = Jdk.takeWaitingList(); next != null; ) {
      all.add(next);
      Thread after = Jdk.next(next);
      Jdk.setNext(next, null);
      Jdk.setOnWaitingList(next, false);
      next = after;
    }
    return all;
  }
}
