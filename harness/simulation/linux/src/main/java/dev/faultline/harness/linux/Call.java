package dev.faultline.harness.linux;

import dev.faultline.harness.linux.abi.SystemCall;
import org.jspecify.annotations.Nullable;

/**
 * A system call that a thread of a program has made. The thread is stopped until the call is
 * answered. All methods are for the {@link SyscallHandler} that answers it, while it does, but for
 * {@link #again}.
 */
interface Call {

  /** Returns which call it is. */
  SystemCall kind();

  /** Returns one of its six arguments, from 0 on; an {@code int} is the lower half of it. */
  long argument(int index);

  /** Returns the process that the thread belongs to. */
  LinuxProcess process();

  // Memory of the program.

  /** Reads {@code length} bytes at {@code address}. */
  byte[] read(long address, int length) throws BadAddressException;

  /** Writes {@code data} to {@code address}. */
  void write(long address, byte[] data) throws BadAddressException;

  /** Reads a text that ends with a zero, such as a path. */
  String readText(long address) throws BadAddressException;

  // Waiting: a family returns CallFamily.WAIT, and is asked once more after again().

  /** Tells whether it has been asked before and waits. */
  boolean hasWaited();

  /**
   * Limits how long it waits: it is asked again at this time of the world. Only what is said when
   * it is asked first counts.
   */
  void waitUntil(long worldNanos);

  /** As {@link #waitUntil}, for a time that passes on the clock of its node. */
  void waitFor(long nanos);

  /** Tells whether the time of {@link #waitUntil} has come. */
  boolean isLate();

  /**
   * Has it asked again as soon as possible. Any task of the loop may do so, as often as it likes;
   * it does nothing while the call is not waiting.
   */
  void again();

  /** Returns what {@link #keep} was told last for this call; null if that is nothing. */
  @Nullable Object kept();

  /** Keeps {@code thing} until the call is over, for when it is asked again. */
  void keep(Object thing);

  /** Has it answered with {@code partial} if a signal ends its wait: so much is done already. */
  void settle(long partial);

  /**
   * Lets in one of the signals that came and that the thread holds back.
   *
   * @param held those that stay out, one bit each
   * @return whether there was one, which ends the call with {@code EINTR}
   */
  boolean letIn(long held);

  /** Sends a signal to the thread, as the kernel does for what it does wrong. */
  void signal(int number);

  /**
   * Has {@code task} run once when the call is over: answered, interrupted by a signal, or gone
   * with its thread. What was told to call {@link #again} is told to stop here.
   */
  void atEnd(Runnable task);

  // The kernel's part.

  /**
   * Has the kernel make another call in this thread, such as one that puts a real file in a made-up
   * one's place, and returns its result. It must be one that does not wait.
   */
  long ask(SystemCall other, long... arguments);

  /**
   * Returns an address of {@code length} bytes that the program does not use while it is stopped
   * here, for arguments of {@link #ask}.
   */
  long room(int length);
}
