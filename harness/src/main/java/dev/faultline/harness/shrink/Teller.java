package dev.faultline.harness.shrink;

import dev.faultline.harness.shrink.Story.StoryStep.Weight;
import dev.faultline.harness.system.NodeEvent;

/** Adds a step to a story. The step's text is prefixed with the name of the event's node. */
interface Teller {
  void tell(NodeEvent event, Weight weight, String text);
}
