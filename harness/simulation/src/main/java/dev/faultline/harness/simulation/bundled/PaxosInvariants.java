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
final class PaxosInvariants extends WatchedIncarnation {

  /** A node's persistent state: its acceptor state and the last slot of its log. */
  record Written(PaxosState state, long lastSlot) {}

  private final int majority;
  private final PaxosCluster cluster;
  private Written latest = new Written(PaxosState.INITIAL, 0);
  private Written durable = latest;
  private PaxosCoveragePoints coveragePoints = new PaxosCoveragePoints(0, unused -> {});
  private long lastTerm;

  PaxosInvariants(SimulatedMachine machine) {
    super(machine);
    this.majority = machine.nodes().size() / 2 + 1;
    this.cluster = machine.shared(PaxosCluster.class, PaxosCluster::new);
  }

  @Override
  void begins(BootState boot) {
    long snapshotSlot = boot.snapshot() == null ? 0 : boot.snapshot().index();
    latest = new Written((PaxosState) boot.state(), lastSlot(boot.log(), snapshotSlot));
    emit((nanos, self) ->
        new IncarnationEvent.Found(nanos, self, snapshotSlot, List.of(), boot.incarnation()));
    Written before = cluster.disks.getOrDefault(node, latest);
    durable = latest;
    if (latest.state().promised() < before.state().promised()
        || latest.lastSlot() < before.lastSlot()
        || !before.state().accepted().stream().allMatch(this::has)) {
      throw new InvariantViolationException(
          ServerInvariant.STABLE_STORAGE,
          "%s starts with %s, although it had %s on its disk"
              .formatted(node, describe(latest), describe(before)),
          About.NOTHING
              .withNodes(node)
              .withTerms(latest.state().promised(), before.state().promised()),
          cluster.promises(latest.state().promised(), before.state().promised()));
    }
    boot.log().forEach(this::learnt);
    coveragePoints =
        new PaxosCoveragePoints(latest.state().term(), point -> machine.reached(point.text));
  }

  private static long lastSlot(List<Entry> entries, long before) {
    return entries.isEmpty() ? before : entries.getLast().index();
  }

  private static String describe(Written written) {
    return "promise %d, %d slots learnt and %d more accepted"
        .formatted(
            written.state().promised(), written.lastSlot(), written.state().accepted().size());
  }

  private boolean has(Proposal<Entry> proposal) {
    return has(proposal.value().index(), proposal.number());
  }

  /**
   * Returns whether the durable state has {@code slot} as learned, or as accepted under {@code
   * number} or a higher one.
   */
  private boolean has(long slot, long number) {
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
  void takes(List<Input> inputs, ConsensusStatus status) {
    coveragePoints.takes(inputs, status);
  }

  @Override
  void stepped(Step step) {
    coveragePoints.stepped(step);
    for (Effect effect : step.effects()) {
      switch (effect) {
        case Effect.Persist persist -> written(persist);
        case Effect.Apply(Entry entry, var unused) -> learnt(entry);
        default -> {}
      }
    }
  }

  private void written(Effect.Persist persist) {
    PaxosState state = persist.state() == null ? latest.state() : (PaxosState) persist.state();
    long before = persist.snapshot() == null ? latest.lastSlot() : persist.snapshot().index();
    latest = new Written(state, lastSlot(persist.entries(), before));
  }

  private void learnt(Entry entry) {
    lastTerm = entry.term();
    cluster.learns(node, entry);
  }

  @Override
  Runnable syncs() {
    Written syncing = latest;
    return () -> {
      durable = syncing;
      cluster.disks.put(node, syncing);
      for (Proposal<Entry> accepted : syncing.state().accepted()) {
        cluster.accepted(node, accepted, majority);
      }
    };
  }

  @Override
  void sent(NodeId to, Message message) {
    switch (message) {
      case MultiPaxosMessage.Prepare prepare -> {
        PaxosEvent.Asked prepareEvent =
            new PaxosEvent.Asked(machine.worldNanos(), node, prepare.number(), prepare.firstSlot());
        machine.report(() -> prepareEvent);
        proposes(prepare.number());
        promises(
            prepare.number(), prepareEvent); // A prepare request is also a promise by its sender.
      }
      case MultiPaxosMessage.Promise promise -> {
        PaxosEvent.Promised promises =
            new PaxosEvent.Promised(
                machine.worldNanos(),
                node,
                promise.number(),
                to.name(),
                promise.accepted().stream().map(PaxosInvariants::toEventProposal).toList());
        machine.report(() -> promises);
        promises(promise.number(), promises);
      }
      case MultiPaxosMessage.Accept request -> {
        proposes(request.number());
        cluster.leads(node, request.number(), majority);
        for (Entry entry : request.entries()) {
          emit((nanos, self) ->
              new PaxosEvent.Proposed(nanos, self, request.number(), LogEntry.of(entry)));
          cluster.proposes(node, request.number(), entry);
        }
      }
      case MultiPaxosMessage.Accepted answer -> accepts(answer);
      case MultiPaxosMessage.ForwardProposal(long number, var command) ->
          forwards(to, number, command);
      case MultiPaxosMessage.ReadResponse answer ->
          emit((nanos, self) -> new PaxosEvent.AllowedRead(nanos, self, to.name(), answer.slot()));
      default -> {}
    }
  }

  private static PaxosEvent.Proposal toEventProposal(Proposal<Entry> accepted) {
    return new PaxosEvent.Proposal(accepted.number(), LogEntry.of(accepted.value()));
  }

  private void proposes(long number) {
    machine.hold(ServerInvariant.ONE_PROPOSER, new Numbered("number", number), node);
  }

  private void promises(long number, NodeEvent promise) {
    if (durable.state().promised() < number) {
      throw new InvariantViolationException(
          ServerInvariant.STABLE_STORAGE,
          "%s promises %d, and has %s on its disk".formatted(node, number, describe(durable)),
          About.NOTHING.withNodes(node).withTerms(number, durable.state().promised()),
          List.of(promise));
    }
    cluster.promised(number, promise);
  }

  private void accepts(MultiPaxosMessage.Accepted answer) {
    for (long slot : answer.slots()) {
      emit((nanos, self) -> new PaxosEvent.Accepted(nanos, self, answer.number(), slot));
    }
    cluster.accepts(node, answer.number());
    for (long slot : answer.slots()) {
      // Once a value is chosen, a further acceptance need not be durable.
      if (!cluster.isChosen(slot) && !has(slot, answer.number())) {
        throw new InvariantViolationException(
            ServerInvariant.STABLE_STORAGE,
            "%s accepts in slot %d under %d, and has %s on its disk"
                .formatted(node, slot, answer.number(), describe(durable)),
            About.NOTHING
                .withNodes(node)
                .withTerms(answer.number(), durable.state().promised())
                .withEntries(slot),
            cluster.promises(answer.number(), durable.state().promised()));
      }
    }
  }

  @Override
  long lastLogTerm() {
    return lastTerm;
  }

  /** Returns false, because each node has its own set of proposal numbers. */
  @Override
  boolean takesNextTerm() {
    return false;
  }
}
