package dev.faultline.harness.system;

import java.io.IOException;

/**
 * An administrator's operation on one node, such as a defragmentation or a leadership transfer. It
 * must preserve all of the system's guarantees.
 *
 * <p>It is discovered and selected like any {@linkplain FaultProvider custom fault}, but it has no
 * duration: {@link #begin} performs the whole operation. Hunts mix all of a system's operations
 * into their runs, and often crash the node during one or just after it.
 */
public interface Maintenance extends FaultProvider {

  /**
   * Performs the operation, and returns when it has finished. Other faults may be active, so a
   * failure is not a finding.
   *
   * @throws RejectedException if the operation did not start. Any other exception means that it was
   *     interrupted, and may have taken effect
   */
  @Override
  void begin(FaultedNode node) throws Exception;

  /** Never called. */
  @Override
  default void end(FaultedNode node) {}

  /** Signals that a node rejected an operation, or could not be reached. */
  final class RejectedException extends IOException {

    public RejectedException(String reason) {
      super(reason);
    }
  }
}
