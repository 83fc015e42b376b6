package dev.faultline.harness.simulation.bundled;

import com.google.common.collect.Streams;
import dev.faultline.checkers.Conjunctions;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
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
 * Explains why a Raft cluster makes no progress, by showing the last messages between the nodes and
 * each node's view of the membership.
 *
 * @param events all node events up to the finding
 * @param endNanos the simulator time at which the stall was detected. Steps are capped at this
 *     time, because stuck nodes keep repeating their messages
 */
record StallExplainer(LogSubject subject, List<NodeEvent> events, long endNanos) {

  /**
   * A follower counts as lagging if its leader's log last grew more than this long after its own.
   */
  private static final long LAG_THRESHOLD_NANOS = 1_000_000_000;

  /** Returns the steps, given the last message of each type between each pair of nodes. */
  List<StoryStep> explain(Collection<NodeEvent.Sent> lastMessages) {
    Optional<RaftEvent.BecameLeader> elected =
        Streams.findLast(
            events.stream()
                .filter(RaftEvent.BecameLeader.class::isInstance)
                .map(RaftEvent.BecameLeader.class::cast));
    List<NodeEvent.Sent> messages =
        lastMessages.stream()
            .filter(sent -> elected.isEmpty() || !isObsolete(sent, elected.get()))
            .sorted(Comparator.comparingLong(NodeEvent::nanos))
            .toList();
    // The same message to several peers becomes one step, at the time of the last.
    Map<List<String>, List<NodeEvent.Sent>> bySenderAndText = new LinkedHashMap<>();
    for (NodeEvent.Sent sent : messages) {
      RaftMessageText.of(sent.message())
          .filter(_ -> isRelevant(sent, messages))
          .map(text -> List.of(sent.node(), text))
          .ifPresent(key -> bySenderAndText.computeIfAbsent(key, _ -> new ArrayList<>()).add(sent));
    }
    List<StoryStep> steps = new ArrayList<>();
    bySenderAndText.forEach((key, all) -> {
      String peers = Conjunctions.and(all.stream().map(NodeEvent.Sent::peer).sorted().toList());
      steps.add(
          new StoryStep(
              Math.min(endNanos, all.getLast().nanos()),
              Importance.ESSENTIAL,
              key.getFirst() + " last sent " + peers + " " + key.getLast()));
    });
    steps.addAll(membershipSteps());
    return steps;
  }

  /**
   * Returns whether a message is obsolete: it was sent before the last election, or is a late vote
   * for it.
   */
  private static boolean isObsolete(NodeEvent.Sent sent, RaftEvent.BecameLeader elected) {
    return sent.nanos() <= elected.nanos()
        || (sent.message() instanceof RaftMessage.VoteResponse vote
            && !vote.preVote()
            && vote.term() <= elected.term());
  }

  /**
   * Returns whether a message is relevant: any vote message, or replication to or from a lagging
   * node.
   */
  private boolean isRelevant(NodeEvent.Sent sent, List<NodeEvent.Sent> messages) {
    return switch (sent.message()) {
      case RaftMessage.VoteRequest _ -> true;
      case RaftMessage.VoteResponse _ -> true;
      case RaftMessage.AppendRequest _ -> isBehind(sent.peer(), messages);
      case SnapshotMessage.Part _ -> isBehind(sent.peer(), messages);
      case RaftMessage.AppendResponse _ -> isBehind(sent.node(), messages);
      case SnapshotMessage.Wanted _ -> isBehind(sent.node(), messages);
      default -> false;
    };
  }

  /**
   * Returns whether the finding names {@code node}, or the last messages show that it is missing
   * entries.
   */
  private boolean isBehind(String node, List<NodeEvent.Sent> messages) {
    return subject.about().nodes().contains(node)
        || messages.stream()
            .anyMatch(sent ->
                switch (sent.message()) {
                  case RaftMessage.AppendResponse response ->
                      sent.node().equals(node)
                          && !response.accepted()
                          && !response.isToEarlierTerm();
                  case RaftMessage.AppendRequest _ ->
                      sent.peer().equals(node)
                          && lastAppendNanos(node)
                              < lastAppendNanos(sent.node()) - LAG_THRESHOLD_NANOS;
                  default -> false;
                });
  }

  /** Returns the time at which {@code node} last appended an entry to its log. */
  private long lastAppendNanos(String node) {
    return events.reversed().stream()
        .filter(event -> event instanceof RaftEvent.Appended && event.node().equals(node))
        .mapToLong(NodeEvent::nanos)
        .findFirst()
        .orElse(0);
  }

  /**
   * Returns steps that show each node's view of the membership, if the membership has ever changed.
   */
  private List<StoryStep> membershipSteps() {
    SortedMap<String, RaftEvent.MembershipChanged> last = new TreeMap<>();
    for (NodeEvent event : events) {
      if (event instanceof RaftEvent.MembershipChanged membership) {
        last.put(membership.node(), membership);
      }
    }
    if (last.values().stream().allMatch(membership -> membership.index() == 0)) {
      return List.of();
    }
    Map<String, List<String>> views = new LinkedHashMap<>();
    last.forEach((node, membership) ->
        views.computeIfAbsent(describeMembership(membership), _ -> new ArrayList<>()).add(node));
    return views.entrySet().stream()
        .map(view ->
            new StoryStep(
                endNanos,
                Importance.ESSENTIAL,
                "according to the log of "
                    + Conjunctions.and(view.getValue())
                    + ", "
                    + view.getKey()))
        .toList();
  }

  private static String describeMembership(RaftEvent.MembershipChanged membership) {
    return membership.members().isEmpty()
        ? "there were no members yet"
        : "the members were "
            + membership.members()
            + (membership.index() == 0 ? "" : ", as of entry " + membership.index());
  }
}
