package dev.faultline.raft.node;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.log.LogDirectory;
import dev.faultline.raft.log.LogStorage;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.node.Node.NodeEvent;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Node} and its log storage, driven by tasks scheduled on a {@link Host}. It is the
 * counterpart of {@link NodeRuntime} for simulations, in which many nodes share one thread and a
 * virtual clock. To stop it, discard it and its tasks.
 */
public final class HostedNode<R> {

  public interface Host extends NodeLoop.Scheduler {

    RandomGenerator random();

    @Override
    default long nextEntropy() {
      return random().nextLong();
    }

    void send(NodeId to, Message message);

    /** Returns whether a node that starts with an empty disk joins an existing cluster. */
    default boolean joinsExistingCluster() {
      return false;
    }

    /** Runs {@code task} once everything synced so far has reached the disk. */
    void whenDurable(Runnable task);

    /**
     * Creates the node's protocol state machine, which a host may wrap in order to observe it.
     * Called once.
     */
    default Consensus createConsensus(BootState boot, Supplier<Consensus> consensus) {
      return consensus.get();
    }
  }

  private final Host host;
  private final LogStorage storage;
  private final Node<R> node;
  private final ConsensusNode<R> clients;
  private final NodeLoop<R> loop;
  private List<Effect.Persist> unwritten = new ArrayList<>();
  private @Nullable Compaction compaction;
  private boolean writing;

  public HostedNode(
      NodeId self,
      Configuration configuration,
      Protocol protocol,
      LogDirectory directory,
      SnapshotConfig snapshots,
      StateMachine<R> stateMachine,
      Host host)
      throws IOException {
    this.host = host;
    LogStorage.Opened opened =
        LogStorage.open(
            directory,
            self,
            host.joinsExistingCluster()
                ? BootState.joinerIncarnation(NANOSECONDS.toMillis(host.nowNanos()))
                : 1,
            protocol,
            host.random(),
            host::nowNanos,
            snapshots.maxPartBytes());
    storage = opened.storage();
    long nowNanos = host.nowNanos();
    long entropy = host.random().nextLong();
    Consensus consensus =
        host.createConsensus(
            opened.boot(),
            () -> protocol.begin(self, configuration, opened.boot(), nowNanos, entropy));
    node =
        new Node<>(
            consensus,
            opened.boot(),
            protocol.policy(),
            snapshots,
            stateMachine,
            new HostIo(),
            new NodeMetrics(new Metrics()));
    loop = new NodeLoop<>(node, host);
    clients = node.clients(loop::submit);
    loop.scheduleWakeUp();
  }

  /** Returns the interface through which clients propose commands and request reads. */
  public ConsensusNode<R> clients() {
    return clients;
  }

  public ConsensusStatus status() {
    return node.status();
  }

  public void receive(NodeId from, Message message) {
    loop.submit(new NodeEvent.MessageReceived<>(from, message));
  }

  private final class HostIo implements Node.Io {

    @Override
    public void send(NodeId to, Message message) {
      host.send(to, message);
    }

    /** Queues a write. Writes that arrive while the disk is busy are batched. */
    @Override
    public void persist(Effect.Persist persist) {
      unwritten.add(persist);
      scheduleWrite();
    }

    @Override
    public void compact(Compaction next) {
      compaction = next;
      scheduleWrite();
    }

    private void scheduleWrite() {
      if (!writing) {
        writing = true;
        host.scheduleAt(host.nowNanos(), this::write);
      }
    }

    /**
     * Performs the queued writes and one compaction step, and repeats once durable if work remains.
     */
    private void write() {
      List<Effect.Persist> batch = unwritten;
      unwritten = new ArrayList<>();
      boolean compacted;
      try {
        storage.write(batch);
        compacted = compaction != null && !storage.continueCompaction(compaction);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Compaction done = compacted ? compaction : null;
      compaction = compacted ? null : compaction;
      host.whenDurable(() -> {
        if (!batch.isEmpty()) {
          loop.submit(new NodeEvent.Persisted<>(batch.getLast().sequence()));
        }
        if (done != null) {
          loop.submit(new NodeEvent.Compacted<>(done, storage.snapshotBytes()));
        }
        if (unwritten.isEmpty() && compaction == null) {
          writing = false;
        } else {
          write();
        }
      });
    }
  }
}
