package dev.faultline.harness.simulation;

import dev.faultline.harness.system.NodeEvent;
import java.util.List;

/** Something that the world does to a node's machine, and that stands in no plan of faults. */
public sealed interface MachineEvent extends NodeEvent {

  /**
   * A fault begins or ends.
   *
   * @param what what follows the node's name in a sentence, such as "is cut off"
   */
  record Struck(long nanos, String node, String what) implements MachineEvent {}

  /**
   * The node's life ends as if the power failed.
   *
   * @param files those that are left, and how much of each that is shorter now, for people
   */
  record LostPower(long nanos, String node, List<String> files) implements MachineEvent {}
}
