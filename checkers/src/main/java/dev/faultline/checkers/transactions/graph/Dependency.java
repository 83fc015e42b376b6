package dev.faultline.checkers.transactions.graph;

/**
 * The kinds of edge that order one transaction before another. They are bit flags that fit in one
 * byte.
 */
public final class Dependency {

  /**
   * Write dependency: the second transaction wrote the next version after one that the first wrote.
   */
  public static final int WW = 1;

  /** Read dependency: the second transaction read a version that the first wrote. */
  public static final int WR = 2;

  /**
   * Anti-dependency: the second transaction wrote the next version after one that the first read.
   */
  public static final int RW = 4;

  /** Process order: the same process executed the first transaction and then the second. */
  public static final int PROCESS = 8;

  /** Real-time order: the first transaction completed before the second was invoked. */
  public static final int REALTIME = 16;

  private Dependency() {}

  /** Returns the name of a single kind. */
  public static String label(int kind) {
    return switch (kind) {
      case WW -> "ww";
      case WR -> "wr";
      case RW -> "rw";
      case PROCESS -> "process";
      case REALTIME -> "realtime";
      default -> throw new IllegalArgumentException("no single kind of dependency: " + kind);
    };
  }
}
