package dev.faultline.harness.simulation;

import dev.faultline.harness.system.NodeEvent;
import java.util.List;

/**
 * A trace event for something that the simulator does to a node's machine, such as a background
 * fault.
 */
public sealed interface MachineEvent extends NodeEvent {

  /**
   * The start or end of a fault.
   *
   * @param description a phrase to follow the node's name in a sentence, such as "is cut off"
   */
  record FaultChanged(long nanos, String node, String description) implements MachineEvent {}

  /**
   * A crash of the node that has the effect of a power failure.
   *
   * @param files the files that survived
   */
  record LostPower(long nanos, String node, List<SurvivingFile> files) implements MachineEvent {}

  /** A file after a power failure, with its remaining size and its size before the failure. */
  record SurvivingFile(String name, int sizeBytes, int writtenBytes) {

    /** Returns whether the end of the file was lost. */
    public boolean isTorn() {
      return sizeBytes < writtenBytes;
    }

    @Override
    public String toString() {
      return isTorn() ? "%s with %d of %d bytes".formatted(name, sizeBytes, writtenBytes) : name;
    }
  }
}
