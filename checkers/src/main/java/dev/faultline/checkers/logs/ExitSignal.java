package dev.faultline.checkers.logs;

import java.util.Arrays;
import java.util.Optional;

/** The signals that commonly end a process, with their numbers on Linux. See signal(7). */
public enum ExitSignal {
  ILL(4),
  TRAP(5),
  ABRT(6),
  BUS(7),
  FPE(8),
  KILL(9),
  SEGV(11),
  PIPE(13),
  TERM(15);

  private final int number;

  ExitSignal(int number) {
    this.number = number;
  }

  /** Returns the signal that an exit code of 128 plus its number indicates. */
  public static Optional<ExitSignal> of(long exitCode) {
    return Arrays.stream(values()).filter(signal -> 128 + signal.number == exitCode).findFirst();
  }

  /** Returns whether a program raises this signal by an abort or an illegal operation. */
  public boolean isProgramError() {
    return this != KILL && this != PIPE && this != TERM;
  }
}
