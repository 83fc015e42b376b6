package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.story.StepSink;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep.Importance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Produces the story steps about snapshots: which nodes create, send and install them. */
final class SnapshotSteps {

  private final LogSubject subject;
  private final StepSink sink;
  private final Importance defaultImportance;

  /** For each node, the senders already shown as sending it a snapshot. Reset when one arrives. */
  private final Map<String, Set<String>> senders = new HashMap<>();

  /** The last entry index of each snapshot that any node has written. */
  private final Set<Long> storedIndexes = new HashSet<>();

  /** The hash of each snapshot part when it was first sent. */
  private final Map<String, Integer> partHashes = new HashMap<>();

  /** The most recently requested part of each snapshot transfer. */
  private final Map<String, Integer> lastRequestedParts = new HashMap<>();

  SnapshotSteps(LogSubject subject, StepSink sink) {
    this.subject = subject;
    this.sink = sink;
    this.defaultImportance =
        subject.violates(
                ServerInvariant.COMMITTED_SNAPSHOT,
                ServerInvariant.SAME_SNAPSHOT,
                ServerInvariant.LOG_COMPACTION,
                ServerInvariant.REGULAR_SNAPSHOTS)
            ? Importance.ESSENTIAL
            : Importance.BACKGROUND;
  }

  /** Processes the next event, and adds a step if it is relevant. */
  void process(NodeEvent event) {
    switch (event) {
      case IncarnationEvent.SentSnapshotChunk sent -> addStepIfResentChunkDiffers(sent);
      case IncarnationEvent.RequestedSnapshotChunk request ->
          addStepIfEarlierChunkRequested(request);
      case IncarnationEvent.SavedSnapshot stored -> onStored(stored);
      case IncarnationEvent.SentSnapshot sent -> {
        if (senders.computeIfAbsent(sent.peer(), _ -> new HashSet<>()).add(sent.node())) {
          sink.addStep(
              sent,
              defaultImportance,
              ("sent %s a snapshot up to entry %d, because it had compacted the entries that the"
                      + " follower needed")
                  .formatted(sent.peer(), sent.index()));
        }
      }
      case IncarnationEvent.InstalledSnapshot installed -> onInstalled(installed);
      case IncarnationEvent.IgnoredSnapshot refused -> {
        senders.remove(refused.node());
        sink.addStep(
            refused,
            defaultImportance,
            "ignored a snapshot up to entry %d, because it had committed entry %d"
                .formatted(refused.index(), refused.commitIndex()));
      }
      default -> {}
    }
  }

  private void addStepIfResentChunkDiffers(IncarnationEvent.SentSnapshotChunk sent) {
    String part = sent.node() + " " + sent.transferId() + " " + sent.chunk();
    Integer first = partHashes.putIfAbsent(part, sent.hash());
    if (first != null && first != sent.hash()) {
      sink.addStep(
          sent,
          Importance.ESSENTIAL,
          "resent %s part %d of the snapshot up to entry %d, with different contents"
              .formatted(sent.peer(), sent.chunk(), sent.index()));
    }
  }

  private void addStepIfEarlierChunkRequested(IncarnationEvent.RequestedSnapshotChunk request) {
    Integer before =
        lastRequestedParts.put(request.peer() + " " + request.transferId(), request.chunk());
    if (before != null && request.chunk() < before) {
      sink.addStep(
          request,
          defaultImportance,
          "asked %s for snapshot part %d, although it had already asked for part %d"
              .formatted(request.peer(), request.chunk(), before));
    }
  }

  /**
   * Adds a step for a stored snapshot. If the finding is that a node stopped taking snapshots, it
   * matters that the node installed a newer one while writing its own.
   */
  private void onStored(IncarnationEvent.SavedSnapshot stored) {
    About about = subject.about();
    if (subject.violates(ServerInvariant.REGULAR_SNAPSHOTS)
        && about.nodes().contains(stored.node())
        && stored.index() < about.entries().getFirst()) {
      sink.addStep(
          stored,
          Importance.ESSENTIAL,
          "finished writing its own snapshot, which it had started before it installed the one up to entry "
              + about.entries().getFirst());
    } else if (defaultImportance == Importance.ESSENTIAL && storedIndexes.add(stored.index())) {
      sink.addStep( // Only the first node to store it is shown.
          stored,
          Importance.BACKGROUND,
          "saved a snapshot up to entry " + stored.index() + ", replacing its log");
    }
  }

  private void onInstalled(IncarnationEvent.InstalledSnapshot installed) {
    senders.remove(installed.node());
    boolean older = installed.index() <= installed.commitIndex();
    sink.addStep(
        installed,
        older ? Importance.ESSENTIAL : Importance.TURNING_POINT,
        "installed a snapshot up to entry "
            + installed.index()
            + ", replacing its log"
            + (older ? ", although it had committed entry " + installed.commitIndex() : ""));
  }
}
