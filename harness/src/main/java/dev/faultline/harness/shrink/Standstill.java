package dev.faultline.harness.shrink;

import com.google.common.collect.Streams;
import dev.faultline.harness.shrink.Story.StoryStep;
import dev.faultline.harness.shrink.Story.StoryStep.Weight;
import dev.faultline.harness.simulation.bundled.RaftEvent;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tells who waits for whom where nodes with Raft get no further: what they said last to each other,
 * and whom each takes for a member.
 *
 * @param events all that has happened until then
 * @param endNanos when that was found, by the world's clock. Nodes that are stuck say the same
 *     again and again, also later
 */
record Standstill(Subject subject, List<NodeEvent> events, long endNanos) {

  /** A follower is behind whose log has stood still for so long while its leader's has grown. */
  private static final long STUCK_NANOS = 1_000_000_000;

  /** Returns the steps, given the last message of each sort between any two nodes. */
  List<StoryStep> of(Collection<NodeEvent.Sent> lastWords) {
    Optional<RaftEvent.Led> elected =
        Streams.findLast(
            events.stream().filter(RaftEvent.Led.class::isInstance).map(RaftEvent.Led.class::cast));
    List<NodeEvent.Sent> said =
        lastWords.stream()
            .filter(sent -> elected.isEmpty() || !isSettled(sent, elected.get()))
            .sorted(Comparator.comparingLong(NodeEvent::nanos))
            .toList();
    // What a node says to several is one step, at the time of the last.
    Map<List<String>, List<NodeEvent.Sent>> alike = new LinkedHashMap<>();
    for (NodeEvent.Sent sent : said) {
      RaftWords.of(sent.message())
          .filter(unused -> matters(sent, said))
          .map(words -> List.of(sent.node(), words))
          .ifPresent(key -> alike.computeIfAbsent(key, unused -> new ArrayList<>()).add(sent));
    }
    List<StoryStep> steps = new ArrayList<>();
    alike.forEach((key, all) -> {
      String peers = ScreenText.listed(all.stream().map(NodeEvent.Sent::peer).sorted().toList());
      steps.add(
          new StoryStep(
              Math.min(endNanos, all.getLast().nanos()),
              Weight.PROOF,
              key.getFirst() + " last sends " + peers + " " + key.getLast()));
    });
    steps.addAll(members());
    return steps;
  }

  /** What was said before the last election is over, and so are votes that came late for it. */
  private static boolean isSettled(NodeEvent.Sent sent, RaftEvent.Led elected) {
    return sent.nanos() <= elected.nanos()
        || (sent.message() instanceof RaftMessage.VoteResponse vote
            && !vote.preVote()
            && vote.term() <= elected.term());
  }

  /** All about votes matters; of the rest what passes to and from a node that stays behind. */
  private boolean matters(NodeEvent.Sent sent, List<NodeEvent.Sent> said) {
    return switch (sent.message()) {
      case RaftMessage.VoteRequest unused -> true;
      case RaftMessage.VoteResponse unused -> true;
      case RaftMessage.AppendRequest unused -> isBehind(sent.peer(), said);
      case SnapshotMessage.Part unused -> isBehind(sent.peer(), said);
      case RaftMessage.AppendResponse unused -> isBehind(sent.node(), said);
      case SnapshotMessage.Wanted unused -> isBehind(sent.node(), said);
      default -> false;
    };
  }

  /** Tells whether the finding names {@code node}, or its last words show that it lacks entries. */
  private boolean isBehind(String node, List<NodeEvent.Sent> said) {
    return subject.about().nodes().contains(node)
        || said.stream()
            .anyMatch(sent ->
                switch (sent.message()) {
                  case RaftMessage.AppendResponse answer ->
                      sent.node().equals(node) && !answer.accepted() && !answer.isToEarlierTerm();
                  case RaftMessage.AppendRequest unused ->
                      sent.peer().equals(node)
                          && grownNanos(node) < grownNanos(sent.node()) - STUCK_NANOS;
                  default -> false;
                });
  }

  /** Returns when {@code node} has last put an entry into its log. */
  private long grownNanos(String node) {
    return events.reversed().stream()
        .filter(event -> event instanceof RaftEvent.Appended && event.node().equals(node))
        .mapToLong(NodeEvent::nanos)
        .findFirst()
        .orElse(0);
  }

  /** Says whom each node takes for a member, if members have ever changed. */
  private List<StoryStep> members() {
    SortedMap<String, RaftEvent.HasMembers> last = new TreeMap<>();
    for (NodeEvent event : events) {
      if (event instanceof RaftEvent.HasMembers has) {
        last.put(has.node(), has);
      }
    }
    if (last.values().stream().allMatch(has -> has.index() == 0)) {
      return List.of();
    }
    Map<String, List<String>> views = new LinkedHashMap<>();
    last.forEach(
        (node, has) -> views.computeIfAbsent(view(has), unused -> new ArrayList<>()).add(node));
    return views.entrySet().stream()
        .map(view ->
            new StoryStep(
                endNanos,
                Weight.PROOF,
                "in the log of " + ScreenText.listed(view.getValue()) + " " + view.getKey()))
        .toList();
  }

  private static String view(RaftEvent.HasMembers has) {
    return has.members().isEmpty()
        ? "there are no members yet"
        : "the members are "
            + has.members()
            + (has.index() == 0 ? "" : ", as of entry " + has.index());
  }
}
