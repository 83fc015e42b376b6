package dev.faultline.harness.simulation.bundled;

import com.google.common.collect.EvictingQueue;
import dev.faultline.harness.simulation.story.StepSink;
import dev.faultline.harness.system.StoryStep.Importance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** Produces the story steps about the log files that a node creates and deletes. */
final class DiskSteps {

  private static final int MAX_NEW_FILE_STEPS = 2;

  private final LogSubject subject;
  private final StepSink sink;

  /** The files on each node's disk. */
  private final Map<String, List<String>> files = new HashMap<>();

  /** The file that each node was writing to when it cast the vote involved in the finding. */
  private final Map<String, String> voteFiles = new HashMap<>();

  private final Queue<NewFiles> recentNewFiles = EvictingQueue.create(MAX_NEW_FILE_STEPS);

  private record NewFiles(IncarnationEvent.Synced onSynced, List<String> names) {}

  DiskSteps(LogSubject subject, StepSink sink) {
    this.subject = subject;
    this.sink = sink;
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
  void onSynced(IncarnationEvent.Synced synced) {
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
      recentNewFiles.add(new NewFiles(synced, created));
    }
    String voteFile = voteFiles.get(synced.node());
    if (voteFile != null && !synced.files().contains(voteFile)) {
      voteFiles.remove(synced.node());
      sink.addStep(
          synced,
          Importance.ESSENTIAL,
          "deleted " + voteFile + ", the log file that contained that vote");
    }
  }

  /** Adds steps for the last files that were created before a node failed. */
  void addNewFiles() {
    for (NewFiles created = recentNewFiles.poll();
        created != null;
        created = recentNewFiles.poll()) {
      sink.addStep(
          created.onSynced(),
          Importance.TURNING_POINT,
          "created the log file " + String.join(" and ", created.names()));
    }
  }
}
