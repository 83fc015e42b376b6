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

  private record SlotBallot(long slot, long proposalNumber) {}

  /**
   * Identifies a value by the number under which it was first proposed and by the client's
   * proposal, which is null for a no-op.
   */
  private record Value(long term, @Nullable ProposalId proposal) {
    static Value of(Entry entry) {
      return new Value(
          entry.term(),
          entry.payload() instanceof Payload.Command(ProposalId id, var _) ? id : null);
    }

    @Override
    public String toString() {
      return proposal == null
          ? "nothing"
          : proposal.origin() + "/" + proposal.incarnation() + "/" + proposal.sequence();
    }
  }

  private record ChosenValue(long proposalNumber, Value value) {}

  private final Map<SlotBallot, Set<String>> acceptorsBySlotBallot = new HashMap<>();
  private final Map<Long, ChosenValue> chosenBySlot = new HashMap<>();

  /** The highest slot proposed under each proposal number. */
  private final Map<Long, Long> lastProposedSlot = new HashMap<>();

  private final Map<String, Long> highestPromiseByNode = new HashMap<>();

  /**
   * For each proposal number, the message in which each node first promised it. A proposer's own
   * prepare request counts as its promise.
   */
  private final Map<Long, SortedMap<String, NodeEvent>> promisesByNumber = new LinkedHashMap<>();

  /** The last durable state of each node. */
  final Map<String, PaxosInvariants.PersistentState> durableStates = new HashMap<>();

  /**
   * Records that a node has sent {@code promise}, and so must accept nothing below {@code number}.
   */
  void recordPromise(long number, NodeEvent promise) {
    highestPromiseByNode.merge(promise.node(), number, Math::max);
    promisesByNumber
        .computeIfAbsent(number, _ -> new TreeMap<>())
        .putIfAbsent(promise.node(), promise);
  }

  /** Returns the recorded promises for the given proposal numbers. */
  List<NodeEvent> promises(long... numbers) {
    return Arrays.stream(numbers)
        .distinct()
        .mapToObj(promisesByNumber::get)
        .filter(Objects::nonNull)
        .flatMap(byNode -> byNode.values().stream())
        .toList();
  }

  /**
   * Checks that a majority has promised {@code number}, under which {@code node} is sending accept
   * requests.
   */
  void checkMajorityPromised(String node, long number, int quorumSize) {
    Set<String> promisedBy = promisesByNumber.getOrDefault(number, new TreeMap<>()).keySet();
    if (promisedBy.size() < quorumSize) {
      throw new InvariantViolationException(
          ServerInvariant.PROMISES_FIRST,
          "%s proposes under %d, which only %s has promised"
              .formatted(node, number, String.join(" and ", promisedBy)),
          About.NOTHING.withNodes(node).withTerms(number),
          // Evidence: it may have counted promises for another of its own numbers.
          promisesByNumber.values().stream()
              .filter(byNode -> byNode.get(node) instanceof PaxosEvent.SentPrepare)
              .flatMap(byNode -> byNode.values().stream())
              .toList());
    }
  }

  /**
   * Checks that {@code node} has not promised a number higher than {@code number}, under which it
   * is accepting.
   */
  void checkAccept(String node, long number) {
    long highestPromised = highestPromiseByNode.getOrDefault(node, 0L);
    if (number < highestPromised) {
      throw new InvariantViolationException(
          ServerInvariant.PROMISE_KEPT,
          "%s accepts under %d and has promised %d".formatted(node, number, highestPromised),
          About.NOTHING.withNodes(node).withTerms(number, highestPromised),
          promises(number, highestPromised));
    }
  }

  /**
   * Records that {@code node} proposes {@code entry}. Checks that this neither contradicts a chosen
   * value nor skips a slot.
   */
  void recordProposal(String node, long number, Entry entry) {
    ChosenValue existing = chosenBySlot.get(entry.index());
    if (existing != null
        && number > existing.proposalNumber()
        && !existing.value().equals(Value.of(entry))) {
      throw new InvariantViolationException(
          ServerInvariant.CHOSEN_VALUE_STAYS,
          "%s proposes %s for slot %d under %d, where %s was chosen under %d"
              .formatted(
                  node,
                  Value.of(entry),
                  entry.index(),
                  number,
                  existing.value(),
                  existing.proposalNumber()),
          About.NOTHING
              .withNodes(node)
              .withTerms(number, existing.proposalNumber())
              .withEntries(entry.index()),
          promises(number, existing.proposalNumber()));
    }
    long previousSlot = entry.index() - 1;
    if (previousSlot > lastProposedSlot.getOrDefault(number, 0L) && !isChosen(previousSlot)) {
      throw new InvariantViolationException(
          ServerInvariant.NO_OPEN_SLOT,
          "%s proposes for slot %d under %d, and for slot %d nothing, where none is chosen"
              .formatted(node, entry.index(), number, previousSlot),
          About.NOTHING.withNodes(node).withTerms(number).withEntries(entry.index(), previousSlot),
          promises(number));
    }
    lastProposedSlot.merge(number, entry.index(), Math::max);
  }

  /**
   * Records that {@code node} has durably accepted {@code proposal}, which is chosen once a
   * majority has.
   */
  void recordAcceptance(String node, Proposal<Entry> proposal, int quorumSize) {
    long slot = proposal.value().index();
    Set<String> acceptedBy =
        acceptorsBySlotBallot.computeIfAbsent(
            new SlotBallot(slot, proposal.number()), _ -> new HashSet<>());
    acceptedBy.add(node);
    if (acceptedBy.size() >= quorumSize) {
      recordChosenAndCheckAgreement(
          slot, new ChosenValue(proposal.number(), Value.of(proposal.value())));
    }
  }

  private void recordChosenAndCheckAgreement(long slot, ChosenValue choice) {
    ChosenValue before = chosenBySlot.putIfAbsent(slot, choice);
    if (before != null && !before.value().equals(choice.value())) {
      throw new InvariantViolationException(
          ServerInvariant.ONE_VALUE,
          "%s is chosen for slot %d under %d, and %s was under %d"
              .formatted(
                  choice.value(),
                  slot,
                  choice.proposalNumber(),
                  before.value(),
                  before.proposalNumber()),
          About.NOTHING
              .withTerms(choice.proposalNumber(), before.proposalNumber())
              .withEntries(slot),
          promises(choice.proposalNumber(), before.proposalNumber()));
    }
  }

  /** Returns whether a value has been chosen for {@code slot}. */
  boolean isChosen(long slot) {
    return chosenBySlot.containsKey(slot);
  }

  /** Checks that {@code entry}, which {@code node} has learned, really is chosen. */
  void checkLearned(String node, Entry entry) {
    ChosenValue known = chosenBySlot.get(entry.index());
    if (known == null || !known.value().equals(Value.of(entry))) {
      throw new InvariantViolationException(
          ServerInvariant.ONLY_CHOSEN_LEARNT,
          "%s learns %s, first proposed under %d, for slot %d, for which %s is chosen"
              .formatted(
                  node,
                  Value.of(entry),
                  entry.term(),
                  entry.index(),
                  known == null ? "none" : known.value() + " under " + known.proposalNumber()),
          About.NOTHING
              .withNodes(node)
              .withTerms(entry.term(), known == null ? entry.term() : known.proposalNumber())
              .withEntries(entry.index()),
          promises(entry.term(), known == null ? entry.term() : known.proposalNumber()));
    }
  }
}
