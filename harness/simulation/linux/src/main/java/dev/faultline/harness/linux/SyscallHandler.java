package dev.faultline.harness.linux;

/**
 * Answers a family of system calls, such as those on sockets. It must do what Linux does: each
 * wrong answer can become a false finding.
 */
interface SyscallHandler {

  /** The answer of a call that has to wait: it is asked again after {@link Call#wake}. */
  long WAIT = Long.MIN_VALUE;

  /** The answer of a call that the kernel is to answer, as it was made. It must not wait. */
  long PASS_THROUGH = Long.MIN_VALUE + 1;

  /** The answer 0, after which other threads go first. */
  long YIELD = Long.MIN_VALUE + 2;

  /**
   * Answers {@code call}.
   *
   * @return the result, an error such as {@code -Errno.EAGAIN}, or one of the answers above
   * @throws BadAddressException if the program named memory that it has not; it gets {@code EFAULT}
   */
  long handle(Call call) throws BadAddressException;
}
