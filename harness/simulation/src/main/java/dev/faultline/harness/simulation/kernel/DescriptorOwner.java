package dev.faultline.harness.simulation.kernel;

/** The process that owns a descriptor: one incarnation of a node, or the run's clients. */
public interface DescriptorOwner {

  /**
   * Returns the name of the owner's node, which determines the network links that its traffic uses.
   */
  String name();
}
