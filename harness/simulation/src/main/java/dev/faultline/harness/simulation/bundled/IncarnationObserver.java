package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.ClusterWorkStats;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.node.HostedNode;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * Checks the protocol invariants of one <em>incarnation</em> of a node: its life from a start to
 * the next crash.
 *
 * <p>The observer sits between the node and its simulated machine, and sees what the node recovers
 * from disk, receives, does and sends before any other node does. A subclass for each protocol
 * models the node from these calls, throws an {@link InvariantViolationException} if an invariant
 * is violated, counts coverage points and emits trace events. Observing does not change the node's
 * behaviour.
 */
abstract class IncarnationObserver implements HostedNode.Host {

  /**
   * One step of the consensus state machine: its inputs, its effects, and the node's status before
   * and after.
   */
  record Step(
      List<Input> inputs,
      List<Effect> effects,
      ConsensusStatus before,
      ConsensusStatus after,
      long nowNanos) {}

  /**
   * The subject of an invariant as a finding names it, such as {@code entry 7} or {@code term 2}.
   */
  record NumberedSubject(String kind, long number) implements SafetyInvariant.Subject {
    @Override
    public About about() {
      return kind.equals("entry")
          ? About.NOTHING.withEntries(number)
          : About.NOTHING.withTerms(number);
    }

    @Override
    public String toString() {
      return kind + " " + number;
    }
  }

  /** Creates a trace event, given the current time and the name of the observed node. */
  interface EventFactory {
    NodeEvent create(long nanos, String node);
  }

  final SimulatedMachine machine;
  final String node;

  /**
   * Whether this is the first incarnation of a new member, so that the node's earlier state does
   * not apply.
   */
  final boolean hasNewDisk;

  private final ClusterWorkStats.Counters counters;

  /** Whether the node has synced a file since the last call of {@code whenDurable}. */
  private boolean hasPendingFileSync;

  IncarnationObserver(SimulatedMachine machine) {
    this.machine = machine;
    this.node = machine.node();
    this.hasNewDisk = machine.joins() && diskFileNames().isEmpty();
    this.counters = machine.shared(ClusterWorkStats.Counters.class, ClusterWorkStats.Counters::new);
  }

  /** Observes the state that the node has recovered from disk. */
  abstract void onRecover(BootState boot);

  /** Observes the inputs of the node's next step. */
  abstract void beforeStep(List<Input> inputs, ConsensusStatus status);

  /** Observes a completed step, before its effects are carried out. */
  abstract void afterStep(Step step);

  /** Observes a message that the node sends. */
  abstract void onSend(NodeId to, Message message);

  /**
   * Observes the start of a sync of everything that the node has written. Returns a task to run
   * when the sync completes.
   */
  abstract Runnable onSyncStart();

  /** Returns the term of the last entry of the node's log. */
  abstract long lastLogTerm();

  /**
   * Returns whether terms are consecutive, that is, whether a candidate always uses the next term.
   */
  boolean hasConsecutiveTerms() {
    return true;
  }

  /** Observes a snapshot that the node has taken of its store. */
  void onSnapshot(Snapshot snapshot) {}

  /** Observes that a command is about to be acknowledged to a client before it has been applied. */
  void onEarlyAck(byte[] command) {}

  /** Emits a trace event. The event is created only if the run is being traced. */
  final void emit(EventFactory event) {
    machine.report(() -> event.create(machine.trueTimeNanos(), node));
  }

  @Override
  public final boolean joinsExistingCluster() {
    return machine.joins();
  }

  /** Records that the node has called fsync on a file. */
  final void onFileSync() {
    hasPendingFileSync = true;
    counters.recordSync();
  }

  /**
   * Runs {@code task} when the pending disk operations complete. The model treats the writes as
   * durable only if the node has synced a file, so that a missing fsync violates an invariant.
   */
  @Override
  public final void whenDurable(Runnable task) {
    if (!hasPendingFileSync) {
      machine.onceDurable(task);
      return;
    }
    hasPendingFileSync = false;
    emit((nanos, self) -> new IncarnationEvent.Synced(nanos, self, diskFileNames()));
    Runnable onSyncEnd = onSyncStart();
    machine.onceDurable(() -> {
      onSyncEnd.run();
      task.run();
    });
  }

  private List<String> diskFileNames() {
    return Uncheck.get(() -> machine.disk().fileNames());
  }

  @Override
  public final void send(NodeId to, Message message) {
    emitEventsFor(to, message);
    onSend(to, message);
    machine.send(to.name(), message, message.sizeBytes());
  }

  @Override
  public final long nowNanos() {
    return machine.nowNanos();
  }

  @Override
  public final RandomGenerator random() {
    return machine.random();
  }

  @Override
  public final long nextEntropy() {
    return machine.draw();
  }

  @Override
  public final void scheduleAt(long timeNanos, Runnable task) {
    machine.at(timeNanos, task);
  }

  @Override
  public final Consensus createConsensus(BootState boot, Supplier<Consensus> consensus) {
    onRecover(boot);
    return new ObservedConsensus(consensus.get());
  }

  /** Wraps the node's consensus module, and observes each of its steps. */
  private final class ObservedConsensus implements Consensus {
    private final Consensus consensus;
    private ConsensusStatus status;

    /** The time at which the node last stopped being a follower. */
    private long campaignStartNanos;

    ObservedConsensus(Consensus consensus) {
      this.consensus = consensus;
      this.status = consensus.status();
    }

    @Override
    public List<Effect> step(List<Input> inputs, long nowNanos, long entropy) {
      ConsensusStatus before = status;
      beforeStep(inputs, before);
      List<Effect> effects = List.of();
      try {
        effects = consensus.step(inputs, nowNanos, entropy);
        status = consensus.status();
        if (status.role() != before.role()) {
          onRoleChange(before.role());
        }
        Step step = new Step(inputs, effects, before, status, nowNanos);
        inputs.forEach(input -> emitEventsFor(input, step));
        afterStep(step);
      } catch (RuntimeException e) {
        emitFailedOnMessage(inputs, effects);
        throw e;
      }
      effects.forEach(effect -> emitEventsFor(effect, status.appliedIndex()));
      return effects;
    }

    private void onRoleChange(Role previousRole) {
      if (previousRole == Role.FOLLOWER) {
        campaignStartNanos = machine.trueTimeNanos();
      }
      if (status.role() == Role.LEADER) {
        long campaignNanos = machine.trueTimeNanos() - campaignStartNanos;
        counters.recordElection(status.term(), campaignNanos, hasConsecutiveTerms());
      }
    }

    @Override
    public @Nullable Snapshot snapshot(Iterable<byte[]> contents) {
      Snapshot snapshot = consensus.snapshot(contents);
      if (snapshot != null) {
        onSnapshot(snapshot);
      }
      return snapshot;
    }

    @Override
    public long nextDeadlineNanos() {
      return consensus.nextDeadlineNanos();
    }

    @Override
    public ConsensusStatus status() {
      return status;
    }
  }

  private void emitFailedOnMessage(List<Input> inputs, List<Effect> effects) {
    if (!inputs.isEmpty()
        && inputs.getLast() instanceof Input.Receive(NodeId from, Message message)) {
      List<Object> responses = new ArrayList<>();
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send(NodeId to, Message response) && to.equals(from)) {
          responses.add(response);
        }
      }
      emit((nanos, self) ->
          new IncarnationEvent.FailedOnMessage(nanos, self, from.name(), message, responses));
    }
  }

  private void emitEventsFor(Input input, Step step) {
    if (input instanceof Input.Compact(long index, long _)) {
      emit((nanos, self) -> new IncarnationEvent.SavedSnapshot(nanos, self, index));
    } else if (input instanceof Input.SnapshotReceived(Snapshot snapshot)) {
      long index = snapshot.index();
      long committed = step.before().commitIndex();
      boolean installed =
          step.effects().stream()
              .anyMatch(
                  effect -> effect instanceof Effect.Persist persist && persist.snapshot() != null);
      emit((nanos, self) ->
          installed
              ? new IncarnationEvent.InstalledSnapshot(nanos, self, index, committed)
              : new IncarnationEvent.IgnoredSnapshot(nanos, self, index, committed));
    }
  }

  private void emitEventsFor(NodeId to, Message message) {
    if (message instanceof SnapshotMessage.Part part) {
      emit((nanos, self) ->
          new IncarnationEvent.SentSnapshotChunk(
              nanos,
              self,
              to.name(),
              part.transfer(),
              part.index(),
              part.number(),
              Arrays.hashCode(part.bytes())));
    } else if (message instanceof SnapshotMessage.Wanted(long transfer, int part)) {
      emit((nanos, self) ->
          new IncarnationEvent.RequestedSnapshotChunk(nanos, self, to.name(), transfer, part));
    }
  }

  /** Emits an event for a client's {@code command} that is forwarded to {@code leader}. */
  final void emitForwarded(NodeId leader, long term, Payload.Command command) {
    emit((nanos, self) ->
        new IncarnationEvent.Forwarded(
            nanos, self, leader.name(), LogEntry.of(new Entry(0, term, command))));
  }

  private void emitEventsFor(Effect effect, long appliedIndex) {
    if (effect instanceof Effect.Apply(var entry, boolean duplicate)) {
      emit((nanos, self) ->
          new IncarnationEvent.Applied(nanos, self, LogEntry.of(entry), duplicate));
    } else if (effect instanceof Effect.SendSnapshot(NodeId to)) {
      emit(
          (nanos, self) -> new IncarnationEvent.SentSnapshot(nanos, self, to.name(), appliedIndex));
    }
  }
}
