package dev.faultline.harness.simulation.story;

import dev.faultline.harness.system.Narrator;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import dev.faultline.harness.system.StorySubject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The default narrator, for systems without a custom one. It describes restarts, crashes and
 * background faults. To add the events that your nodes report, override {@link #describe}.
 */
public class MachineNarrator implements Narrator {

  private final List<NodeEvent> events = new ArrayList<>();

  @Override
  public final void onEvent(NodeEvent event) {
    if (!(event instanceof NodeEvent.Sent)) { // A run has too many messages to keep.
      events.add(event);
    }
  }

  @Override
  public final List<StoryStep> steps(StorySubject subject) {
    List<StoryStep> steps = new ArrayList<>();
    StepSink sink =
        (event, importance, action) -> steps.add(StoryStep.of(event, importance, action));
    MachineSteps machines = new MachineSteps(sink);
    for (NodeEvent event : events) {
      if (event.nanos() > subject.endNanos()) {
        continue;
      }
      if (event instanceof NodeEvent.Started started && started.incarnation() > 1) {
        sink.addStep(started, Importance.TURNING_POINT, MachineSteps.describeRestart(started));
      }
      machines.process(event);
      describe(event, subject).ifPresent(steps::add);
    }
    return steps;
  }

  /**
   * Returns an additional step for {@code event}; none by default. Called in order for all events
   * up to the finding, except sent messages.
   */
  protected Optional<StoryStep> describe(NodeEvent event, StorySubject subject) {
    return Optional.empty();
  }
}
