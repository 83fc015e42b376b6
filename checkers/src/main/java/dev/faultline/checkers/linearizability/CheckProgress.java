package dev.faultline.checkers.linearizability;

/**
 * Receives progress updates from a check. Several threads may call it concurrently, so the reported
 * count can decrease.
 */
@FunctionalInterface
public interface CheckProgress {

  /** A listener that ignores all updates. */
  CheckProgress SILENT = (_, _) -> {};

  /**
   * Reports how many keys have been checked.
   *
   * @param keysDone the number of keys checked so far
   * @param keys the total number of keys
   */
  void advanced(int keysDone, int keys);
}
