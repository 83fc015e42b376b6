package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.multipaxos.MultiPaxosMessage;
import dev.faultline.raft.multipaxos.PaxosState;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.List;

/**
 * Checks one incarnation of a Paxos node against the safety properties in Lamport's "Paxos Made
 * Simple", using a global view of all nodes' disks.
 */
final class PaxosInvariants extends IncarnationObserver {

  /** A node's persistent state: its acceptor state and the last slot of its log. */
  record PersistentState(PaxosState state, long lastSlot) {}

  private final int quorumSize;
  private final PaxosCluster cluster;
  private PersistentState lastWrittenState = new PersistentState(PaxosState.INITIAL, 0);
  private PersistentState durableState = lastWrittenState;
  private PaxosCoveragePoints coveragePoints = new PaxosCoveragePoints(0, _ -> {});
  private long lastLearnedTerm;

  PaxosInvariants(SimulatedMachine machine) {
    super(machine);
    this.quorumSize = machine.nodes().size() / 2 + 1;
    this.cluster = machine.shared(PaxosCluster.class, PaxosCluster::new);
  }

  @Override
  void onRecover(BootState boot) {
    long snapshotSlot = boot.snapshot() == null ? 0 : boot.snapshot().index();
    lastWrittenState =
        new PersistentState((PaxosState) boot.state(), lastSlot(boot.log(), snapshotSlot));
    emit((nanos, self) ->
        new IncarnationEvent.Recovered(nanos, self, snapshotSlot, List.of(), boot.incarnation()));
    PersistentState before = cluster.durableStates.getOrDefault(node, lastWrittenState);
    durableState = lastWrittenState;
    if (lastWrittenState.state().promised() < before.state().promised()
        || lastWrittenState.lastSlot() < before.lastSlot()
        || !before.state().accepted().stream().allMatch(this::isDurable)) {
      throw new InvariantViolationException(
          ServerInvariant.STABLE_STORAGE,
          "%s starts with %s, although it had %s on its disk"
              .formatted(node, describe(lastWrittenState), describe(before)),
          About.NOTHING
              .withNodes(node)
              .withTerms(lastWrittenState.state().promised(), before.state().promised()),
          cluster.promises(lastWrittenState.state().promised(), before.state().promised()));
    }
    boot.log().forEach(this::onLearned);
    coveragePoints =
        new PaxosCoveragePoints(
            lastWrittenState.state().term(), point -> machine.reached(point.text));
  }

  private static long lastSlot(List<Entry> entries, long slotIfEmpty) {
    return entries.isEmpty() ? slotIfEmpty : entries.getLast().index();
  }

  private static String describe(PersistentState written) {
    return "promise %d, %d slots learnt and %d more accepted"
        .formatted(
            written.state().promised(), written.lastSlot(), written.state().accepted().size());
  }

  private boolean isDurable(Proposal<Entry> proposal) {
    return isDurable(proposal.value().index(), proposal.number());
  }

  /**
   * Returns whether the durable state has {@code slot} as learned, or as accepted under {@code
   * proposalNumber} or a higher one.
   */
  private boolean isDurable(long slot, long proposalNumber) {
    if (slot <= durableState.lastSlot()) {
      return true;
    }
    for (Proposal<Entry> accepted : durableState.state().accepted()) {
      if (accepted.value().index() == slot) {
        return accepted.number() >= proposalNumber;
      }
    }
    return false;
  }

  @Override
  void beforeStep(List<Input> inputs, ConsensusStatus status) {
    coveragePoints.beforeStep(inputs, status);
  }

  @Override
  void afterStep(Step step) {
    coveragePoints.afterStep(step);
    for (Effect effect : step.effects()) {
      switch (effect) {
        case Effect.Persist persist -> onPersist(persist);
        case Effect.Apply(Entry entry, var _) -> onLearned(entry);
        default -> {}
      }
    }
  }

  private void onPersist(Effect.Persist persist) {
    PaxosState state =
        persist.state() == null ? lastWrittenState.state() : (PaxosState) persist.state();
    long before =
        persist.snapshot() == null ? lastWrittenState.lastSlot() : persist.snapshot().index();
    lastWrittenState = new PersistentState(state, lastSlot(persist.entries(), before));
  }

  private void onLearned(Entry entry) {
    lastLearnedTerm = entry.term();
    cluster.checkLearned(node, entry);
  }

  @Override
  Runnable onSyncStart() {
    PersistentState syncing = lastWrittenState;
    return () -> {
      durableState = syncing;
      cluster.durableStates.put(node, syncing);
      for (Proposal<Entry> accepted : syncing.state().accepted()) {
        cluster.recordAcceptance(node, accepted, quorumSize);
      }
    };
  }

  @Override
  void onSend(NodeId to, Message message) {
    switch (message) {
      case MultiPaxosMessage.Prepare prepare -> {
        PaxosEvent.SentPrepare prepareEvent =
            new PaxosEvent.SentPrepare(
                machine.trueTimeNanos(), node, prepare.number(), prepare.firstSlot());
        machine.report(() -> prepareEvent);
        checkUniqueProposer(prepare.number());
        checkDurableAndRecordPromise(
            prepare.number(), prepareEvent); // A prepare request is also a promise by its sender.
      }
      case MultiPaxosMessage.Promise promise -> {
        PaxosEvent.Promised promiseEvent =
            new PaxosEvent.Promised(
                machine.trueTimeNanos(),
                node,
                promise.number(),
                to.name(),
                promise.accepted().stream().map(PaxosInvariants::toEventProposal).toList());
        machine.report(() -> promiseEvent);
        checkDurableAndRecordPromise(promise.number(), promiseEvent);
      }
      case MultiPaxosMessage.Accept request -> {
        checkUniqueProposer(request.number());
        cluster.checkMajorityPromised(node, request.number(), quorumSize);
        for (Entry entry : request.entries()) {
          emit((nanos, self) ->
              new PaxosEvent.Proposed(nanos, self, request.number(), LogEntry.of(entry)));
          cluster.recordProposal(node, request.number(), entry);
        }
      }
      case MultiPaxosMessage.Accepted response -> emitAndCheckAcceptance(response);
      case MultiPaxosMessage.ForwardProposal(long proposalNumber, var command) ->
          emitForwarded(to, proposalNumber, command);
      case MultiPaxosMessage.ReadResponse response ->
          emit(
              (nanos, self) -> new PaxosEvent.AllowedRead(nanos, self, to.name(), response.slot()));
      default -> {}
    }
  }

  private static PaxosEvent.Proposal toEventProposal(Proposal<Entry> accepted) {
    return new PaxosEvent.Proposal(accepted.number(), LogEntry.of(accepted.value()));
  }

  private void checkUniqueProposer(long proposalNumber) {
    machine.hold(ServerInvariant.ONE_PROPOSER, new NumberedSubject("number", proposalNumber), node);
  }

  private void checkDurableAndRecordPromise(long proposalNumber, NodeEvent promise) {
    if (durableState.state().promised() < proposalNumber) {
      throw new InvariantViolationException(
          ServerInvariant.STABLE_STORAGE,
          "%s promises %d, and has %s on its disk"
              .formatted(node, proposalNumber, describe(durableState)),
          About.NOTHING.withNodes(node).withTerms(proposalNumber, durableState.state().promised()),
          List.of(promise));
    }
    cluster.recordPromise(proposalNumber, promise);
  }

  private void emitAndCheckAcceptance(MultiPaxosMessage.Accepted response) {
    for (long slot : response.slots()) {
      emit((nanos, self) -> new PaxosEvent.Accepted(nanos, self, response.number(), slot));
    }
    cluster.checkAccept(node, response.number());
    for (long slot : response.slots()) {
      // Once a value is chosen, a further acceptance need not be durable.
      if (!cluster.isChosen(slot) && !isDurable(slot, response.number())) {
        throw new InvariantViolationException(
            ServerInvariant.STABLE_STORAGE,
            "%s accepts in slot %d under %d, and has %s on its disk"
                .formatted(node, slot, response.number(), describe(durableState)),
            About.NOTHING
                .withNodes(node)
                .withTerms(response.number(), durableState.state().promised())
                .withEntries(slot),
            cluster.promises(response.number(), durableState.state().promised()));
      }
    }
  }

  @Override
  long lastLogTerm() {
    return lastLearnedTerm;
  }

  /** Returns false, because each node has its own set of proposal numbers. */
  @Override
  boolean hasConsecutiveTerms() {
    return false;
  }
}
