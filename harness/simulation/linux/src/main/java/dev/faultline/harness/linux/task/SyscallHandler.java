package dev.faultline.harness.linux.task;

import dev.faultline.harness.linux.trace.BadAddressException;

/**
 * Emulates a group of related system calls. It must behave as Linux does, because any deviation can
 * cause a false finding.
 */
public interface SyscallHandler {

  /** The result that blocks the call. The handler runs again after {@link Call#wake}. */
  long WAIT = Long.MIN_VALUE;

  /** The result that lets the real kernel execute the call unchanged. The call must not block. */
  long PASS_THROUGH = Long.MIN_VALUE + 1;

  /** The result that returns 0 to the program and ends the thread's turn. */
  long YIELD = Long.MIN_VALUE + 2;

  /**
   * Handles a new call, or retries a blocked one.
   *
   * @return the call's result, a negated errno, {@link #WAIT}, {@link #PASS_THROUGH} or {@link
   *     #YIELD}
   * @throws BadAddressException if an argument points to unmapped memory, which fails the call with
   *     EFAULT
   */
  long handle(Call call) throws BadAddressException;
}
