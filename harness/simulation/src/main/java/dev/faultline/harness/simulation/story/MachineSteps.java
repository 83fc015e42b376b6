package dev.faultline.harness.simulation.story;

import com.google.common.base.Throwables;
import dev.faultline.checkers.Conjunctions;
import dev.faultline.harness.simulation.MachineEvent;
import dev.faultline.harness.simulation.MachineEvent.LostPower;
import dev.faultline.harness.simulation.MachineEvent.SurvivingFile;
import dev.faultline.harness.simulation.StackText;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep.Importance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Produces the story steps about background faults, and about the first node that fails. */
public final class MachineSteps {

  private static final int MAX_INTACT_FILES_SHOWN = 3;

  private final StepSink sink;

  /** The power losses of each node, in order. */
  private final Map<String, List<LostPower>> powerCuts = new HashMap<>();

  /** The nodes that have lost power and not restarted since. */
  private final Set<String> down = new HashSet<>();

  private boolean hasFailure;

  public MachineSteps(StepSink sink) {
    this.sink = sink;
  }

  /**
   * Processes the next event. A restart adds no step, because a narrator may know more about it
   * than {@link #describeRestart}.
   */
  public void process(NodeEvent event) {
    switch (event) {
      case NodeEvent.Started started -> down.remove(started.node());
      case NodeEvent.Failed failed when !hasFailure -> {
        hasFailure = true;
        onFailed(failed);
      }
      case MachineEvent.FaultChanged fault ->
          sink.addStep(fault, Importance.BACKGROUND, fault.description());
      case LostPower lost -> {
        powerCuts.computeIfAbsent(lost.node(), _ -> new ArrayList<>()).add(lost);
        down.add(lost.node());
      }
      default -> {}
    }
  }

  /** Describes a start other than a node's first, as a phrase to follow the node's name. */
  public static String describeRestart(NodeEvent.Started restart) {
    return "restarted after " + (restart.repaired() ? "its disk was repaired" : "a power loss");
  }

  /**
   * Adds the steps for a node failure. An invariant violation or an exception's message is not
   * repeated, since it is the finding itself.
   */
  private void onFailed(NodeEvent.Failed failed) {
    addRemainingFiles(failed.node());
    boolean isRestarting = down.contains(failed.node());
    if (!(failed.cause() instanceof InvariantViolationException)) {
      Throwable cause = Throwables.getRootCause(failed.cause());
      boolean isInFinding = failed.cause().toString().contains(String.valueOf(cause.getMessage()));
      sink.addStep(
          failed,
          Importance.ESSENTIAL,
          (isRestarting ? "restarted and " : "")
              + "threw "
              + (isInFinding ? cause.getClass().getSimpleName() : cause)
              + " in "
              + StackText.of(cause.getStackTrace()));
    } else if (isRestarting) {
      sink.addStep(failed, Importance.ESSENTIAL, "restarted and read its disk");
    }
  }

  /**
   * Adds a step that lists the files left on a node's disk, if it failed to restart after a power
   * loss.
   */
  private void addRemainingFiles(String node) {
    if (!down.contains(node)) {
      return;
    }
    List<LostPower> cuts = powerCuts.getOrDefault(node, List.of());
    LostPower lost = cuts.getLast();
    addEarlierTornWrite(cuts.subList(0, cuts.size() - 1), lost);
    List<SurvivingFile> remaining = lost.files();
    List<String> shown =
        IntStream.range(0, remaining.size())
            .filter(
                i -> i >= remaining.size() - MAX_INTACT_FILES_SHOWN || remaining.get(i).isTorn())
            .mapToObj(i -> remaining.get(i).toString())
            .toList();
    sink.addStep(
        lost,
        Importance.ESSENTIAL,
        "lost power and its unsynced writes; files left: "
            + (shown.isEmpty() ? "none" : Conjunctions.and(shown))
            + (shown.size() < remaining.size() ? ", among others" : ""));
  }

  /**
   * Adds a step for a torn write from an earlier power loss. A failure to start may be caused by a
   * file that an earlier incarnation had to repair.
   */
  private void addEarlierTornWrite(List<LostPower> earlier, LostPower last) {
    Map<String, Integer> sizes = new HashMap<>();
    last.files().forEach(file -> sizes.put(file.name(), file.sizeBytes()));
    for (LostPower cut : earlier.reversed()) {
      for (SurvivingFile file : cut.files()) {
        if (file.isTorn() && sizes.containsKey(file.name())) {
          sink.addStep(
              cut,
              Importance.ESSENTIAL,
              "stopped during a write and left %s; that file had %d bytes when the node failed to start"
                  .formatted(file, sizes.get(file.name())));
          return;
        }
      }
    }
  }
}
