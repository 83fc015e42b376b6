package dev.faultline.raft.paxos;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.paxos.PaxosMessage.Accept;
import dev.faultline.raft.paxos.PaxosMessage.Accepted;
import dev.faultline.raft.paxos.PaxosMessage.Prepare;
import dev.faultline.raft.paxos.PaxosMessage.Promise;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A node that proposes, accepts and learns. It has no clock, disk or network: whoever drives it
 * writes {@link #acceptor()} to the disk after each call, and sends what the call returned only
 * then.
 */
public final class Participant<V> {

  /** A message under way; the receiver may be its sender. */
  public record Letter<V>(NodeId from, NodeId to, PaxosMessage<V> message) {}

  private final NodeId self;
  private final Configuration all;
  private final V own;
  private final PaxosRules rules;
  private final Learner<V> learner;
  private Acceptor<V> acceptor;
  private @Nullable Proposer<V> proposer;

  /**
   * Begins a life of node {@code self}.
   *
   * @param durable what the node had on its disk; {@code new Acceptor<>(0, null)} in its first life
   * @param own the value that it would have chosen
   */
  public Participant(NodeId self, Configuration all, Acceptor<V> durable, V own, PaxosRules rules) {
    this.self = self;
    this.all = all;
    this.own = own;
    this.rules = rules;
    this.learner = new Learner<>(all.quorum());
    this.acceptor = new Acceptor<>(rules.recoveredPromise(durable.promised()), durable.accepted());
  }

  /** Returns what must be on the disk before anything is sent. */
  public Acceptor<V> acceptor() {
    return acceptor;
  }

  /** Returns the chosen value, if this node has learnt it. */
  public Optional<V> chosen() {
    return learner.chosen();
  }

  /**
   * Begins an attempt to have a value chosen, whatever became of earlier ones. The node promises
   * itself the new number first, so that no later life of it takes that number again.
   */
  public List<Letter<V>> propose() {
    int place = all.voters().headSet(self).size();
    long number = rules.nextNumber(acceptor.promised(), place, all.voters().size());
    acceptor = new Acceptor<>(number, acceptor.accepted());
    proposer = new Proposer<>(number, own, all.quorum(), rules);
    return toAll(new Prepare<>(number));
  }

  /** Takes a message and returns what follows from it. */
  public List<Letter<V>> receive(NodeId from, PaxosMessage<V> message) {
    return switch (message) {
      case Prepare<V>(long number) ->
          acceptor.prepare(number, rules).map(next -> promise(from, next)).orElse(List.of());
      case Promise<V>(Acceptor<V> promised) ->
          Optional.ofNullable(proposer)
              .flatMap(attempt -> attempt.promised(from, promised))
              .map(proposal -> toAll(new Accept<>(proposal)))
              .orElse(List.of());
      case Accept<V>(Proposal<V> proposal) ->
          acceptor.accept(proposal, rules).map(next -> accept(next, proposal)).orElse(List.of());
      case Accepted<V>(Proposal<V> proposal) -> {
        learner.accepted(from, proposal);
        yield List.of();
      }
    };
  }

  private List<Letter<V>> promise(NodeId proposerNode, Acceptor<V> next) {
    acceptor = next;
    return List.of(new Letter<>(self, proposerNode, new Promise<>(next)));
  }

  private List<Letter<V>> accept(Acceptor<V> next, Proposal<V> proposal) {
    acceptor = next;
    return toAll(new Accepted<>(proposal));
  }

  private List<Letter<V>> toAll(PaxosMessage<V> message) {
    return all.voters().stream().map(node -> new Letter<>(self, node, message)).toList();
  }

  /** A proposer's attempt to have a value chosen under one number. It need not outlive its node. */
  public static final class Proposer<V> {

    private final long number;
    private final V own;
    private final int majority;
    private final PaxosRules rules;
    private final Map<NodeId, Acceptor<V>> promises = new TreeMap<>();

    /**
     * Begins phase 1, in which every acceptor is asked for a promise.
     *
     * @param number used by no other attempt, before or after
     * @param own the value to propose if nothing may be chosen already
     */
    public Proposer(long number, V own, int majority, PaxosRules rules) {
      this.number = number;
      this.own = own;
      this.majority = majority;
      this.rules = rules;
    }

    /**
     * Takes a promise; returns what to ask all acceptors to accept (phase 2a) when it is the one
     * that makes a majority, and nothing before and after.
     */
    public Optional<Proposal<V>> promised(NodeId from, Acceptor<V> acceptor) {
      boolean awaited = acceptor.promised() == number && promises.size() < majority;
      if (!awaited || promises.putIfAbsent(from, acceptor) != null || promises.size() < majority) {
        return Optional.empty();
      }
      var accepted =
          promises.values().stream().map(Acceptor::accepted).filter(Objects::nonNull).toList();
      return Optional.of(new Proposal<>(number, rules.valueToPropose(accepted, own)));
    }
  }

  /**
   * An acceptor, which is no more than what it remembers. All of it is on the disk before anybody
   * hears of it.
   *
   * @param promised no proposal below this number is accepted any more; 0 before the first promise
   * @param accepted the proposal that it accepted last, or null
   */
  public record Acceptor<V>(long promised, @Nullable Proposal<V> accepted) {

    /** Phase 1b: returns the acceptor as its promise leaves it, or nothing if it makes none. */
    public Optional<Acceptor<V>> prepare(long number, PaxosRules rules) {
      return rules.promises(number, promised)
          ? Optional.of(new Acceptor<>(number, accepted))
          : Optional.empty();
    }

    /** Phase 2b: returns the acceptor as accepting leaves it, or nothing if it refuses. */
    public Optional<Acceptor<V>> accept(Proposal<V> proposal, PaxosRules rules) {
      return rules.accepts(proposal.number(), promised)
          ? Optional.of(new Acceptor<>(Math.max(promised, proposal.number()), proposal))
          : Optional.empty();
    }
  }

  /** A learner: counts who has accepted what, until a majority has accepted under one number. */
  public static final class Learner<V> {

    private final int majority;
    private final Map<Long, Set<NodeId>> acceptors = new TreeMap<>();
    private @Nullable V chosen;

    public Learner(int majority) {
      this.majority = majority;
    }

    public void accepted(NodeId acceptor, Proposal<V> proposal) {
      Set<NodeId> all = acceptors.computeIfAbsent(proposal.number(), _ -> new TreeSet<>());
      all.add(acceptor);
      if (all.size() >= majority) {
        chosen = proposal.value();
      }
    }

    public Optional<V> chosen() {
      return Optional.ofNullable(chosen);
    }
  }
}
