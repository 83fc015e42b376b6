package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SafetyInvariant;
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
final class VoteLedger {

  private record Candidacy(long term, String candidate) {}

  /** The first vote from each voter, by candidacy and voter name. */
  private final Map<Candidacy, SortedMap<String, NodeEvent>> votes = new LinkedHashMap<>();

  private final Map<Candidacy, SortedMap<String, NodeEvent>> preVotes = new LinkedHashMap<>();

  /** The last log position that each candidate announced. */
  private final Map<Candidacy, LogEnd> candidateLogEnds = new HashMap<>();

  /** Records a vote, which may be for the voter itself. */
  void recordVote(RaftEvent.Voted vote) {
    addFirstVote(votes, vote, new Candidacy(vote.term(), vote.candidate()));
  }

  /** Records a granted pre-vote. */
  void recordPreVote(RaftEvent.PreVoted preVote) {
    addFirstVote(preVotes, preVote, new Candidacy(preVote.term(), preVote.candidate()));
  }

  private static void addFirstVote(
      Map<Candidacy, SortedMap<String, NodeEvent>> votesByCandidacy,
      NodeEvent vote,
      Candidacy candidacy) {
    votesByCandidacy
        .computeIfAbsent(candidacy, _ -> new TreeMap<>())
        .putIfAbsent(vote.node(), vote);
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
  void recordCandidacy(String candidate, long term, LogEnd end, Configuration members) {
    candidateLogEnds.put(new Candidacy(term, candidate), end);
    requireMajority(
        ServerInvariant.PRE_VOTE, preVotes, new Candidacy(term, candidate), members, "stands in");
  }

  /** Returns the last log position of {@code candidate} when it requested votes in {@code term}. */
  LogEnd candidateLogEnd(String candidate, long term) {
    return candidateLogEnds.getOrDefault(new Candidacy(term, candidate), new LogEnd(0, 0));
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
  void checkElection(String leader, long term, Configuration members) {
    requireMajority(
        ServerInvariant.MAJORITY_ELECTS, votes, new Candidacy(term, leader), members, "leads");
  }

  private void requireMajority(
      SafetyInvariant invariant,
      Map<Candidacy, SortedMap<String, NodeEvent>> votesByCandidacy,
      Candidacy candidacy,
      Configuration members,
      String violationMessageVerb) {
    Set<String> supportingVoters =
        new TreeSet<>(votesByCandidacy.getOrDefault(candidacy, new TreeMap<>()).keySet());
    supportingVoters.add(candidacy.candidate()); // A node's support for itself is implicit.
    supportingVoters.removeIf(node -> !members.voters().contains(new NodeId(node)));
    if (supportingVoters.size() < members.quorum()) {
      throw new InvariantViolationException(
          invariant,
          "%s %s term %d with the support of %s"
              .formatted(
                  candidacy.candidate(), violationMessageVerb, candidacy.term(), supportingVoters),
          About.NOTHING.withNodes(candidacy.candidate()).withTerms(candidacy.term()),
          // Evidence: it may have counted votes from another term, or a pre-vote from this one.
          Stream.concat(
                  votesByCandidacy.entrySet().stream(),
                  preVotes.entrySet().stream().filter(each -> each.getKey().equals(candidacy)))
              .filter(each -> each.getKey().candidate().equals(candidacy.candidate()))
              .flatMap(each -> each.getValue().values().stream())
              .filter(vote -> !vote.node().equals(candidacy.candidate()))
              .distinct()
              .toList());
    }
  }
}
