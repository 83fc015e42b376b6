package dev.faultline.harness.story;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.simulation.bundled.ServerInvariant;
import dev.faultline.harness.story.Story.StoryStep.Weight;
import dev.faultline.harness.system.NodeEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Produces the story steps about snapshots: which nodes create, send and install them. */
final class SnapshotSteps {

  private final Subject subject;
  private final StepSink sink;
  private final Weight weight;

  /** For each node, the senders already shown as sending it a snapshot. Reset when one arrives. */
  private final Map<String, Set<String>> senders = new HashMap<>();

  /** The last entry index of each snapshot that any node has written. */
  private final Set<Long> keptIndexes = new HashSet<>();

  /** The hash of each snapshot part when it was first sent. */
  private final Map<String, Integer> parts = new HashMap<>();

  /** The most recently requested part of each snapshot transfer. */
  private final Map<String, Integer> wanted = new HashMap<>();

  SnapshotSteps(Subject subject, StepSink sink) {
    this.subject = subject;
    this.sink = sink;
    this.weight =
        subject.violates(
                ServerInvariant.COMMITTED_SNAPSHOT,
                ServerInvariant.SAME_SNAPSHOT,
                ServerInvariant.LOG_COMPACTION,
                ServerInvariant.REGULAR_SNAPSHOTS)
            ? Weight.PROOF
            : Weight.BACKGROUND;
  }

  /** Processes the next event, and adds a step if it is relevant. */
  void process(NodeEvent event) {
    switch (event) {
      case IncarnationEvent.SentPart sent -> send(sent);
      case IncarnationEvent.WantedPart wants -> onPartRequested(wants);
      case IncarnationEvent.KeptSnapshot kept -> onStored(kept);
      case IncarnationEvent.SentSnapshot sent -> {
        if (senders.computeIfAbsent(sent.peer(), unused -> new HashSet<>()).add(sent.node())) {
          sink.addStep(
              sent,
              weight,
              ("sends %s a snapshot up to entry %d, because it has compacted the entries that the"
                      + " follower needs")
                  .formatted(sent.peer(), sent.index()));
        }
      }
      case IncarnationEvent.TookSnapshot took -> onInstalled(took);
      case IncarnationEvent.RefusedSnapshot refused -> {
        senders.remove(refused.node());
        sink.addStep(
            refused,
            weight,
            "ignores a snapshot up to entry %d, because it has committed entry %d"
                .formatted(refused.index(), refused.committed()));
      }
      default -> {}
    }
  }

  private void send(IncarnationEvent.SentPart sent) {
    String part = sent.node() + " " + sent.transfer() + " " + sent.part();
    Integer first = parts.putIfAbsent(part, sent.hash());
    if (first != null && first != sent.hash()) {
      sink.addStep(
          sent,
          Weight.PROOF,
          "resends %s part %d of the snapshot up to entry %d, with different contents"
              .formatted(sent.peer(), sent.part(), sent.index()));
    }
  }

  private void onPartRequested(IncarnationEvent.WantedPart wants) {
    Integer before = wanted.put(wants.peer() + " " + wants.transfer(), wants.part());
    if (before != null && wants.part() < before) {
      sink.addStep(
          wants,
          weight,
          "requests the snapshot of %s from part %d on, after it had requested part %d"
              .formatted(wants.peer(), wants.part(), before));
    }
  }

  /**
   * Adds a step for a stored snapshot. If the finding is that a node stopped taking snapshots, it
   * matters that the node installed a newer one while writing its own.
   */
  private void onStored(IncarnationEvent.KeptSnapshot kept) {
    About about = subject.about();
    if (subject.violates(ServerInvariant.REGULAR_SNAPSHOTS)
        && about.nodes().contains(kept.node())
        && kept.index() < about.entries().getFirst()) {
      sink.addStep(
          kept,
          Weight.PROOF,
          "finishes writing its own snapshot, which it started before it installed the one up to entry "
              + about.entries().getFirst());
    } else if (weight == Weight.PROOF && keptIndexes.add(kept.index())) {
      sink.addStep( // Only the first node to store it is shown.
          kept,
          Weight.BACKGROUND,
          "has stored a snapshot up to entry " + kept.index() + ", replacing its log");
    }
  }

  private void onInstalled(IncarnationEvent.TookSnapshot took) {
    senders.remove(took.node());
    boolean older = took.index() <= took.committed();
    sink.addStep(
        took,
        older ? Weight.PROOF : Weight.TURN,
        "installs a snapshot up to entry "
            + took.index()
            + ", replacing its log"
            + (older ? ", though it had committed entry " + took.committed() : ""));
  }
}
