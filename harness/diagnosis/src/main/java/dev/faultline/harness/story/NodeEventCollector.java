package dev.faultline.harness.story;

import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.story.MachineNarrator;
import dev.faultline.harness.system.Narrator;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StorySubject;
import java.util.List;

/**
 * Passes the events of a run's nodes to the narrator of its system. Nodes that are real processes
 * report no events.
 */
public final class NodeEventCollector implements NodeWatch {

  private final Narrator narrator;
  private boolean isEmpty = true;

  /** Creates a collector that uses the default narrator. */
  public NodeEventCollector() {
    this(new MachineNarrator());
  }

  public NodeEventCollector(Narrator narrator) {
    this.narrator = narrator;
  }

  /**
   * Returns a collector for one execution of {@code request}. The narrator may belong to a plugin,
   * so build the story before the run's setup is closed.
   */
  public static NodeEventCollector of(RunRequest request) {
    return new NodeEventCollector(
        request.simulator().flatMap(Simulator::newNarrator).orElseGet(MachineNarrator::new));
  }

  @Override
  public void onEvent(NodeEvent event) {
    switch (event) {
      case NodeEvent.ThreadRan _ -> {}
      case NodeEvent.Preempted _ -> {}
      case NodeEvent.SyscallReturned _ -> {}
      case NodeEvent.Sent sent -> narrator.onEvent(sent);
      default -> {
        isEmpty = false;
        narrator.onEvent(event);
      }
    }
  }

  /**
   * Returns whether the nodes reported no events, as is the case for unmodified servers and real
   * processes.
   */
  boolean isEmpty() {
    return isEmpty;
  }

  /** Returns the narrator's steps, in history time. */
  List<StoryStep> steps(StorySubject subject) {
    return narrator.steps(subject).stream()
        .map(step ->
            new StoryStep(
                step.nanos() + subject.offsetNanos(),
                step.importance(),
                step.node(),
                step.action()))
        .toList();
  }
}
