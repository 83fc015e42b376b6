package dev.faultline.harness.linux.trace;

import dev.faultline.harness.linux.abi.SystemCall;

/**
 * A thread of a simulated program that is stopped in a system call: its memory, and its access to
 * the real kernel.
 */
public interface StoppedThread {

  // The program's memory.

  /** Reads {@code length} bytes at {@code address}. */
  byte[] read(long address, int length) throws BadAddressException;

  /** Writes {@code data} to {@code address}. */
  void write(long address, byte[] data) throws BadAddressException;

  /** Reads a NUL-terminated string, such as a path, as ISO 8859-1. */
  String readString(long address) throws BadAddressException;

  // Access to the real kernel.

  /**
   * Executes another system call in the calling thread, on the real kernel. That call must not
   * block. Returns its result or a negated errno.
   */
  long inject(SystemCall syscall, long... arguments);

  /**
   * Returns the address of {@code length} bytes of scratch memory in the program, for the arguments
   * of {@link #inject}. Every invocation returns the same address.
   */
  long scratch(int length);
}
