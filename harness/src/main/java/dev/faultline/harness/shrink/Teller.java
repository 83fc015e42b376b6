package dev.faultline.harness.shrink;

import dev.faultline.harness.shrink.Story.StoryStep.Weight;
import dev.faultline.harness.system.NodeEvent;

/** Takes a step of a story, which the name of the event's node stands before. */
interface Teller {
  void tell(NodeEvent event, Weight weight, String text);
}
