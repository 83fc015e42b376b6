package dev.faultline.harness.system;

import java.util.Locale;

/** Selects the simulator that runs an unmodified program. */
public enum ProgramKind {
  /**
   * A Java program, whose classes are loaded into the simulator's JVM. This is the fastest kind.
   */
  JAVA,
  /** Any Linux program, including a JVM. Its system calls are intercepted. */
  LINUX,
  /** The program in the role's container image, which runs as a Linux program. */
  IMAGE;

  /** Returns the lowercase name that users write for this value. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
