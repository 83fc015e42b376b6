package dev.faultline.harness.story;

import com.google.common.collect.EvictingQueue;
import dev.faultline.harness.simulation.MachineEvent.LostPower;
import dev.faultline.harness.simulation.MachineEvent.SurvivingFile;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.simulation.bundled.ServerInvariant;
import dev.faultline.harness.story.Story.StoryStep.Importance;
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

  private static final int MAX_INTACT_FILES = 3;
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
  private final Map<String, String> voteFiles = new HashMap<>();

  private final Queue<NewFiles> newFiles = EvictingQueue.create(MAX_NEW_FILES);

  private record NewFiles(IncarnationEvent.Synced synced, List<String> names) {}

  DiskSteps(Subject subject, StepSink sink) {
    this.subject = subject;
    this.sink = sink;
  }

  void onPowerLoss(LostPower lost) {
    powerCuts.computeIfAbsent(lost.node(), unused -> new ArrayList<>()).add(lost);
    down.add(lost.node());
  }

  void onStarted(String node) {
    down.remove(node);
  }

  /** Returns whether {@code node} has lost power and not restarted since. */
  boolean isDown(String node) {
    return down.contains(node);
  }

  /** Records that {@code node} has just persisted the vote involved in the finding. */
  void onVoted(String node) {
    List<String> current = files.getOrDefault(node, List.of());
    if (!current.isEmpty()) {
      voteFiles.put(node, current.getLast());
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
    List<String> created = synced.files().stream().filter(name -> !before.contains(name)).toList();
    if (!created.isEmpty()) {
      newFiles.add(new NewFiles(synced, created));
    }
    String voteFile = voteFiles.get(synced.node());
    if (voteFile != null && !synced.files().contains(voteFile)) {
      voteFiles.remove(synced.node());
      sink.addStep(
          synced,
          Importance.ESSENTIAL,
          "has deleted "
              + voteFile
              + ", the file that held that vote, and continues with later files");
    }
  }

  /** Adds steps for the last files that were created before a node failed. */
  void addNewFiles() {
    for (NewFiles created = newFiles.poll(); created != null; created = newFiles.poll()) {
      sink.addStep(
          created.synced(),
          Importance.TURNING_POINT,
          "continues in a new file, " + String.join(" and ", created.names()));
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
    List<SurvivingFile> remaining = lost.files();
    List<String> shown =
        IntStream.range(0, remaining.size())
            .filter(i -> i >= remaining.size() - MAX_INTACT_FILES || remaining.get(i).isTorn())
            .mapToObj(i -> remaining.get(i).toString())
            .toList();
    sink.addStep(
        lost,
        Importance.ESSENTIAL,
        "loses power and its unsynced writes; remaining: "
            + (shown.isEmpty() ? "no files" : ScreenText.joinWithAnd(shown))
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
              "stops in the middle of a write, leaving %s; when it fails to start, that file has %d bytes"
                  .formatted(file, sizes.get(file.name())));
          return;
        }
      }
    }
  }
}
