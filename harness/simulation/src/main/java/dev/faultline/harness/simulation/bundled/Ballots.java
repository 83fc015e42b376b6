package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.Promise;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Records all votes and pre-votes in a cluster, by term and candidate. A vote counts from when it
 * is sent, so a candidate never has more votes than are recorded here.
 */
final class Ballots {

  private record Candidacy(long term, String candidate) {}

  /** The first vote from each voter, by candidacy and voter name. */
  private final Map<Candidacy, SortedMap<String, NodeEvent>> votes = new LinkedHashMap<>();

  private final Map<Candidacy, SortedMap<String, NodeEvent>> preVotes = new LinkedHashMap<>();

  /** The last log position that each candidate announced. */
  private final Map<Candidacy, LogEnd> ends = new HashMap<>();

  /** Records a vote, which may be for the voter itself. */
  void voted(RaftEvent.Voted vote) {
    add(votes, vote, new Candidacy(vote.term(), vote.candidate()));
  }

  /** Records a granted pre-vote. */
  void preVoted(RaftEvent.PreVoted would) {
    add(preVotes, would, new Candidacy(would.term(), would.candidate()));
  }

  private static void add(
      Map<Candidacy, SortedMap<String, NodeEvent>> supporters, NodeEvent vote, Candidacy of) {
    supporters.computeIfAbsent(of, unused -> new TreeMap<>()).putIfAbsent(vote.node(), vote);
  }

  /**
   * Returns the votes that {@code voter} cast in {@code term}. A correct node casts at most one.
   */
  List<NodeEvent> votesOf(String voter, long term) {
    return votes.entrySet().stream()
        .filter(each -> each.getKey().term() == term)
        .flatMap(each -> Stream.ofNullable(each.getValue().get(voter)))
        .toList();
  }

  /**
   * Records that {@code candidate}, whose log ends at {@code end}, requests votes in {@code term},
   * and checks that it won the pre-vote.
   */
  void stands(String candidate, long term, LogEnd end, Configuration members) {
    ends.put(new Candidacy(term, candidate), end);
    hold(ServerInvariant.PRE_VOTE, preVotes, new Candidacy(term, candidate), members, "stands in");
  }

  /** Returns the last log position of {@code candidate} when it requested votes in {@code term}. */
  LogEnd end(String candidate, long term) {
    return ends.getOrDefault(new Candidacy(term, candidate), new LogEnd(0, 0));
  }

  /** Returns the nodes that voted for {@code candidate} in {@code term}, sorted by name. */
  List<String> voters(String candidate, long term) {
    return List.copyOf(
        votes.getOrDefault(new Candidacy(term, candidate), new TreeMap<>()).keySet());
  }

  /**
   * Checks that {@code leader}, which has become leader of {@code term}, has the votes of a
   * majority.
   */
  void elected(String leader, long term, Configuration members) {
    hold(ServerInvariant.MAJORITY_ELECTS, votes, new Candidacy(term, leader), members, "leads");
  }

  private void hold(
      Promise invariant,
      Map<Candidacy, SortedMap<String, NodeEvent>> supporters,
      Candidacy candidacy,
      Configuration members,
      String does) {
    Set<String> all = new TreeSet<>(supporters.getOrDefault(candidacy, new TreeMap<>()).keySet());
    all.add(candidacy.candidate()); // A node's support for itself is implicit.
    all.removeIf(node -> !members.voters().contains(new NodeId(node)));
    if (all.size() < members.quorum()) {
      throw new InvariantViolationException(
          invariant,
          "%s %s term %d with the support of %s"
              .formatted(candidacy.candidate(), does, candidacy.term(), all),
          About.NOTHING.withNodes(candidacy.candidate()).withTerms(candidacy.term()),
          // Evidence: it may have counted votes from another term, or a pre-vote from this one.
          Stream.concat(
                  supporters.entrySet().stream(),
                  preVotes.entrySet().stream().filter(each -> each.getKey().equals(candidacy)))
              .filter(each -> each.getKey().candidate().equals(candidacy.candidate()))
              .flatMap(each -> each.getValue().values().stream())
              .filter(vote -> !vote.node().equals(candidacy.candidate()))
              .distinct()
              .toList());
    }
  }
}
