package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.Conjunctions;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.revisions.RevisionAnomaly;
import dev.faultline.harness.simulation.story.MachineSteps;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Produces the node steps of a story (an annotated trace) from node events. This class handles the
 * protocol-independent events: restarts, crashes and proposals.
 */
abstract class NodeSteps {

  final LogSubject subject;
  final DiskSteps diskSteps;
  private final SnapshotSteps snapshotSteps;
  private final MachineSteps machineSteps = new MachineSteps(this::addStep);
  private final List<StoryStep> steps = new ArrayList<>();

  /** The events that invariant checkers cited as evidence of a violation. */
  private final Set<NodeEvent> evidenceEvents = new HashSet<>();

  /** The keys of steps already added, for steps that appear only once. */
  private final Set<String> seenKeys = new HashSet<>();

  /** The state that each node recovered from disk for its next incarnation. */
  private final Map<String, IncarnationEvent.Recovered> recoveredStates = new HashMap<>();

  /** The incarnation number that each node used last. */
  private final Map<String, Long> incarnations = new HashMap<>();

  /** The log entry in which each client proposal first took effect. */
  private final Map<String, LogEntry> firstEntryByProposal = new HashMap<>();

  /** The first application of the latest compaction entry, which discards old revisions. */
  private IncarnationEvent.@Nullable Applied compaction;

  /** Whether a state machine failed to apply a command. */
  private boolean hasUnappliedEntry;

  /**
   * Whether a node crashed with its own exception, rather than being stopped for an invariant
   * violation.
   */
  private boolean hasThrown;

  NodeSteps(LogSubject subject) {
    this.subject = subject;
    this.diskSteps = new DiskSteps(subject, this::addStep);
    this.snapshotSteps = new SnapshotSteps(subject, this::addStep);
  }

  /**
   * Returns the steps for {@code events}, timed by the simulator's clock. Must be called only once.
   */
  final List<StoryStep> buildSteps(List<? extends NodeEvent> events) {
    for (NodeEvent event : events) {
      if (event instanceof NodeEvent.Failed failed) {
        if (failed.cause() instanceof InvariantViolationException violation) {
          evidenceEvents.addAll(violation.events());
        } else {
          hasThrown = true;
        }
      }
    }
    events.forEach(this::process);
    if (compaction != null && (hasUnappliedEntry || subject.isAboutRevisions())) {
      addEssentialStep(
          compaction,
          "applied " + describeEntry(compaction.entry()) + " and discarded older revisions");
    }
    return steps;
  }

  /** Processes the next event, and adds a step if it is relevant. */
  abstract void process(NodeEvent event);

  /** Processes a protocol-independent event. */
  final void processCommon(NodeEvent event) {
    switch (event) {
      case NodeEvent.Started started -> addStepIfRestart(started);
      case NodeEvent.Failed _ when markSeen("failure") -> diskSteps.addNewFiles();
      case IncarnationEvent.ApplyFailed failed -> {
        hasUnappliedEntry = true;
        addEssentialStep(
            failed, "failed to apply entry " + failed.index() + ": " + failed.command());
      }
      case IncarnationEvent.ProposedLeaseExpiry end
          when subject.violates(ServerInvariant.LEASES_END, ServerInvariant.LEASES_LAST) ->
          addStep(end, Importance.TURNING_POINT, "proposed to expire lease " + end.lease());
      case IncarnationEvent.Recovered recovered -> recoveredStates.put(recovered.node(), recovered);
      case IncarnationEvent.Forwarded forwarded -> onForwarded(forwarded);
      case IncarnationEvent.Synced synced -> diskSteps.onSynced(synced);
      default -> snapshotSteps.process(event);
    }
    machineSteps.process(event);
  }

  private void addStepIfRestart(NodeEvent.Started started) {
    IncarnationEvent.Recovered recovered = recoveredStates.get(started.node());
    List<LogEntry> lostEntries = recovered == null ? List.of() : recovered.lostEntries();
    Long before =
        recovered == null ? null : incarnations.put(started.node(), recovered.incarnation());
    if (started.incarnation() > 1) {
      boolean reusesIncarnation =
          before != null && recovered != null && recovered.incarnation() <= before;
      long snapshot = recovered == null ? 0 : recovered.snapshotIndex();
      String withoutSnapshot =
          subject.violates(ServerInvariant.MEMBERS_OF_LOG)
              ? ", from its log, without a snapshot"
              : "";
      addStep(
          started,
          reusesIncarnation || lostEntries.stream().anyMatch(subject::includes)
              ? Importance.ESSENTIAL
              : Importance.TURNING_POINT,
          MachineSteps.describeRestart(started)
              + (snapshot == 0 ? withoutSnapshot : ", from its snapshot up to entry " + snapshot)
              + (reusesIncarnation ? ", and reused incarnation number " + before : "")
              + (lostEntries.isEmpty() ? "" : "; it had lost " + describeEntries(lostEntries)));
    }
  }

  /**
   * Adds a step for a forwarded proposal if the finding is a read of a rejected write, where it
   * matters how that write took effect.
   */
  private void onForwarded(IncarnationEvent.Forwarded forwarded) {
    LogEntry proposal = forwarded.proposal();
    if (subject.finding().is(RevisionAnomaly.ABORTED_READ)
        && proposal.value() != null // Deletions of a key are indistinguishable.
        && subject.includes(proposal)
        && markSeen("forwarded to " + forwarded.peer() + ": " + proposal.proposal())) {
      addEssentialStep(
          forwarded,
          "forwarded a proposal (%s) to %s, which it considered the leader"
              .formatted(proposal.effect().orElse("of another kind"), forwarded.peer()));
    }
  }

  /**
   * Adds a step for a proposal that is applied twice, or that is wrongly skipped as a duplicate
   * because another had the same number.
   */
  final void onApplied(IncarnationEvent.Applied event) {
    LogEntry entry = event.entry();
    if (LogEntry.OLDEST_REVISION.equals(entry.key())
        && (compaction == null || compaction.entry().index() < entry.index())) {
      compaction = event;
    }
    LogEntry first = entry.proposal() == null ? null : firstEntryByProposal.get(entry.proposal());
    if (first == null) {
      if (entry.proposal() != null && !event.duplicate()) {
        firstEntryByProposal.put(entry.proposal(), entry);
      }
      return;
    }
    boolean same = first.effect().equals(entry.effect());
    // If the state machines diverge, it is unknown which entry caused it.
    if (first.index() != entry.index()
        && same != event.duplicate()
        && (subject.violates(ServerInvariant.SAME_CONTENTS, ServerInvariant.SAME_SNAPSHOT)
            || subject.includes(entry))
        && markSeen("applied again " + entry.index())) {
      addEssentialStep(
          event,
          same
              ? "applied %s, a duplicate of entry %d".formatted(describeEntry(entry), first.index())
              : "skipped %s as a duplicate of %s, because both had proposal number %s"
                  .formatted(describeEntry(entry), describeEntry(first), entry.proposal()));
    }
  }

  /** Returns whether {@code event} is evidence of an invariant violation. */
  final boolean isEvidence(NodeEvent event) {
    return evidenceEvents.contains(event);
  }

  /** Returns whether a node has crashed with its own exception. */
  final boolean hasThrown() {
    return hasThrown;
  }

  /** Marks the key {@code key} as seen, and returns whether it was new. */
  final boolean markSeen(String key) {
    return seenKeys.add(key);
  }

  /** Marks the key {@code key} as not seen. */
  final void unmarkSeen(String key) {
    seenKeys.remove(key);
  }

  final void addEssentialStep(NodeEvent event, String text) {
    addStep(event, Importance.ESSENTIAL, text);
  }

  final void addStep(NodeEvent event, Importance importance, String text) {
    steps.add(StoryStep.of(event, importance, text));
  }

  final String describeEntries(List<LogEntry> entries) {
    List<LogEntry> named = entries.stream().filter(subject::includes).limit(2).toList();
    List<LogEntry> shown = named.isEmpty() ? entries.subList(0, 1) : named;
    int others = entries.size() - shown.size();
    return Conjunctions.and(shown.stream().map(NodeSteps::describeEntry).toList())
        + (others == 0 ? "" : " and " + Plurals.of(others, "other"));
  }

  static String describeEntry(LogEntry entry) {
    return "entry %d of term %d%s"
        .formatted(
            entry.index(),
            entry.term(),
            entry.effect().map(effect -> " (" + effect + ")").orElse(""));
  }
}
