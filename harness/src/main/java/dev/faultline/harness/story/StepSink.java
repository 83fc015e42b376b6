package dev.faultline.harness.story;

import dev.faultline.harness.story.Story.StoryStep.Importance;
import dev.faultline.harness.system.NodeEvent;

/** Adds a step to a story. The step's text is prefixed with the name of the event's node. */
interface StepSink {
  void addStep(NodeEvent event, Importance weight, String text);
}
