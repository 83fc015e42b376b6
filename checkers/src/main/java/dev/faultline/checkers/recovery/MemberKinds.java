package dev.faultline.checkers.recovery;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks which nodes hold data and which vote, from the system's declaration and the nodes'
 * behavior. Only the former must catch up, and only the latter form a quorum. Not thread-safe.
 */
public final class MemberKinds {
  private final Set<String> dataNodes = new HashSet<>();
  private final Set<String> voters = new HashSet<>();
  private final Set<String> witnesses = new HashSet<>();
  private final Set<String> nonVoters = new HashSet<>();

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

  /** Returns an excuse for a stall of {@code healthy}, unless it is certainly a quorum. */
  public Optional<Excuse> excuseStall(List<String> healthy, List<String> others) {
    return others.isEmpty()
            || possibleVoters(healthy).filter(voters::contains).count()
                > possibleVoters(others).count()
        ? Optional.empty()
        : Optional.of(
            Excuse.Kind.UNKNOWN_VOTERS.because(
                "some of these nodes may not vote; add 'replication: consensus' and any 'non-voters' to the system file"));
  }

  private Stream<String> possibleVoters(List<String> nodes) {
    return nodes.stream().filter(node -> !nonVoters.contains(node));
  }
}
