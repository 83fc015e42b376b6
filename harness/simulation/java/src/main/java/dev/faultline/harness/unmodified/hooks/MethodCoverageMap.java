package dev.faultline.harness.unmodified.hooks;

/** Method coverage: records which server methods have run since this JVM started. */
public final class MethodCoverageMap {

  /** The maximum number of methods tracked, which is more than servers have. */
  public static final int MAX_METHODS = 1 << 18;

  /**
   * One flag per method, which the method sets to 1 when it runs. Races are harmless, since all
   * threads write the same value.
   */
  @SuppressWarnings("MutablePublicArray") // The rewritten methods write to it.
  public static final byte[] MARKS = new byte[MAX_METHODS];

  private MethodCoverageMap() {}
}
