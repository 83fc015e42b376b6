package dev.faultline.harness.simulation.story;

import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep.Importance;

/** Adds a step to a story. The step's text is prefixed with the name of the event's node. */
public interface StepSink {
  void addStep(NodeEvent event, Importance importance, String action);
}
