package dev.faultline.harness.system;

import java.util.List;

/**
 * Turns the events of a simulated run's nodes into steps for the story of its finding. Faultline
 * adds the faults and client operations, and selects the steps to show. An instance serves one run,
 * and is not used concurrently.
 */
public interface Narrator {

  /**
   * Receives the next event: one of the simulator, or one that a node has {@linkplain
   * SimulatedMachine#report reported}. Must not change the nodes or their messages.
   */
  void onEvent(NodeEvent event);

  /**
   * Returns the steps that may explain {@code subject}, in simulator time. Called after the run.
   */
  List<StoryStep> steps(StorySubject subject);
}
