package dev.faultline.harness.unmodified.hooks;

import java.io.FileDescriptor;
import java.io.IOException;
import java.security.ProtectionDomain;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import org.jspecify.annotations.Nullable;

/**
 * Accessors for private members of the JDK. {@link dev.faultline.harness.unmodified.JdkAccessors}
 * generates the method bodies from a table, so they cannot be called outside a patched JVM.
 */
public final class Jdk {

  private Jdk() {}

  /**
   * Returns the carrier of the current virtual thread, or the current thread if it is a platform
   * thread.
   */
  public static native Thread carrier();

  /** Parks the carrier thread itself, even when called on a virtual thread. See Unsafe.park. */
  public static native void park(boolean absolute, long time);

  public static native void unpark(Object platform);

  /** Creates a virtual thread that runs on {@code scheduler}. */
  public static native Thread newVirtualThread(
      Executor scheduler, String name, int characteristics, Runnable task);

  public static native Executor scheduler(Thread virtual);

  /** Returns the virtual thread that backs a simulated platform thread, or null. */
  public static native @Nullable Thread backing(Thread platform);

  public static native void setBacking(Thread platform, Thread virtual);

  /**
   * Sets a thread's ThreadLocalRandom seed, which would otherwise come from a JVM-wide sequence.
   */
  public static native void setSeed(Thread thread, long seed);

  /**
   * Sets a thread's ThreadLocalRandom probe. A nonzero value marks the generator as initialized.
   */
  public static native void setProbe(Thread thread, int probe);

  /** Returns the internal {@code VirtualThread.state}, such as {@code Hooks.TERMINATED}. */
  public static native int state(Thread virtual);

  /** Returns the thread that holds {@code lock} exclusively, or null. */
  public static native @Nullable Thread owner(AbstractOwnableSynchronizer lock);

  public static native Class<?> fieldType(Object memberName);

  /** Opens a package to all unnamed modules. */
  public static native void openPackage(Module module, String name);

  /** Returns whether {@code loader} enables assertions for the named class. */
  public static native boolean desiredAssertionStatus(ClassLoader loader, String name);

  public static native void setState(Thread virtual, int state);

  /** Sets the thread's continuation to null. Each {@code drop} method clears one field. */
  public static native void dropStack(Thread virtual);

  public static native void dropScheduler(Thread virtual);

  public static native void dropTimeout(Thread virtual);

  public static native void dropLocals(Thread thread);

  public static native void dropInheritableLocals(Thread thread);

  public static native boolean hasParkPermit(Thread virtual);

  public static native void setParkPermit(Thread virtual, boolean hasPermit);

  /** Returns whether a thread that was blocked on a monitor is queued for unblocking. */
  public static native boolean isOnWaitingList(Thread virtual);

  public static native void setOnWaitingList(Thread virtual, boolean isOnList);

  /**
   * Takes the JVM's list of threads to unblock and returns its head. Blocks while the list is
   * empty.
   */
  public static native Thread takeWaitingList();

  /** Returns the thread after {@code virtual} in the JVM's list of threads to unblock. */
  public static native @Nullable Thread next(Thread virtual);

  public static native void setNext(Thread virtual, @Nullable Thread next);

  public static native void unblock(Thread virtual);

  public static native int fd(FileDescriptor file);

  /** Returns whether the file was opened in append mode. */
  public static native boolean appends(FileDescriptor file);

  /** Sets the file position and returns it. A negative argument only queries it. */
  public static native long seek(FileDescriptor file, long position);

  public static native long getLong(long address);

  /** Reads the 64-bit word at {@code offset} in an object. Offset 0 is the JVM's mark word. */
  public static native long header(Object object, long offset);

  /** Returns the lock that {@code loader} holds while it loads the named class. */
  public static native Object loadingLock(ClassLoader loader, String name);

  /** Returns the per-class lock map of a parallel-capable loader, or null for other loaders. */
  public static native @Nullable ConcurrentHashMap<String, Object> locks(ClassLoader loader);

  public static native void setLocks(ClassLoader loader, ConcurrentHashMap<String, Object> locks);

  public static native void putLong(long address, long word);

  /** Returns the address of the JVM's native structure for a running platform thread. */
  public static native long nativeThreadAddress(Thread platform);

  /** Defines a hidden class, such as a lambda's. See ClassLoader.defineClass0. */
  public static native Class<?> defineHidden(
      @Nullable ClassLoader loader,
      Class<?> host,
      String name,
      byte[] bytes,
      int offset,
      int length,
      @Nullable ProtectionDomain domain,
      boolean initialize,
      int flags,
      @Nullable Object data);

  public static native void setName(Class<?> type, String name);

  /** Returns the identity hash state that is attached to a class, or null. */
  public static native @Nullable IdentityHashes hashes(Class<?> type);

  public static native void setHashes(Class<?> type, IdentityHashes hashes);

  public static native void setFd(FileDescriptor file, int number);

  /**
   * Copies memory between arrays and native memory. A {@code null} base object makes its offset a
   * native address.
   */
  public static native void copy(
      @Nullable Object from, long fromOffset, @Nullable Object to, long toOffset, long length);

  /** Returns the offset of the first element in an array of the given type. */
  public static native long arrayBase(Class<?> type);

  /** Creates the JDK's internal exception for a reset connection. */
  public static native IOException connectionReset();

  /** Returns the address of an {@code epoll_event} in an event array. See epoll_wait(2). */
  public static native long epollEventAddress(long eventArrayAddress, int index);

  public static native int epollDataOffset();

  public static native void freeEvents(long eventArrayAddress);

  public static native boolean tryReserveMemory(long size, long capacity);

  public static native long nanoTimeAdjustment(long offsetSeconds);
}
