package dev.faultline.harness.unmodified.hooks;

import java.io.FileDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hooks through which the JDK's sockets, channels and selectors reach the simulation's {@link
 * Kernel}.
 */
public final class SocketHooks {

  /** POLLIN. See poll(2). */
  private static final int POLLIN = 1;

  private SocketHooks() {}

  /**
   * Returns the kernel for the current simulated thread. Throws on other threads, since a patched
   * JVM has no real sockets.
   */
  public static Kernel kernel() {
    Hooks.SimulationRuntime runtime = Hooks.world;
    if (runtime == null || !Hooks.isSimulated()) {
      throw new IllegalStateException("there is no simulation; this JVM has no sockets of its own");
    }
    return runtime.kernel();
  }

  /**
   * Returns whether the program created {@code current} as a virtual thread. Internally, all
   * simulated threads are virtual.
   */
  public static boolean isVirtual(Thread current) {
    Hooks.SimulationRuntime runtime = Hooks.world;
    if (runtime == null || !Hooks.isSimulated()) {
      return current.isVirtual();
    }
    return runtime.visibleThread(current).isVirtual();
  }

  /** Reports an optional network feature as supported, regardless of the real host. */
  public static boolean isSupported() {
    return true;
  }

  /** Returns whether {@code host} is reachable, which only loopback addresses are. */
  public static boolean isReachable(byte[] host) throws IOException {
    return InetAddress.getByAddress(host).isLoopbackAddress();
  }

  /** Reports that standard input is not an inherited socket. */
  public static int stdinSocketType() {
    return -1;
  }

  /** Reports that blocking individual multicast sources is not supported. */
  public static int blockMulticastSource() {
    return Kernel.UNAVAILABLE;
  }

  /** Does nothing: simulated I/O never blocks a platform thread, so there is none to wake. */
  public static void signal(long thread) {}

  /** Does nothing, since simulated descriptors are always non-blocking. See {@link #signal}. */
  public static void configureBlocking(FileDescriptor file, boolean blocking) {}

  /** Closes a socket. See {@link #close(int)}. */
  public static void close(FileDescriptor file) throws IOException {
    close(Jdk.fd(file));
  }

  /**
   * Closes a socket. Calls from outside the simulation are ignored, because the Cleaner thread runs
   * at nondeterministic times.
   */
  public static void close(int file) throws IOException {
    Hooks.SimulationRuntime runtime = Hooks.world;
    if (runtime != null && Hooks.isSimulated()) {
      runtime.kernel().close(file);
    }
  }

  /** Returns the current process's default group of asynchronous channels, or null. */
  public static @Nullable Object defaultGroup() {
    return kernel().defaultGroup();
  }

  public static void setDefaultGroup(Object group) {
    kernel().setDefaultGroup(group);
  }

  // Replacements for sun.nio.ch.Poller, through which virtual threads wait for I/O.

  public static void poll(int file, int event, long nanos, BooleanSupplier isOpen) {
    if (isOpen.getAsBoolean()) {
      kernel().park(file, event, nanos);
    }
  }

  public static void pollSelector(int file, long nanos) {
    kernel().park(file, POLLIN, nanos);
  }

  public static void stopPoll(int file) {
    kernel().wake(file);
  }

  public static void stopPoll(int file, int event) {
    kernel().wake(file);
  }
}
