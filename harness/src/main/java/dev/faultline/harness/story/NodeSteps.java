package dev.faultline.harness.story;

import com.google.common.base.Throwables;
import dev.faultline.checkers.revisions.RevisionAnomaly;
import dev.faultline.harness.simulation.MachineEvent;
import dev.faultline.harness.simulation.StackText;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.simulation.bundled.LogEntry;
import dev.faultline.harness.simulation.bundled.ServerInvariant;
import dev.faultline.harness.story.Story.StoryStep;
import dev.faultline.harness.story.Story.StoryStep.Weight;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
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

  final Subject subject;
  final DiskSteps disk;
  private final SnapshotSteps snapshots;
  private final List<StoryStep> steps = new ArrayList<>();

  /** The events that invariant checkers cited as evidence of a violation. */
  private final Set<NodeEvent> proof = new HashSet<>();

  /** The keys of steps already added, for steps that appear only once. */
  private final Set<String> seenKeys = new HashSet<>();

  /** The state that each node recovered from disk for its next incarnation. */
  private final Map<String, IncarnationEvent.Found> boots = new HashMap<>();

  /** The incarnation number that each node used last. */
  private final Map<String, Long> incarnations = new HashMap<>();

  /** The log entry in which each client proposal first took effect. */
  private final Map<String, LogEntry> effects = new HashMap<>();

  /** The first application of the latest compaction entry, which discards old revisions. */
  private IncarnationEvent.@Nullable Applied compaction;

  /** Whether a state machine failed to apply a command. */
  private boolean hasUnappliedEntry;

  /**
   * Whether a node crashed with its own exception, rather than being stopped for an invariant
   * violation.
   */
  private boolean hasThrown;

  NodeSteps(Subject subject) {
    this.subject = subject;
    this.disk = new DiskSteps(subject, this::addStep);
    this.snapshots = new SnapshotSteps(subject, this::addStep);
  }

  /**
   * Returns the steps for {@code events}, timed by the simulator's clock. Must be called only once.
   */
  final List<StoryStep> of(List<? extends NodeEvent> events) {
    for (NodeEvent event : events) {
      if (event instanceof NodeEvent.Failed failed) {
        if (failed.cause() instanceof InvariantViolationException broken) {
          proof.addAll(broken.events());
        } else {
          hasThrown = true;
        }
      }
    }
    events.forEach(this::process);
    if (compaction != null && (hasUnappliedEntry || subject.isAboutRevisions())) {
      addProof(
          compaction, "applies " + entry(compaction.entry()) + " and discards older revisions");
    }
    return steps;
  }

  /** Processes the next event, and adds a step if it is relevant. */
  abstract void process(NodeEvent event);

  /** Processes a protocol-independent event. */
  final void processCommon(NodeEvent event) {
    switch (event) {
      case NodeEvent.Began began -> begin(began);
      case NodeEvent.Failed failed when isNew("failure") -> fail(failed);
      case MachineEvent.Struck struck -> addStep(struck, Weight.BACKGROUND, struck.what());
      case MachineEvent.LostPower lost -> disk.lostPower(lost);
      case IncarnationEvent.NotApplied failed -> {
        hasUnappliedEntry = true;
        addProof(failed, "cannot apply entry " + failed.index() + ": " + failed.command());
      }
      case IncarnationEvent.ProposedEnd end
          when subject.violates(ServerInvariant.LEASES_END, ServerInvariant.LEASES_LAST) ->
          addStep(end, Weight.TURN, "proposes to expire lease " + end.lease());
      case IncarnationEvent.Found found -> boots.put(found.node(), found);
      case IncarnationEvent.Forwarded forwarded -> forward(forwarded);
      case IncarnationEvent.Synced synced -> disk.synced(synced);
      default -> snapshots.process(event);
    }
  }

  /**
   * Adds the steps for a node failure. An invariant violation or an exception's message is not
   * repeated, since it is the finding itself.
   */
  private void fail(NodeEvent.Failed failed) {
    disk.addNewFiles();
    disk.addRemainingFiles(failed.node());
    boolean starts = disk.isDown(failed.node());
    if (!(failed.cause() instanceof InvariantViolationException)) {
      Throwable cause = Throwables.getRootCause(failed.cause());
      boolean isInFinding = failed.cause().toString().contains(String.valueOf(cause.getMessage()));
      addProof(
          failed,
          (starts ? "restarts and " : "")
              + "throws "
              + (isInFinding ? cause.getClass().getSimpleName() : cause)
              + " in "
              + StackText.of(cause.getStackTrace()));
    } else if (starts) {
      addProof(failed, "restarts and reads its disk");
    }
  }

  private void begin(NodeEvent.Began began) {
    disk.began(began.node());
    IncarnationEvent.Found found = boots.get(began.node());
    List<LogEntry> gone = found == null ? List.of() : found.lost();
    Long before = found == null ? null : incarnations.put(began.node(), found.incarnation());
    if (began.life() > 1) {
      boolean again = before != null && found != null && found.incarnation() <= before;
      long snapshot = found == null ? 0 : found.snapshotIndex();
      String withoutSnapshot =
          subject.violates(ServerInvariant.MEMBERS_OF_LOG)
              ? ", from its log: it has no snapshot"
              : "";
      addStep(
          began,
          again || gone.stream().anyMatch(subject::includes) ? Weight.PROOF : Weight.TURN,
          "restarts after "
              + (began.repaired() ? "its disk was repaired" : "a power loss")
              + (snapshot == 0 ? withoutSnapshot : ", from its snapshot up to entry " + snapshot)
              + (again ? ", and reuses incarnation number " + before : "")
              + (gone.isEmpty() ? "" : "; not on its disk: " + list(gone)));
    }
  }

  /**
   * Adds a step for a forwarded proposal if the finding is a read of a rejected write, where it
   * matters how that write took effect.
   */
  private void forward(IncarnationEvent.Forwarded forwarded) {
    LogEntry proposal = forwarded.proposal();
    if (subject.finding().is(RevisionAnomaly.ABORTED_READ)
        && proposal.value() != null // Deletions of a key are indistinguishable.
        && subject.includes(proposal)
        && isNew("forwarded to " + forwarded.peer() + ": " + proposal.proposal())) {
      addProof(
          forwarded,
          "forwards a proposal (%s) to %s, which it believes to be the leader"
              .formatted(proposal.effect().orElse("of another kind"), forwarded.peer()));
    }
  }

  /**
   * Adds a step for a proposal that is applied twice, or that is wrongly skipped as a duplicate
   * because another had the same number.
   */
  final void applied(IncarnationEvent.Applied applies) {
    LogEntry entry = applies.entry();
    if (LogEntry.OLDEST_REVISION.equals(entry.key())
        && (compaction == null || compaction.entry().index() < entry.index())) {
      compaction = applies;
    }
    LogEntry first = entry.proposal() == null ? null : effects.get(entry.proposal());
    if (first == null) {
      if (entry.proposal() != null && !applies.duplicate()) {
        effects.put(entry.proposal(), entry);
      }
      return;
    }
    boolean same = first.effect().equals(entry.effect());
    // If the state machines diverge, it is unknown which entry caused it.
    if (first.index() != entry.index()
        && same != applies.duplicate()
        && (subject.violates(ServerInvariant.SAME_CONTENTS, ServerInvariant.SAME_SNAPSHOT)
            || subject.includes(entry))
        && isNew("applied again " + entry.index())) {
      addProof(
          applies,
          same
              ? "applies %s, which was already applied as entry %d"
                  .formatted(entry(entry), first.index())
              : "skips %s as a duplicate of %s, because both have the proposal number %s"
                  .formatted(entry(entry), entry(first), entry.proposal()));
    }
  }

  /** Returns whether {@code event} is evidence of an invariant violation. */
  final boolean isProof(NodeEvent event) {
    return proof.contains(event);
  }

  /** Returns whether a node has crashed with its own exception. */
  final boolean hasThrown() {
    return hasThrown;
  }

  /** Marks the key {@code what} as seen, and returns whether it was new. */
  final boolean isNew(String what) {
    return seenKeys.add(what);
  }

  /** Marks the key {@code what} as not seen. */
  final void forget(String what) {
    seenKeys.remove(what);
  }

  final void addProof(NodeEvent event, String text) {
    addStep(event, Weight.PROOF, text);
  }

  final void addStep(NodeEvent event, Weight weight, String text) {
    steps.add(new StoryStep(event.nanos(), weight, event.node() + " " + text));
  }

  final String list(List<LogEntry> entries) {
    List<LogEntry> named = entries.stream().filter(subject::includes).limit(2).toList();
    List<LogEntry> shown = named.isEmpty() ? entries.subList(0, 1) : named;
    int others = entries.size() - shown.size();
    return ScreenText.listed(shown.stream().map(NodeSteps::entry).toList())
        + (others == 0 ? "" : " and " + NumberText.count(others, "other"));
  }

  static String entry(LogEntry entry) {
    return "entry %d of term %d%s"
        .formatted(
            entry.index(),
            entry.term(),
            entry.effect().map(effect -> " (" + effect + ")").orElse(""));
  }
}
