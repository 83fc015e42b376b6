package dev.faultline.harness.unmodified.hooks;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.lang.ref.Cleaner;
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
 * Where rewritten classes ask for time, threads, chance, files and the end of their process. A
 * thread that is not simulated gets what it would get in any JVM, and so does every thread as long
 * as there is no {@link #world}.
 *
 * <p>Classes that the JVM needs at its very start call these methods too: no lambdas, and no class
 * but {@link Jdk}, before there is a world.
 */
public final class Hooks {

  private static final int SECOND_MILLIS = 1000;
  private static final int MILLI_NANOS = 1_000_000;

  /** The state of a virtual thread that has ended; see VirtualThread. */
  public static final int TERMINATED = 99;

  /** What a JVM adds to the number of a signal that ends it. */
  private static final int SIGNALLED = 128;

  /** Names of settings; those of signals are their own. */
  private static final String UNCAUGHT = "uncaught exceptions";

  private static final String URL_FACTORY = "URL factory";
  private static final String URL_HANDLER = "URL handler ";

  /** Stands for a setting that is null. */
  private static final Object NONE = "none";

  private static final List<String> ENDING_SIGNALS = List.of("SIGHUP", "SIGINT", "SIGTERM");

  /** What decides the order of Set.of and Map.of. */
  private static final long SALT = 0x5eedL << 20;

  /** Decides what simulated threads see. All methods are called by them, unless said otherwise. */
  public interface World {

    /** Returns the time of the running thread's process. */
    long nanoTime();

    /** Returns the wall clock of the running thread's process. */
    long currentTimeMillis();

    /** Takes the time that it takes to look at a clock, so that no loop waits for it for ever. */
    void look();

    /** Lets other threads run. */
    void giveWay();

    /** Begins to run {@code thread}, a platform thread that a simulated one has started. */
    void start(Thread thread);

    /** Returns what runs the slices of a virtual thread that the running one makes. */
    Executor schedulerOfNew();

    /** Takes notice of a virtual thread that is about to start. */
    void starting(Thread virtual);

    /** Returns what the running thread takes itself for. */
    Thread running(Thread virtual);

    /** Tells whether a platform thread runs; called by any thread. */
    boolean isAlive(Thread thread);

    /** Returns the number of a thread that is being made; called on the loop's threads too. */
    long threadId();

    /** Returns a number that a new source of chance begins with. */
    long seed();

    /** Returns the running thread's number, which is the same in each run. */
    long number();

    /** Has {@code command} run after a while; called on the loop's threads too. */
    Future<?> schedule(Executor scheduler, Runnable command, long delay, TimeUnit unit);

    /** Waits with a thread that cannot leave its platform thread. */
    void parkPinned(Thread virtual, boolean timed, long nanos);

    /** Tells whether a thread that is not simulated has a monitor, and is about to leave it. */
    boolean isMonitorHeldOutside();

    /** Ends the running thread's process, after its hooks if it has any; does not return. */
    void exit(int status, boolean hasHooks);

    /** Returns the running thread's process. */
    SimulatedProcess process();

    /** Returns what the sockets of all processes ask. */
    Kernel kernel();
  }

  /** What a process has for itself. Its threads call these methods. */
  public interface SimulatedProcess {

    Properties properties();

    Map<String, String> environment();

    /** Returns the loader of the program's own classes. */
    ClassLoader loader();

    /** Has {@code hook} run before the process ends by itself. */
    void addExitHook(Thread hook);

    /** Forgets such a hook; false if there is none. */
    boolean removeExitHook(Thread hook);

    /** Tells those who read the log in what the process differs from one of its own. */
    void tell(String difference);

    /** Returns what a JVM has once, and a program sets, by names that hooks choose. */
    Map<String, Object> settings();

    ForkJoinPool commonPool();

    /** Returns the MBeanServer. */
    Object beans();

    /** Takes notice of a write; a negative position stands for the file's own. */
    void writing(FileDescriptor file, long position, long length) throws IOException;

    /** Takes notice that a new file is filled, which native code has by a number. */
    void filling(int file) throws IOException;

    /** Takes notice that a write is done. */
    void written(FileDescriptor file) throws IOException;

    /** Takes notice that a file was renamed to {@code path}, or was there and is removed. */
    void named(String path);

    /** Returns when what was written to {@code file} is durable. */
    void syncing(FileDescriptor file) throws IOException;

    /** Takes notice that the process locks a file. */
    void locking(FileChannel file);

    /** Throws unless the process may change {@code path}, or its target if {@code followsLink}. */
    void changing(String path, boolean followsLink) throws IOException;

    /** Throws an exception, because the process wants what no simulation has. */
    void refuse(String what) throws IOException;
  }

  /** A platform thread of the loop: it runs simulated threads, one slice after the other. */
  public static class Carrier extends Thread {

    /** Makes one. */
    @SuppressWarnings("this-escape") // Only to say that it is a daemon.
    public Carrier(Runnable task, String name) {
      super(null, task, name, 0, false);
      setDaemon(true);
    }
  }

  /** Rewrites the classes that are loaded from now on, but for the JDK's. */
  public interface Definer {

    /** Returns {@code bytes} if there is nothing to rewrite. */
    byte[] define(@Nullable ClassLoader loader, @Nullable String name, byte[] bytes);

    /** Returns the class if processes share it, and one of them has defined it; else null. */
    @Nullable Class<?> defined(ClassLoader loader, byte[] bytes);
  }

  /** The world of which the simulated threads are; null while there is none. */
  public static volatile @Nullable World world;

  /** Null until classes are to be rewritten. */
  public static volatile @Nullable Definer definer;

  private Hooks() {}

  /** Returns the world if the current thread is simulated. */
  static @Nullable World inside() {
    World present = world;
    return present != null && Thread.currentThread().isVirtual() ? present : null;
  }

  /** Returns the current thread's process if it is simulated. */
  static @Nullable SimulatedProcess process() {
    World inside = inside();
    return inside == null ? null : inside.process();
  }

  /** Returns the world if the current thread is simulated, or runs those that are. */
  private static @Nullable World onLoop() {
    World present = world;
    return present != null && Jdk.carrier() instanceof Carrier ? present : null;
  }

  // Time.

  public static long nanoTime() {
    World inside = inside();
    return inside == null ? System.nanoTime() : inside.nanoTime();
  }

  public static long currentTimeMillis() {
    World inside = inside();
    return inside == null ? System.currentTimeMillis() : inside.currentTimeMillis();
  }

  /** {@link #nanoTime} for classes that are not the JDK's. */
  public static long lookAtNanoTime() {
    World inside = inside();
    if (inside == null) {
      return System.nanoTime();
    }
    inside.look();
    return inside.nanoTime();
  }

  /** {@link #currentTimeMillis} for classes that are not the JDK's. */
  public static long lookAtCurrentTimeMillis() {
    World inside = inside();
    if (inside == null) {
      return System.currentTimeMillis();
    }
    inside.look();
    return inside.currentTimeMillis();
  }

  /** Stands for VM.getNanoTimeAdjustment: nanoseconds since {@code offsetSeconds} of the epoch. */
  public static long nanoTimeAdjustment(long offsetSeconds) {
    World inside = inside();
    return inside == null
        ? Jdk.nanoTimeAdjustment(offsetSeconds)
        : (inside.currentTimeMillis() - offsetSeconds * SECOND_MILLIS) * MILLI_NANOS;
  }

  /** Stands for the time that gives Set.of and Map.of another order in each JVM. */
  public static long salt() {
    return SALT;
  }

  // Threads: one that a system made as a platform thread is run by a virtual one.

  /** Lets others run, because the running thread has gone on for long enough. */
  static void giveWay() {
    World inside = inside();
    if (inside == null) {
      Statics.steps = Integer.MAX_VALUE;
    } else {
      inside.giveWay();
    }
  }

  public static boolean start(Thread thread) {
    World inside = inside();
    if (inside == null || thread instanceof Carrier) {
      return false;
    }
    inside.start(thread);
    return true;
  }

  public static @Nullable Executor schedulerOfNew(@Nullable Executor given) {
    if (given != null) {
      return given;
    }
    World inside = inside();
    return inside == null ? null : inside.schedulerOfNew();
  }

  public static void starting(Thread virtual) {
    World present = onLoop();
    if (present != null) {
      present.starting(virtual);
    }
  }

  public static boolean isBacked(Thread thread) {
    return world != null && Jdk.backing(thread) != null;
  }

  private static Thread backing(Thread thread) {
    Thread virtual = Jdk.backing(thread);
    return virtual == null ? thread : virtual;
  }

  public static @Nullable Thread backingOrSelf(@Nullable Thread thread) {
    return thread == null || world == null ? thread : backing(thread);
  }

  public static void interrupt(Thread thread) {
    backing(thread).interrupt();
  }

  public static boolean isInterrupted(Thread thread) {
    return backing(thread).isInterrupted();
  }

  public static boolean alive(Thread thread) {
    World present = world;
    return present != null && present.isAlive(thread);
  }

  public static Thread.State threadState(Thread thread) {
    return alive(thread) ? backing(thread).getState() : Thread.State.TERMINATED;
  }

  /** The JDK looks for the loader in the thread that runs. */
  public static void setContextClassLoader(Thread thread, @Nullable ClassLoader loader) {
    if (isBacked(thread)) {
      backing(thread).setContextClassLoader(loader);
    }
  }

  public static Thread currentThread() {
    Thread current = Thread.currentThread();
    World present = world;
    return present == null || !current.isVirtual() ? current : present.running(current);
  }

  /**
   * Stands for the thread's own method. What classes do first has another name here, and some look
   * for that of the JVM.
   */
  public static StackTraceElement[] getStackTrace(Thread thread) {
    List<StackTraceElement> seen = new ArrayList<>();
    for (StackTraceElement each : (inside() == null ? thread : backing(thread)).getStackTrace()) {
      if (each.getMethodName().equals(Statics.INITIALIZER)) {
        seen.add(
            new StackTraceElement(
                each.getClassName(), "<clinit>", each.getFileName(), each.getLineNumber()));
      } else if (!each.getClassName().equals(Hooks.class.getName())) {
        seen.add(each);
      }
    }
    return seen.toArray(StackTraceElement[]::new);
  }

  /** Tells whether a thread that {@code parent} makes is a daemon unless it is told otherwise. */
  public static boolean isDaemon(Thread parent) {
    World inside = inside();
    return (inside == null ? parent : inside.running(parent)).isDaemon();
  }

  @SuppressWarnings("ThreadPriorityCheck") // Whoever spins waits for another thread.
  public static void onSpinWait() {
    if (inside() == null) {
      Thread.onSpinWait();
    } else {
      Thread.yield();
    }
  }

  /** Tells whether the current thread is one of a simulated process. */
  public static boolean isSimulated() {
    return inside() != null;
  }

  public static boolean isOnLoop() {
    return onLoop() != null;
  }

  public static long threadId() {
    return present().threadId();
  }

  private static World present() {
    World present = world;
    if (present == null) {
      throw new IllegalStateException("there is no simulated world");
    }
    return present;
  }

  /** Stands for the number of {@code thread} that ThreadLocalRandom mixes into what it draws. */
  public static long number(Thread thread) {
    World inside = inside();
    return inside == null ? thread.threadId() : inside.number();
  }

  /** Stands for what new sources of chance begin with. */
  public static long seed() {
    return present().seed();
  }

  public static ForkJoinPool pool(ForkJoinPool common) {
    SimulatedProcess process = process();
    return process == null ? common : process.commonPool();
  }

  /** Stands for the pool that HttpClient keeps for the JVM: that of the process which was first. */
  public static Executor pool(Executor unused) {
    return pool(ForkJoinPool.commonPool());
  }

  /** Stands for Unsafe.park in pools that do not expect to run on virtual threads. */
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

  /** Stands for Unsafe.unpark in such pools. */
  public static void unpark(Object unsafe, Object thread) {
    LockSupport.unpark((Thread) thread);
  }

  public static @Nullable Future<?> schedule(
      Thread virtual, Runnable command, long delay, TimeUnit unit) {
    World present = world;
    return present == null ? null : present.schedule(Jdk.scheduler(virtual), command, delay, unit);
  }

  /** Threads that may enter a monitor are looked for by the loop. */
  public static boolean unblockVirtualThreads() {
    return true;
  }

  public static boolean parkOnCarrierThread(Thread virtual, boolean timed, long nanos) {
    World inside = inside();
    if (inside == null) {
      return false;
    }
    inside.parkPinned(virtual, timed, nanos);
    return true;
  }

  // The process.

  public static boolean exit(int status) {
    return end(status, true);
  }

  public static boolean halt(int status) {
    return end(status, false);
  }

  private static boolean end(int status, boolean hasHooks) {
    World inside = inside();
    if (inside == null) {
      return false;
    }
    inside.exit(status, hasHooks);
    return true;
  }

  /** Called by simulated threads only, as the other method. */
  public static void addExitHook(Thread hook) {
    present().process().addExitHook(hook);
  }

  public static boolean removeExitHook(Thread hook) {
    return present().process().removeExitHook(hook);
  }

  /**
   * Leaves signals to this JVM: a simulated process gets none but those that it raises. Returns the
   * handler that it had for {@code signal}.
   */
  public static @Nullable Object signalHandler(Object signal, Object wanted) {
    SimulatedProcess process = process();
    if (process == null) {
      return null;
    }
    Object before = process.settings().put(signal.toString(), wanted);
    return before == null ? wanted : before;
  }

  /**
   * Has the running process get a signal, as a JVM does: its own handler is called on a new thread,
   * or it ends.
   */
  public static boolean raise(Object signal) {
    SimulatedProcess process = process();
    if (process == null) {
      return false;
    }
    Object handler = process.settings().get(signal.toString());
    if (handler == null || handler.toString().equals("SIG_DFL")) {
      // Its hash code is its number. For others than these the JDK says that nothing handles them.
      return ENDING_SIGNALS.contains(signal.toString()) && exit(SIGNALLED + signal.hashCode());
    }
    if (!handler.toString().equals("SIG_IGN")) {
      new Thread(() -> handle(signal, handler), signal + " handler").start();
    }
    return true;
  }

  private static void handle(Object signal, Object handler) {
    try {
      Class.forName("jdk.internal.misc.Signal$Handler")
          .getMethod("handle", signal.getClass())
          .invoke(handler, signal);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Stands for Thread's own method: a JVM has one such handler, and here are many processes. */
  public static boolean setUncaughtHandler(@Nullable Object handler) {
    SimulatedProcess process = process();
    if (process != null) {
      process.settings().put(UNCAUGHT, handler == null ? NONE : handler);
    }
    return process != null;
  }

  /** See {@link #setUncaughtHandler}. */
  public static @Nullable UncaughtExceptionHandler uncaughtHandler() {
    SimulatedProcess process = process();
    return process != null
            && process.settings().get(UNCAUGHT) instanceof UncaughtExceptionHandler own
        ? own
        : null;
  }

  /** Stands for URL's own method, which forgets all handlers too. */
  public static boolean setUrlFactory(@Nullable Object factory) {
    SimulatedProcess process = process();
    if (process == null) {
      return false;
    }
    Map<String, Object> settings = process.settings();
    if (settings.containsKey(URL_FACTORY)) {
      throw new Error("factory already defined"); // As the JDK has it.
    }
    settings.keySet().removeIf(name -> name.startsWith(URL_HANDLER));
    if (factory != null) {
      settings.put(URL_FACTORY, factory);
    }
    return true;
  }

  /**
   * Returns the handler that a process itself has for a protocol; null if that is the JDK's. The
   * JDK would keep it for all.
   */
  public static @Nullable URLStreamHandler urlHandler(String protocol) {
    SimulatedProcess process = process();
    if (process == null || protocol.equalsIgnoreCase("file") || protocol.equalsIgnoreCase("jrt")) {
      return null; // These are the JDK's for every program.
    }
    String name = URL_HANDLER + protocol;
    Object known = process.settings().get(name);
    if (known == null) {
      process.settings().put(name, NONE); // Who looks for its class needs URLs.
      known = madeHandler(process, protocol);
      process.settings().put(name, known);
    }
    return known instanceof URLStreamHandler own ? own : null;
  }

  private static Object madeHandler(SimulatedProcess process, String protocol) {
    if (process.settings().get(URL_FACTORY) instanceof URLStreamHandlerFactory factory) {
      URLStreamHandler made = factory.createURLStreamHandler(protocol);
      if (made != null) {
        return made;
      }
    }
    String packages = process.properties().getProperty("java.protocol.handler.pkgs", "");
    for (String one : packages.split("\\|", -1)) {
      try {
        return Statics.forName(one + "." + protocol + ".Handler", true, process.loader())
            .getDeclaredConstructor()
            .newInstance();
      } catch (ReflectiveOperationException unused) {
        // Another package may have it.
      }
    }
    return NONE;
  }

  public static ClassLoader getSystemClassLoader() {
    SimulatedProcess process = process();
    return process == null ? ClassLoader.getSystemClassLoader() : process.loader();
  }

  /** A loader that a program makes knows what this JVM was started with, not the process. */
  public static boolean desiredAssertionStatus(Class<?> type) {
    SimulatedProcess process = process();
    return type.desiredAssertionStatus()
        || (process != null && Jdk.asserts(process.loader(), type.getName()));
  }

  public static Properties getProperties() {
    SimulatedProcess process = process();
    return process == null ? System.getProperties() : process.properties();
  }

  public static @Nullable String getProperty(String name) {
    return getProperties().getProperty(name);
  }

  public static @Nullable String getProperty(String name, @Nullable String other) {
    return getProperties().getProperty(name, other);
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
   * Keeps what a weak reference stands for from the collector, which comes at another time in each
   * JVM: programs would see it.
   */
  public static void keep(@Nullable Object referent) {
    if (inside() != null) {
      Statics.keep(referent);
    }
  }

  /** As {@link #keep}: an HTTP client ends its own thread when it is collected. */
  public static Cleaner.Cleanable registerKept(Cleaner cleaner, Object object, Runnable end) {
    keep(object);
    return cleaner.register(object, end);
  }

  /** Collects nothing for a simulated process, and says so, since a program may wait for it. */
  public static void gc() {
    SimulatedProcess process = process();
    if (process == null) {
      System.gc();
    } else {
      process.tell("System.gc() does nothing here, so weak references are not cleared");
    }
  }

  public static void gc(Runtime unused) {
    gc();
  }

  /**
   * Has {@code end} run when a program closes {@code object}, which is a timer, an executor or a
   * socket. The JDK's cleaner would also do so when the object is collected, on a thread that is
   * not simulated. It keeps for ever a timer that its own tasks refer to, with their process.
   */
  public static Cleaner.Cleanable whenClosed(Cleaner cleaner, Object object, Runnable end) {
    return inside() == null ? cleaner.register(object, end) : new Closing(end);
  }

  /** Runs once, as the JDK's own does. */
  private static final class Closing implements Cleaner.Cleanable {

    private @Nullable Runnable end;

    Closing(Runnable end) {
      this.end = end;
    }

    @Override
    public void clean() {
      Runnable once = end;
      end = null;
      if (once != null) {
        once.run();
      }
    }
  }

  /** Native code has threads, sockets and clocks of its own; most systems do without it. */
  public static void load(String file) {
    if (inside() != null) {
      throw new UnsatisfiedLinkError(file + ": there is no native code in a simulation");
    }
    System.load(file);
  }

  /** See {@link #load}. */
  public static void loadLibrary(String name) {
    if (inside() != null) {
      throw new UnsatisfiedLinkError(name + ": there is no native code in a simulation");
    }
    System.loadLibrary(name);
  }

  /** Stands for the server of beans that a JVM has, which is {@code platform}. */
  public static Object beans(Object platform) {
    SimulatedProcess process = process();
    return process == null ? platform : process.beans();
  }

  public static void refuseProgram() throws IOException {
    refuse("a program of its own");
  }

  static void refuse(String what) throws IOException {
    SimulatedProcess process = process();
    if (process != null) {
      process.refuse(what);
    }
  }

  // What a world needs of the JVM.

  /** Has every class initialized that hooks need; called once, before there is a world. */
  public static void prepare() {
    Hashes.find();
    Monitors.find();
    Jdk.carrier();
    Jdk.backing(Thread.currentThread());
    ByteBuffer.allocateDirect(1); // The JDK looks up how much there is at the first one.
    Jdk.state(Jdk.virtual(Runnable::run, "", 0, () -> {}));
  }

  /** Makes the virtual thread that runs {@code task}, for {@code platform} if there is such. */
  public static Thread virtual(
      Executor scheduler, String name, Runnable task, @Nullable Thread platform) {
    Thread virtual = Jdk.virtual(scheduler, name, 0, task);
    if (platform != null) {
      virtual.setContextClassLoader(platform.getContextClassLoader());
      Jdk.back(platform, virtual);
    }
    return virtual;
  }

  public static void setSeed(Thread virtual, long seed) {
    Jdk.setSeed(virtual, seed);
    Jdk.setProbe(virtual, (int) seed | 1);
  }

  /** Returns the thread of the loop that runs the current one; null on any other thread. */
  public static @Nullable Carrier carrier() {
    return Jdk.carrier() instanceof Carrier own ? own : null;
  }

  /**
   * Takes everything from a thread that never runs again: the JVM keeps for ever those that wait
   * for a monitor.
   */
  public static void drop(Thread virtual) {
    Jdk.setState(virtual, TERMINATED);
    Jdk.dropStack(virtual);
    Jdk.dropScheduler(virtual);
    Jdk.dropTimeout(virtual);
    Jdk.dropLocals(virtual);
    Jdk.dropInherited(virtual);
  }

  public static boolean takeParkPermit(Thread virtual) {
    boolean had = Jdk.hasParkPermit(virtual);
    Jdk.setParkPermit(virtual, false);
    return had;
  }

  /** Takes the threads that the JVM has let into a monitor, the last one first; waits for one. */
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
