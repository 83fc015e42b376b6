package dev.faultline.harness.story;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.simulation.bundled.LogEntry;
import dev.faultline.harness.simulation.bundled.PaxosEvent;
import dev.faultline.harness.story.Story.StoryStep.Weight;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.results.text.ScreenText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Produces the story steps of Paxos nodes: ballot numbers, promises and accepted values. */
final class PaxosSteps extends NodeSteps {

  private final SortedSetMultimap<Long, String> promisers = TreeMultimap.create();

  /** The first entry proposed for each pair of slot and ballot number. */
  private final Map<List<Long>, LogEntry> proposed = new HashMap<>();

  /** For each ballot number, the first slot for which promises must report accepted values. */
  private final Map<Long, Long> firstSlots = new HashMap<>();

  /** The latest proposal for each relevant slot. */
  private final Map<Long, PaxosEvent.Proposed> proposals = new HashMap<>();

  private final SetMultimap<LogEntry, String> acceptors =
      MultimapBuilder.linkedHashKeys().treeSetValues().build();

  /** The last relevant entry that any node has applied. */
  private @Nullable LogEntry chosen;

  PaxosSteps(Subject subject) {
    super(subject);
  }

  @Override
  void process(NodeEvent event) {
    switch (event) {
      case IncarnationEvent.Applied applies -> apply(applies);
      case PaxosEvent.Asked asked -> ask(asked);
      case PaxosEvent.Promised promised -> promise(promised);
      case PaxosEvent.Proposed proposes -> propose(proposes);
      case PaxosEvent.Accepted accepted -> accept(accepted);
      case PaxosEvent.AllowedRead allowed -> allowRead(allowed);
      default -> processCommon(event);
    }
  }

  private Weight weightOf(NodeEvent event) {
    return isProof(event) ? Weight.PROOF : Weight.BACKGROUND;
  }

  private void ask(PaxosEvent.Asked asked) {
    firstSlots.put(asked.number(), asked.firstSlot());
    if (isNew("asked " + asked.node() + " " + asked.number())) {
      addStep(
          asked,
          weightOf(asked),
          "asks for promises under number %d, for slots %d and up"
              .formatted(asked.number(), asked.firstSlot()));
    }
  }

  private void promise(PaxosEvent.Promised promised) {
    if (!promisers.put(promised.number(), promised.node())) {
      return;
    }
    String word =
        "promises %s to accept nothing below %d".formatted(promised.proposer(), promised.number());
    List<String> omitted = omitted(promised);
    List<String> found =
        promised.accepted().stream()
            .filter(accepted -> subject.includes(accepted.entry()))
            .map(accepted -> slot(accepted.entry()) + " under " + accepted.number())
            .toList();
    if (!omitted.isEmpty()) {
      addProof(
          promised,
          word + ", and does not report that it has accepted " + ScreenText.listed(omitted));
    } else if (!found.isEmpty()) {
      addStep(
          promised,
          weightOf(promised),
          word + ", and reports that it has accepted " + ScreenText.listed(found));
    } else if (isProof(promised)) {
      addProof(promised, word);
    }
  }

  /**
   * Returns the values that a node had accepted in the requested slots but omitted from its
   * promise.
   */
  private List<String> omitted(PaxosEvent.Promised promised) {
    long firstSlot = firstSlots.getOrDefault(promised.number(), Long.MAX_VALUE);
    return acceptors.entries().stream()
        .filter(accepted -> accepted.getValue().equals(promised.node()))
        .map(Map.Entry::getKey)
        .filter(entry -> entry.index() >= firstSlot)
        .filter(entry ->
            promised.accepted().stream()
                .noneMatch(reported -> reported.entry().index() == entry.index()))
        .map(PaxosSteps::slot)
        .toList();
  }

  private void propose(PaxosEvent.Proposed proposes) {
    LogEntry entry = proposes.entry();
    if (proposed.putIfAbsent(List.of(entry.index(), proposes.number()), entry) != null) {
      return;
    }
    if (isNew("used " + proposes.number())) {
      Set<String> by = promisers.get(proposes.number());
      addStep(
          proposes,
          by.isEmpty() ? Weight.PROOF : Weight.TURN,
          "proposes under number "
              + proposes.number()
              + (by.isEmpty()
                  ? ", without a promise from any other node"
                  : ", with the promises of " + ScreenText.listed(List.copyOf(by))));
    }
    if (!subject.includes(entry)) {
      return;
    }
    PaxosEvent.Proposed before = proposals.put(entry.index(), proposes);
    if (before == null || isSameValue(before.entry(), entry)) {
      addStep(proposes, Weight.BACKGROUND, "proposes " + slot(entry));
    } else {
      addProof(
          proposes,
          "proposes %s under %d, where %s had proposed %s under %d"
              .formatted(
                  slot(entry),
                  proposes.number(),
                  before.node(),
                  value(before.entry()),
                  before.number()));
    }
  }

  private static boolean isSameValue(LogEntry one, LogEntry other) {
    return one.term() == other.term() && Objects.equals(one.proposal(), other.proposal());
  }

  private void accept(PaxosEvent.Accepted accepted) {
    LogEntry entry = proposed.get(List.of(accepted.slot(), accepted.number()));
    if (entry != null && subject.includes(entry)) {
      acceptors.put(entry, accepted.node());
    }
  }

  /**
   * Adds a step for a read that is allowed at a slot before a relevant chosen value, which explains
   * a stale read.
   */
  private void allowRead(PaxosEvent.AllowedRead allowed) {
    if (chosen != null && allowed.slot() < chosen.index() && !subject.invocations().isEmpty()) {
      addProof(
          allowed,
          "lets %s answer a read as of slot %d, but %s is chosen"
              .formatted(allowed.reader(), allowed.slot(), slot(chosen)));
    }
  }

  private void apply(IncarnationEvent.Applied applies) {
    applied(applies);
    LogEntry entry = applies.entry();
    if (entry.proposal() == null || !subject.includes(entry) || !isNew("applied " + entry)) {
      return; // Only the first node to apply an entry is shown.
    }
    if (chosen == null || chosen.index() < entry.index()) {
      chosen = entry;
    }
    Set<String> by = acceptors.get(entry);
    addStep(
        applies,
        Weight.BACKGROUND,
        "applies "
            + slot(entry)
            + (by.isEmpty()
                ? ""
                : ", which " + ScreenText.listed(List.copyOf(by)) + " also accepted"));
  }

  private static String slot(LogEntry entry) {
    return value(entry) + " for slot " + entry.index();
  }

  private static String value(LogEntry entry) {
    return entry.proposal() == null ? "nothing" : entry.effect().orElse("a command");
  }
}
