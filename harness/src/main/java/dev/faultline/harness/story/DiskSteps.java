package dev.faultline.harness.story;

import com.google.common.collect.EvictingQueue;
import dev.faultline.harness.simulation.MachineEvent.LeftFile;
import dev.faultline.harness.simulation.MachineEvent.LostPower;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.simulation.bundled.ServerInvariant;
import dev.faultline.harness.story.Story.StoryStep.Weight;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Produces the story steps about files: those that a node creates, deletes, or leaves with a torn
 * write.
 */
final class DiskSteps {

  private static final int MAX_WHOLE_FILES = 3;
  private static final int MAX_NEW_FILES = 2;

  private final Subject subject;
  private final StepSink sink;

  /** The power losses of each node, in order. */
  private final Map<String, List<LostPower>> powerCuts = new HashMap<>();

  /** The nodes that have lost power and not restarted since. */
  private final Set<String> down = new HashSet<>();

  /** The files on each node's disk. */
  private final Map<String, List<String>> files = new HashMap<>();

  /** The file that each node was writing to when it cast the vote involved in the finding. */
  private final Map<String, String> votes = new HashMap<>();

  private final Queue<NewFiles> newFiles = EvictingQueue.create(MAX_NEW_FILES);

  private record NewFiles(IncarnationEvent.Synced synced, List<String> names) {}

  DiskSteps(Subject subject, StepSink sink) {
    this.subject = subject;
    this.sink = sink;
  }

  void lostPower(LostPower lost) {
    powerCuts.computeIfAbsent(lost.node(), unused -> new ArrayList<>()).add(lost);
    down.add(lost.node());
  }

  void began(String node) {
    down.remove(node);
  }

  /** Returns whether {@code node} has lost power and not restarted since. */
  boolean isDown(String node) {
    return down.contains(node);
  }

  /** Records that {@code node} has just persisted the vote involved in the finding. */
  void voted(String node) {
    List<String> now = files.getOrDefault(node, List.of());
    if (!now.isEmpty()) {
      votes.put(node, now.getLast());
    }
  }

  /**
   * Tracks the files that a sync created or deleted. If the finding is about data missing from a
   * node's disk, it matters which file held that data.
   */
  void synced(IncarnationEvent.Synced synced) {
    List<String> before = files.put(synced.node(), synced.files());
    if (before == null
        || !subject.about().nodes().contains(synced.node())
        || !subject.violates(
            ServerInvariant.PERSISTENT_STATE,
            ServerInvariant.STABLE_STORAGE,
            ServerInvariant.LOG_COMPACTION,
            ServerInvariant.COMMITTED_SNAPSHOT)) {
      return;
    }
    List<String> begun = synced.files().stream().filter(name -> !before.contains(name)).toList();
    if (!begun.isEmpty()) {
      newFiles.add(new NewFiles(synced, begun));
    }
    String vote = votes.get(synced.node());
    if (vote != null && !synced.files().contains(vote)) {
      votes.remove(synced.node());
      sink.addStep(
          synced,
          Weight.PROOF,
          "has deleted " + vote + ", the file that held that vote, and continues with later files");
    }
  }

  /** Adds steps for the last files that were created before a node failed. */
  void addNewFiles() {
    for (NewFiles begun = newFiles.poll(); begun != null; begun = newFiles.poll()) {
      sink.addStep(
          begun.synced(),
          Weight.TURN,
          "continues in a new file, " + String.join(" and ", begun.names()));
    }
  }

  /**
   * Adds a step that lists the files left on a node's disk, if it failed to restart after a power
   * loss.
   */
  void addRemainingFiles(String node) {
    if (!isDown(node)) {
      return;
    }
    List<LostPower> cuts = powerCuts.getOrDefault(node, List.of());
    LostPower lost = cuts.getLast();
    addEarlierTornWrite(cuts.subList(0, cuts.size() - 1), lost);
    List<LeftFile> left = lost.files();
    List<String> shown =
        IntStream.range(0, left.size())
            .filter(i -> i >= left.size() - MAX_WHOLE_FILES || left.get(i).isTorn())
            .mapToObj(i -> left.get(i).toString())
            .toList();
    sink.addStep(
        lost,
        Weight.PROOF,
        "loses power and its unsynced writes; remaining: "
            + (shown.isEmpty() ? "no files" : ScreenText.listed(shown))
            + (shown.size() < left.size() ? ", among others" : ""));
  }

  /**
   * Adds a step for a torn write from an earlier power loss. A failure to start may be caused by a
   * file that an earlier incarnation had to repair.
   */
  private void addEarlierTornWrite(List<LostPower> earlier, LostPower last) {
    Map<String, Integer> sizes = new HashMap<>();
    last.files().forEach(file -> sizes.put(file.name(), file.sizeBytes()));
    for (LostPower cut : earlier.reversed()) {
      for (LeftFile file : cut.files()) {
        if (file.isTorn() && sizes.containsKey(file.name())) {
          sink.addStep(
              cut,
              Weight.PROOF,
              "stops in the middle of a write, leaving %s; when it fails to start, that file has %d bytes"
                  .formatted(file, sizes.get(file.name())));
          return;
        }
      }
    }
  }
}
