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

  private final int majority;
  private final PaxosCluster cluster;
  private PersistentState latest = new PersistentState(PaxosState.INITIAL, 0);
  private PersistentState durable = latest;
  private PaxosCoveragePoints coveragePoints = new PaxosCoveragePoints(0, unused -> {});
  private long lastTerm;

  PaxosInvariants(SimulatedMachine machine) {
    super(machine);
    this.majority = machine.nodes().size() / 2 + 1;
    this.cluster = machine.shared(PaxosCluster.class, PaxosCluster::new);
  }

  @Override
  void onRecover(BootState boot) {
    long snapshotSlot = boot.snapshot() == null ? 0 : boot.snapshot().index();
    latest = new PersistentState((PaxosState) boot.state(), lastSlot(boot.log(), snapshotSlot));
    emit((nanos, self) ->
        new IncarnationEvent.Recovered(nanos, self, snapshotSlot, List.of(), boot.incarnation()));
    PersistentState before = cluster.durableStates.getOrDefault(node, latest);
    durable = latest;
    if (latest.state().promised() < before.state().promised()
        || latest.lastSlot() < before.lastSlot()
        || !before.state().accepted().stream().allMatch(this::isDurable)) {
      throw new InvariantViolationException(
          ServerInvariant.STABLE_STORAGE,
          "%s starts with %s, although it had %s on its disk"
              .formatted(node, describe(latest), describe(before)),
          About.NOTHING
              .withNodes(node)
              .withTerms(latest.state().promised(), before.state().promised()),
          cluster.promises(latest.state().promised(), before.state().promised()));
    }
    boot.log().forEach(this::onLearned);
    coveragePoints =
        new PaxosCoveragePoints(latest.state().term(), point -> machine.reached(point.text));
  }

  private static long lastSlot(List<Entry> entries, long before) {
    return entries.isEmpty() ? before : entries.getLast().index();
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
   * number} or a higher one.
   */
  private boolean isDurable(long slot, long number) {
    if (slot <= durable.lastSlot()) {
      return true;
    }
    for (Proposal<Entry> accepted : durable.state().accepted()) {
      if (accepted.value().index() == slot) {
        return accepted.number() >= number;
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
        case Effect.Apply(Entry entry, var unused) -> onLearned(entry);
        default -> {}
      }
    }
  }

  private void onPersist(Effect.Persist persist) {
    PaxosState state = persist.state() == null ? latest.state() : (PaxosState) persist.state();
    long before = persist.snapshot() == null ? latest.lastSlot() : persist.snapshot().index();
    latest = new PersistentState(state, lastSlot(persist.entries(), before));
  }

  private void onLearned(Entry entry) {
    lastTerm = entry.term();
    cluster.checkLearned(node, entry);
  }

  @Override
  Runnable onSyncStart() {
    PersistentState syncing = latest;
    return () -> {
      durable = syncing;
      cluster.durableStates.put(node, syncing);
      for (Proposal<Entry> accepted : syncing.state().accepted()) {
        cluster.recordAcceptance(node, accepted, majority);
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
        checkPromise(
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
        checkPromise(promise.number(), promiseEvent);
      }
      case MultiPaxosMessage.Accept request -> {
        checkUniqueProposer(request.number());
        cluster.checkMajorityPromised(node, request.number(), majority);
        for (Entry entry : request.entries()) {
          emit((nanos, self) ->
              new PaxosEvent.Proposed(nanos, self, request.number(), LogEntry.of(entry)));
          cluster.recordProposal(node, request.number(), entry);
        }
      }
      case MultiPaxosMessage.Accepted response -> checkAccepted(response);
      case MultiPaxosMessage.ForwardProposal(long number, var command) ->
          emitForwarded(to, number, command);
      case MultiPaxosMessage.ReadResponse response ->
          emit(
              (nanos, self) -> new PaxosEvent.AllowedRead(nanos, self, to.name(), response.slot()));
      default -> {}
    }
  }

  private static PaxosEvent.Proposal toEventProposal(Proposal<Entry> accepted) {
    return new PaxosEvent.Proposal(accepted.number(), LogEntry.of(accepted.value()));
  }

  private void checkUniqueProposer(long number) {
    machine.hold(ServerInvariant.ONE_PROPOSER, new NumberedSubject("number", number), node);
  }

  private void checkPromise(long number, NodeEvent promise) {
    if (durable.state().promised() < number) {
      throw new InvariantViolationException(
          ServerInvariant.STABLE_STORAGE,
          "%s promises %d, and has %s on its disk".formatted(node, number, describe(durable)),
          About.NOTHING.withNodes(node).withTerms(number, durable.state().promised()),
          List.of(promise));
    }
    cluster.recordPromise(number, promise);
  }

  private void checkAccepted(MultiPaxosMessage.Accepted response) {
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
                .formatted(node, slot, response.number(), describe(durable)),
            About.NOTHING
                .withNodes(node)
                .withTerms(response.number(), durable.state().promised())
                .withEntries(slot),
            cluster.promises(response.number(), durable.state().promised()));
      }
    }
  }

  @Override
  long lastLogTerm() {
    return lastTerm;
  }

  /** Returns false, because each node has its own set of proposal numbers. */
  @Override
  boolean hasConsecutiveTerms() {
    return false;
  }
}
