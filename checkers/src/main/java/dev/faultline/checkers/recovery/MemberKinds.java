package dev.faultline.checkers.recovery;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks which nodes hold data and which vote, from the system's declaration and the nodes'
 * behavior. Only the former must catch up, and only the latter form a quorum. Not thread-safe.
 */
public final class MemberKinds {
  private final Set<String> dataNodes = new LinkedHashSet<>();
  private final Set<String> voters = new LinkedHashSet<>();
  private final Set<String> witnesses = new LinkedHashSet<>();
  private final Set<String> nonVoters = new LinkedHashSet<>();

  /** Declares the kind of {@code node}, which overrides its behavior. */
  public void declare(String node, boolean holdsData, boolean votes) {
    (holdsData ? dataNodes : witnesses).add(node);
    (votes ? voters : nonVoters).add(node);
  }

  /** Notes that {@code node} has applied an entry or served a read. */
  public void holdsData(String node) {
    dataNodes.add(node);
  }

  /** Notes that {@code node} votes, as every leader and candidate does. */
  public void votes(String node) {
    voters.add(node);
  }

  public boolean mayBeWitness(String node) {
    return witnesses.contains(node) || !dataNodes.contains(node);
  }

  /** Returns whether {@code healthy} is a quorum if all but the declared non-voters vote. */
  public boolean mayBeQuorum(List<String> healthy, List<String> others) {
    return possibleVoters(healthy).count() > possibleVoters(others).count();
  }

  /**
   * Notes which nodes have applied entries, and returns those of the rest that may be witnesses.
   */
  public List<String> witnessesAmong(Positions positions) {
    dataNodes.addAll(positions.without(positions.behind(1)).applied().keySet());
    return positions.applied().keySet().stream().filter(this::mayBeWitness).toList();
  }

  public List<String> voters() {
    return List.copyOf(voters);
  }

  public List<String> nonVoters() {
    return List.copyOf(nonVoters);
  }

  private Stream<String> possibleVoters(List<String> nodes) {
    return nodes.stream().filter(node -> !nonVoters.contains(node));
  }
}
