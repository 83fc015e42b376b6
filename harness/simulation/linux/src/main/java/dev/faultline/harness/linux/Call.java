package dev.faultline.harness.linux;

import dev.faultline.harness.linux.abi.SystemCall;
import org.jspecify.annotations.Nullable;

/**
 * A system call that a thread of a program has made. The thread is stopped until the call is
 * answered. All methods are for the {@link SyscallHandler} that answers it, while it does, but for
 * {@link #wake}.
 */
interface Call {

  /** Returns which call it is. */
  SystemCall syscall();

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
  String readString(long address) throws BadAddressException;

  // Waiting: a family returns CallFamily.WAIT, and is asked once more after again().

  /** Tells whether it has been asked before and waits. */
  boolean isRetry();

  /**
   * Limits how long it waits: it is asked again at this time of the world. Only what is said when
   * it is asked first counts.
   */
  void setDeadline(long worldNanos);

  /** As {@link #setDeadline}, for a time that passes on the clock of its node. */
  void setTimeout(long nanos);

  /** Tells whether the time of {@link #setDeadline} has come. */
  boolean isTimedOut();

  /**
   * Has it asked again as soon as possible. Any task of the loop may do so, as often as it likes;
   * it does nothing while the call is not waiting.
   */
  void wake();

  /** Returns what {@link #saveState} was told last for this call; null if that is nothing. */
  @Nullable Object savedState();

  /** Keeps {@code thing} until the call is over, for when it is asked again. */
  void saveState(Object state);

  /** Has it answered with {@code partial} if a signal ends its wait: so much is done already. */
  void setPartialResult(long partial);

  /**
   * Lets in one of the signals that came and that the thread holds back.
   *
   * @param mask those that stay out, one bit each
   * @return whether there was one, which ends the call with {@code EINTR}
   */
  boolean deliverUnmaskedSignal(long mask);

  /** Sends a signal to the thread, as the kernel does for what it does wrong. */
  void raise(int number);

  /**
   * Has {@code task} run once when the call is over: answered, interrupted by a signal, or gone
   * with its thread. What was told to call {@link #wake} is told to stop here.
   */
  void onCompletion(Runnable task);

  // The kernel's part.

  /**
   * Has the kernel make another call in this thread, such as one that puts a real file in a made-up
   * one's place, and returns its result. It must be one that does not wait.
   */
  long inject(SystemCall other, long... arguments);

  /**
   * Returns an address of {@code length} bytes that the program does not use while it is stopped
   * here, for arguments of {@link #inject}.
   */
  long scratch(int length);
}
