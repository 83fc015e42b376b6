package dev.faultline.harness.simulation.bundled;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;
import dev.faultline.checkers.Conjunctions;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep.Importance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Produces the story steps of Paxos nodes: ballot numbers, promises and accepted values. */
final class PaxosSteps extends NodeSteps {

  private final SortedSetMultimap<Long, String> promisersByBallot = TreeMultimap.create();

  /** The first entry proposed for each pair of slot and ballot number. */
  private final Map<List<Long>, LogEntry> entryBySlotAndBallot = new HashMap<>();

  /** For each ballot number, the first slot for which promises must report accepted values. */
  private final Map<Long, Long> firstSlots = new HashMap<>();

  /** The latest proposal for each relevant slot. */
  private final Map<Long, PaxosEvent.Proposed> latestProposals = new HashMap<>();

  private final SetMultimap<LogEntry, String> acceptorsByEntry =
      MultimapBuilder.linkedHashKeys().treeSetValues().build();

  /** The last relevant entry that any node has applied. */
  private @Nullable LogEntry chosen;

  PaxosSteps(LogSubject subject) {
    super(subject);
  }

  @Override
  void process(NodeEvent event) {
    switch (event) {
      case IncarnationEvent.Applied appliedEvent -> onChosenEntryApplied(appliedEvent);
      case PaxosEvent.SentPrepare prepare -> onPrepare(prepare);
      case PaxosEvent.Promised promised -> onPromised(promised);
      case PaxosEvent.Proposed proposal -> onProposed(proposal);
      case PaxosEvent.Accepted accepted -> onAccepted(accepted);
      case PaxosEvent.AllowedRead allowed -> onReadAllowed(allowed);
      default -> processCommon(event);
    }
  }

  private Importance importanceOf(NodeEvent event) {
    return isEvidence(event) ? Importance.ESSENTIAL : Importance.BACKGROUND;
  }

  private void onPrepare(PaxosEvent.SentPrepare prepare) {
    firstSlots.put(prepare.number(), prepare.firstSlot());
    if (markSeen("asked " + prepare.node() + " " + prepare.number())) {
      addStep(
          prepare,
          importanceOf(prepare),
          "sent Prepare with ballot %d for slots %d and up"
              .formatted(prepare.number(), prepare.firstSlot()));
    }
  }

  private void onPromised(PaxosEvent.Promised promised) {
    if (!promisersByBallot.put(promised.number(), promised.node())) {
      return;
    }
    String text =
        "sent %s a Promise for ballot %d".formatted(promised.proposer(), promised.number());
    List<String> omitted = valuesOmittedFromPromise(promised);
    List<String> reportedValues =
        promised.accepted().stream()
            .filter(accepted -> subject.includes(accepted.entry()))
            .map(accepted ->
                describeValueAndSlot(accepted.entry()) + " at ballot " + accepted.number())
            .toList();
    if (!omitted.isEmpty()) {
      addEssentialStep(
          promised, text + " without reporting that it had accepted " + Conjunctions.and(omitted));
    } else if (!reportedValues.isEmpty()) {
      addStep(
          promised,
          importanceOf(promised),
          text + ", reporting that it had accepted " + Conjunctions.and(reportedValues));
    } else if (isEvidence(promised)) {
      addEssentialStep(promised, text);
    }
  }

  /**
   * Returns the values that a node had accepted in the requested slots but omitted from its
   * promise.
   */
  private List<String> valuesOmittedFromPromise(PaxosEvent.Promised promised) {
    long firstSlot = firstSlots.getOrDefault(promised.number(), Long.MAX_VALUE);
    return acceptorsByEntry.entries().stream()
        .filter(accepted -> accepted.getValue().equals(promised.node()))
        .map(Map.Entry::getKey)
        .filter(entry -> entry.index() >= firstSlot)
        .filter(entry ->
            promised.accepted().stream()
                .noneMatch(reported -> reported.entry().index() == entry.index()))
        .map(PaxosSteps::describeValueAndSlot)
        .toList();
  }

  private void onProposed(PaxosEvent.Proposed proposal) {
    LogEntry entry = proposal.entry();
    if (entryBySlotAndBallot.putIfAbsent(List.of(entry.index(), proposal.number()), entry)
        != null) {
      return;
    }
    if (markSeen("used " + proposal.number())) {
      Set<String> nodes = promisersByBallot.get(proposal.number());
      addStep(
          proposal,
          nodes.isEmpty() ? Importance.ESSENTIAL : Importance.TURNING_POINT,
          "started proposing at ballot "
              + proposal.number()
              + (nodes.isEmpty()
                  ? ", without a promise from any other node"
                  : ", with promises from " + Conjunctions.and(List.copyOf(nodes))));
    }
    if (!subject.includes(entry)) {
      return;
    }
    PaxosEvent.Proposed before = latestProposals.put(entry.index(), proposal);
    if (before == null || isSameValue(before.entry(), entry)) {
      addStep(proposal, Importance.BACKGROUND, "proposed " + describeValueAndSlot(entry));
    } else {
      addEssentialStep(
          proposal,
          "proposed %s at ballot %d, although %s had proposed %s at ballot %d"
              .formatted(
                  describeValueAndSlot(entry),
                  proposal.number(),
                  before.node(),
                  describeValue(before.entry()),
                  before.number()));
    }
  }

  private static boolean isSameValue(LogEntry one, LogEntry other) {
    return one.term() == other.term() && Objects.equals(one.proposal(), other.proposal());
  }

  private void onAccepted(PaxosEvent.Accepted accepted) {
    LogEntry entry = entryBySlotAndBallot.get(List.of(accepted.slot(), accepted.number()));
    if (entry != null && subject.includes(entry)) {
      acceptorsByEntry.put(entry, accepted.node());
    }
  }

  /**
   * Adds a step for a read that is allowed at a slot before a relevant chosen value, which explains
   * a stale read.
   */
  private void onReadAllowed(PaxosEvent.AllowedRead allowed) {
    if (chosen != null && allowed.slot() < chosen.index() && !subject.invocations().isEmpty()) {
      addEssentialStep(
          allowed,
          "let %s serve a read at slot %d, although %s had been chosen"
              .formatted(allowed.reader(), allowed.slot(), describeValueAndSlot(chosen)));
    }
  }

  private void onChosenEntryApplied(IncarnationEvent.Applied appliedEvent) {
    onApplied(appliedEvent);
    LogEntry entry = appliedEvent.entry();
    if (entry.proposal() == null || !subject.includes(entry) || !markSeen("applied " + entry)) {
      return; // Only the first node to apply an entry is shown.
    }
    if (chosen == null || chosen.index() < entry.index()) {
      chosen = entry;
    }
    Set<String> nodes = acceptorsByEntry.get(entry);
    addStep(
        appliedEvent,
        Importance.BACKGROUND,
        "applied "
            + describeValueAndSlot(entry)
            + (nodes.isEmpty()
                ? ""
                : ", which " + Conjunctions.and(List.copyOf(nodes)) + " had accepted"));
  }

  private static String describeValueAndSlot(LogEntry entry) {
    return describeValue(entry) + " for slot " + entry.index();
  }

  private static String describeValue(LogEntry entry) {
    return entry.proposal() == null ? "a no-op" : entry.effect().orElse("a command");
  }
}
