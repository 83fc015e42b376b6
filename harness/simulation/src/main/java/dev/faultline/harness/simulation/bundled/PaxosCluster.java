package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A global view of what the nodes of a Paxos cluster have promised and accepted across restarts,
 * and therefore of which values are chosen, whether or not any node knows it. The unordered maps
 * are never iterated.
 */
final class PaxosCluster {

  private record SlotBallot(long slot, long number) {}

  /**
   * Identifies a value by the number under which it was first proposed and by the client's
   * proposal, which is null for a no-op.
   */
  private record Value(long term, @Nullable ProposalId proposal) {
    static Value of(Entry entry) {
      return new Value(
          entry.term(),
          entry.payload() instanceof Payload.Command(ProposalId id, var unused) ? id : null);
    }

    @Override
    public String toString() {
      return proposal == null
          ? "nothing"
          : proposal.origin() + "/" + proposal.incarnation() + "/" + proposal.sequence();
    }
  }

  private record Chosen(long number, Value value) {}

  private final Map<SlotBallot, Set<String>> acceptors = new HashMap<>();
  private final Map<Long, Chosen> chosen = new HashMap<>();

  /** The highest slot proposed under each proposal number. */
  private final Map<Long, Long> lastProposed = new HashMap<>();

  private final Map<String, Long> promised = new HashMap<>();

  /**
   * For each proposal number, the message in which each node first promised it. A proposer's own
   * prepare request counts as its promise.
   */
  private final Map<Long, SortedMap<String, NodeEvent>> promisers = new LinkedHashMap<>();

  /** The last durable state of each node. */
  final Map<String, PaxosInvariants.Written> disks = new HashMap<>();

  /**
   * Records that a node has sent {@code promise}, and so must accept nothing below {@code number}.
   */
  void promised(long number, NodeEvent promise) {
    promised.merge(promise.node(), number, Math::max);
    promisers
        .computeIfAbsent(number, unused -> new TreeMap<>())
        .putIfAbsent(promise.node(), promise);
  }

  /** Returns the recorded promises for the given proposal numbers. */
  List<NodeEvent> promises(long... numbers) {
    return Arrays.stream(numbers)
        .distinct()
        .mapToObj(promisers::get)
        .filter(Objects::nonNull)
        .flatMap(ofNumber -> ofNumber.values().stream())
        .toList();
  }

  /**
   * Checks that a majority has promised {@code number}, under which {@code node} is sending accept
   * requests.
   */
  void leads(String node, long number, int majority) {
    Set<String> by = promisers.getOrDefault(number, new TreeMap<>()).keySet();
    if (by.size() < majority) {
      throw new InvariantViolationException(
          ServerInvariant.PROMISES_FIRST,
          "%s proposes under %d, which only %s has promised"
              .formatted(node, number, String.join(" and ", by)),
          About.NOTHING.withNodes(node).withTerms(number),
          // Evidence: it may have counted promises for another of its own numbers.
          promisers.values().stream()
              .filter(ofNumber -> ofNumber.get(node) instanceof PaxosEvent.Asked)
              .flatMap(ofNumber -> ofNumber.values().stream())
              .toList());
    }
  }

  /**
   * Checks that {@code node} has not promised a number higher than {@code number}, under which it
   * is accepting.
   */
  void accepts(String node, long number) {
    long least = promised.getOrDefault(node, 0L);
    if (number < least) {
      throw new InvariantViolationException(
          ServerInvariant.PROMISE_KEPT,
          "%s accepts under %d and has promised %d".formatted(node, number, least),
          About.NOTHING.withNodes(node).withTerms(number, least),
          promises(number, least));
    }
  }

  /**
   * Records that {@code node} proposes {@code entry}. Checks that this neither contradicts a chosen
   * value nor skips a slot.
   */
  void proposes(String node, long number, Entry entry) {
    Chosen already = chosen.get(entry.index());
    if (already != null && number > already.number() && !already.value().equals(Value.of(entry))) {
      throw new InvariantViolationException(
          ServerInvariant.CHOSEN_VALUE_STAYS,
          "%s proposes %s for slot %d under %d, where %s was chosen under %d"
              .formatted(
                  node, Value.of(entry), entry.index(), number, already.value(), already.number()),
          About.NOTHING
              .withNodes(node)
              .withTerms(number, already.number())
              .withEntries(entry.index()),
          promises(number, already.number()));
    }
    long before = entry.index() - 1;
    if (before > lastProposed.getOrDefault(number, 0L) && !isChosen(before)) {
      throw new InvariantViolationException(
          ServerInvariant.NO_OPEN_SLOT,
          "%s proposes for slot %d under %d, and for slot %d nothing, where none is chosen"
              .formatted(node, entry.index(), number, before),
          About.NOTHING.withNodes(node).withTerms(number).withEntries(entry.index(), before),
          promises(number));
    }
    lastProposed.merge(number, entry.index(), Math::max);
  }

  /**
   * Records that {@code node} has durably accepted {@code proposal}, which is chosen once a
   * majority has.
   */
  void accepted(String node, Proposal<Entry> proposal, int majority) {
    long slot = proposal.value().index();
    Set<String> all =
        acceptors.computeIfAbsent(
            new SlotBallot(slot, proposal.number()), unused -> new HashSet<>());
    all.add(node);
    if (all.size() >= majority) {
      choose(slot, new Chosen(proposal.number(), Value.of(proposal.value())));
    }
  }

  private void choose(long slot, Chosen now) {
    Chosen before = chosen.putIfAbsent(slot, now);
    if (before != null && !before.value().equals(now.value())) {
      throw new InvariantViolationException(
          ServerInvariant.ONE_VALUE,
          "%s is chosen for slot %d under %d, and %s was under %d"
              .formatted(now.value(), slot, now.number(), before.value(), before.number()),
          About.NOTHING.withTerms(now.number(), before.number()).withEntries(slot),
          promises(now.number(), before.number()));
    }
  }

  /** Returns whether a value has been chosen for {@code slot}. */
  boolean isChosen(long slot) {
    return chosen.containsKey(slot);
  }

  /** Checks that {@code entry}, which {@code node} has learned, really is chosen. */
  void learns(String node, Entry entry) {
    Chosen known = chosen.get(entry.index());
    if (known == null || !known.value().equals(Value.of(entry))) {
      throw new InvariantViolationException(
          ServerInvariant.ONLY_CHOSEN_LEARNT,
          "%s learns %s, first proposed under %d, for slot %d, for which %s is chosen"
              .formatted(
                  node,
                  Value.of(entry),
                  entry.term(),
                  entry.index(),
                  known == null ? "none" : known.value() + " under " + known.number()),
          About.NOTHING
              .withNodes(node)
              .withTerms(entry.term(), known == null ? entry.term() : known.number())
              .withEntries(entry.index()),
          promises(entry.term(), known == null ? entry.term() : known.number()));
    }
  }
}
