package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.ClusterEffort;
import dev.faultline.harness.system.BrokenPromiseException;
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
 * Stands between one life of a node and its machine. All that the node finds on its disk, takes,
 * does and sends passes here, before it has an effect on others. From that one stream a protocol's
 * class keeps account of the node, throws a {@link BrokenPromiseException} where a promise is
 * broken, counts moments, and tells events to stories. None of these returns anything to the node:
 * watching changes nothing.
 */
abstract class WatchedLife implements HostedNode.Host {

  /** A step of the node: what came in, what it leads to, and how the node stood and stands. */
  record Step(
      List<Input> inputs,
      List<Effect> effects,
      ConsensusStatus before,
      ConsensusStatus after,
      long nowNanos) {}

  /** What a promise is held about, as a finding names it: {@code entry 7}, {@code term 2}. */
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

  /** Whether this is a new member's first life: no earlier one counts for it. */
  final boolean hasNewDisk;

  private final ClusterEffort.Tally effort;
  private boolean synced;

  WatchedLife(SimulatedMachine machine) {
    this.machine = machine;
    this.node = machine.node();
    this.hasNewDisk = machine.joins() && files().isEmpty();
    this.effort = machine.shared(ClusterEffort.Tally.class, ClusterEffort.Tally::new);
  }

  /** Takes what the node finds on its disk. */
  abstract void begins(BootState boot);

  /** Takes what the node is about to be stepped with. */
  abstract void takes(List<Input> inputs, ConsensusStatus status);

  /** Takes a step that the node has made, before its effects are carried out. */
  abstract void stepped(Step step);

  /** Takes a message that the node sends. */
  abstract void sent(NodeId to, Message message);

  /**
   * All that the node has written until now is on its way to the disk. Returns what notes that it
   * has arrived.
   */
  abstract Runnable syncs();

  /** Returns the term of the last entry of the node's log. */
  abstract long lastLogTerm();

  /** Tells whether a node that stands for election takes the next term, and passes none over. */
  boolean takesNextTerm() {
    return true;
  }

  /** Takes a snapshot that the node has made of its store. */
  void made(Snapshot snapshot) {}

  /** A client is about to be told of a command that is not applied yet. */
  void answeredEarly(byte[] command) {}

  /** Tells an event, which is only made if a story wants it. */
  final void tell(EventMaker event) {
    machine.tell(() -> event.make(machine.worldNanos(), node));
  }

  @Override
  public final boolean joins() {
    return machine.joins();
  }

  final void synced() {
    synced = true;
    effort.synced();
  }

  /** A write that has synced no file has made nothing durable. */
  @Override
  public final void onceDurable(Runnable task) {
    if (!synced) {
      machine.onceDurable(task);
      return;
    }
    synced = false;
    tell((nanos, self) -> new LifeEvent.Synced(nanos, self, files()));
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
    tellOf(to, message);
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

  /** The node's part in the protocol, each step of which is seen. */
  private final class Watched implements Consensus {
    private final Consensus consensus;
    private ConsensusStatus status;

    /** Since when it has not followed. */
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
        inputs.forEach(input -> tellOf(input, step));
        stepped(step);
      } catch (RuntimeException e) {
        tellLastHeard(inputs, effects);
        throw e;
      }
      effects.forEach(effect -> tellOf(effect, status.appliedIndex()));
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

  private void tellLastHeard(List<Input> inputs, List<Effect> effects) {
    if (!inputs.isEmpty()
        && inputs.getLast() instanceof Input.Receive(NodeId from, Message message)) {
      List<Object> answers = new ArrayList<>();
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send(NodeId to, Message answer) && to.equals(from)) {
          answers.add(answer);
        }
      }
      tell((nanos, self) -> new LifeEvent.HeardLast(nanos, self, from.name(), message, answers));
    }
  }

  private void tellOf(Input input, Step step) {
    if (input instanceof Input.Compact(long index, long unused)) {
      tell((nanos, self) -> new LifeEvent.KeptSnapshot(nanos, self, index));
    } else if (input instanceof Input.SnapshotReceived(Snapshot snapshot)) {
      long index = snapshot.index();
      long committed = step.before().commitIndex();
      boolean taken =
          step.effects().stream()
              .anyMatch(
                  effect -> effect instanceof Effect.Persist persist && persist.snapshot() != null);
      tell((nanos, self) ->
          taken
              ? new LifeEvent.TookSnapshot(nanos, self, index, committed)
              : new LifeEvent.RefusedSnapshot(nanos, self, index, committed));
    }
  }

  private void tellOf(NodeId to, Message message) {
    if (message instanceof SnapshotMessage.Part part) {
      tell((nanos, self) ->
          new LifeEvent.SentPart(
              nanos,
              self,
              to.name(),
              part.transfer(),
              part.index(),
              part.number(),
              Arrays.hashCode(part.bytes())));
    } else if (message instanceof SnapshotMessage.Wanted(long transfer, int part)) {
      tell((nanos, self) -> new LifeEvent.WantedPart(nanos, self, to.name(), transfer, part));
    }
  }

  /** Tells that a client's {@code command} goes on to {@code leader}. */
  final void forwards(NodeId leader, long term, Payload.Command command) {
    tell((nanos, self) ->
        new LifeEvent.Forwarded(
            nanos, self, leader.name(), LogEntry.of(new Entry(0, term, command))));
  }

  private void tellOf(Effect effect, long appliedIndex) {
    if (effect instanceof Effect.Apply(var entry, boolean duplicate)) {
      tell((nanos, self) -> new LifeEvent.Applied(nanos, self, LogEntry.of(entry), duplicate));
    } else if (effect instanceof Effect.SendSnapshot(NodeId to)) {
      tell((nanos, self) -> new LifeEvent.SentSnapshot(nanos, self, to.name(), appliedIndex));
    }
  }
}
