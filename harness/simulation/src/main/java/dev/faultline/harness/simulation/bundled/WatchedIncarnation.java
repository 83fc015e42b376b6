package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.ClusterEffort;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.Promise;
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
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An observer between one incarnation of a node and its machine. Everything that the node recovers
 * from disk, receives, does and sends passes through it before it affects other nodes. From that
 * stream, a protocol-specific subclass models the node, throws an {@link
 * InvariantViolationException} if an invariant is violated, counts coverage points and emits trace
 * events. It returns nothing to the node, so observing does not change the node's behaviour.
 */
abstract class WatchedIncarnation implements HostedNode.Host {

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
  record Numbered(String what, long number) implements Promise.Matter {
    @Override
    public About about() {
      return what.equals("entry")
          ? About.NOTHING.withEntries(number)
          : About.NOTHING.withTerms(number);
    }

    @Override
    public String toString() {
      return what + " " + number;
    }
  }

  interface EventMaker {
    NodeEvent make(long nanos, String node);
  }

  final SimulatedMachine machine;
  final String node;

  /**
   * Whether this is the first incarnation of a new member, so that the node's earlier state does
   * not apply.
   */
  final boolean hasNewDisk;

  private final ClusterEffort.Tally effort;
  private boolean synced;

  WatchedIncarnation(SimulatedMachine machine) {
    this.machine = machine;
    this.node = machine.node();
    this.hasNewDisk = machine.joins() && files().isEmpty();
    this.effort = machine.shared(ClusterEffort.Tally.class, ClusterEffort.Tally::new);
  }

  /** Observes the state that the node has recovered from disk. */
  abstract void begins(BootState boot);

  /** Observes the inputs of the node's next step. */
  abstract void takes(List<Input> inputs, ConsensusStatus status);

  /** Observes a completed step, before its effects are carried out. */
  abstract void stepped(Step step);

  /** Observes a message that the node sends. */
  abstract void sent(NodeId to, Message message);

  /**
   * Observes the start of a sync of everything that the node has written. Returns a task to run
   * when the sync completes.
   */
  abstract Runnable syncs();

  /** Returns the term of the last entry of the node's log. */
  abstract long lastLogTerm();

  /**
   * Returns whether terms are consecutive, that is, whether a candidate always uses the next term.
   */
  boolean takesNextTerm() {
    return true;
  }

  /** Observes a snapshot that the node has taken of its store. */
  void made(Snapshot snapshot) {}

  /** Observes that a command is about to be acknowledged to a client before it has been applied. */
  void answeredEarly(byte[] command) {}

  /** Emits a trace event. The event is created only if the run is being traced. */
  final void emit(EventMaker event) {
    machine.report(() -> event.make(machine.worldNanos(), node));
  }

  @Override
  public final boolean joins() {
    return machine.joins();
  }

  final void synced() {
    synced = true;
    effort.synced();
  }

  /**
   * Runs {@code task} when the disk has finished. A write counts as durable only if the node has
   * actually synced a file.
   */
  @Override
  public final void onceDurable(Runnable task) {
    if (!synced) {
      machine.onceDurable(task);
      return;
    }
    synced = false;
    emit((nanos, self) -> new IncarnationEvent.Synced(nanos, self, files()));
    Runnable arrived = syncs();
    machine.onceDurable(() -> {
      arrived.run();
      task.run();
    });
  }

  private List<String> files() {
    try {
      return machine.disk().names();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public final void send(NodeId to, Message message) {
    emitEventsFor(to, message);
    sent(to, message);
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
  public final long draw() {
    return machine.draw();
  }

  @Override
  public final void at(long timeNanos, Runnable task) {
    machine.at(timeNanos, task);
  }

  @Override
  public final Consensus begin(BootState boot, Supplier<Consensus> consensus) {
    begins(boot);
    return new Watched(consensus.get());
  }

  /** Wraps the node's consensus module, and observes each of its steps. */
  private final class Watched implements Consensus {
    private final Consensus consensus;
    private ConsensusStatus status;

    /** The time at which the node last stopped being a follower. */
    private long standsSinceNanos;

    Watched(Consensus consensus) {
      this.consensus = consensus;
      this.status = consensus.status();
    }

    @Override
    public List<Effect> step(List<Input> inputs, long nowNanos, long entropy) {
      ConsensusStatus before = status;
      takes(inputs, before);
      List<Effect> effects = List.of();
      try {
        effects = consensus.step(inputs, nowNanos, entropy);
        status = consensus.status();
        if (status.role() != before.role()) {
          changes(before.role());
        }
        Step step = new Step(inputs, effects, before, status, nowNanos);
        inputs.forEach(input -> emitEventsFor(input, step));
        stepped(step);
      } catch (RuntimeException e) {
        emitLastHeard(inputs, effects);
        throw e;
      }
      effects.forEach(effect -> emitEventsFor(effect, status.appliedIndex()));
      return effects;
    }

    private void changes(Role before) {
      if (before == Role.FOLLOWER) {
        standsSinceNanos = machine.worldNanos();
      }
      if (status.role() == Role.LEADER) {
        long stoodNanos = machine.worldNanos() - standsSinceNanos;
        effort.elected(status.term(), stoodNanos, takesNextTerm());
      }
    }

    @Override
    public @Nullable Snapshot snapshot(Iterable<byte[]> contents) {
      Snapshot snapshot = consensus.snapshot(contents);
      if (snapshot != null) {
        made(snapshot);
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

  private void emitLastHeard(List<Input> inputs, List<Effect> effects) {
    if (!inputs.isEmpty()
        && inputs.getLast() instanceof Input.Receive(NodeId from, Message message)) {
      List<Object> answers = new ArrayList<>();
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send(NodeId to, Message answer) && to.equals(from)) {
          answers.add(answer);
        }
      }
      emit((nanos, self) ->
          new IncarnationEvent.HeardLast(nanos, self, from.name(), message, answers));
    }
  }

  private void emitEventsFor(Input input, Step step) {
    if (input instanceof Input.Compact(long index, long unused)) {
      emit((nanos, self) -> new IncarnationEvent.KeptSnapshot(nanos, self, index));
    } else if (input instanceof Input.SnapshotReceived(Snapshot snapshot)) {
      long index = snapshot.index();
      long committed = step.before().commitIndex();
      boolean taken =
          step.effects().stream()
              .anyMatch(
                  effect -> effect instanceof Effect.Persist persist && persist.snapshot() != null);
      emit((nanos, self) ->
          taken
              ? new IncarnationEvent.TookSnapshot(nanos, self, index, committed)
              : new IncarnationEvent.RefusedSnapshot(nanos, self, index, committed));
    }
  }

  private void emitEventsFor(NodeId to, Message message) {
    if (message instanceof SnapshotMessage.Part part) {
      emit((nanos, self) ->
          new IncarnationEvent.SentPart(
              nanos,
              self,
              to.name(),
              part.transfer(),
              part.index(),
              part.number(),
              Arrays.hashCode(part.bytes())));
    } else if (message instanceof SnapshotMessage.Wanted(long transfer, int part)) {
      emit(
          (nanos, self) -> new IncarnationEvent.WantedPart(nanos, self, to.name(), transfer, part));
    }
  }

  /** Emits an event for a client's {@code command} that is forwarded to {@code leader}. */
  final void forwards(NodeId leader, long term, Payload.Command command) {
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
