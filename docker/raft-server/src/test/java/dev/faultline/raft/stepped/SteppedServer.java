package dev.faultline.raft.stepped;

import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.log.MemoryDirectory;
import dev.faultline.raft.node.HostedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A whole server in a {@link SteppedCluster}, through all its lives. */
final class SteppedServer {

  private final SteppedCluster cluster;
  private final NodeId id;
  private final MemoryDirectory disk;
  private @Nullable Life life;

  SteppedServer(SteppedCluster cluster, NodeId id) {
    this.cluster = cluster;
    this.id = id;
    this.disk = new MemoryDirectory(id.name());
  }

  NodeId id() {
    return id;
  }

  boolean isUp() {
    return life != null;
  }

  boolean isLeader() {
    return life != null && life.node.status().role() == Role.LEADER;
  }

  ConsensusStatus status() {
    return running().node.status();
  }

  EtcdService etcd() {
    return running().etcd;
  }

  long diskBytes() {
    try {
      long bytes = 0;
      for (String name : disk.fileNames()) {
        bytes += disk.open(name).sizeBytes();
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Life running() {
    return Objects.requireNonNull(life, () -> id + " is down");
  }

  void start() {
    try {
      life = new Life();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disk.completeSyncs();
  }

  /** Stops the machine: the disk forgets what was not synced, clients hear nothing more. */
  void crash() {
    life = null;
    disk.crash(cluster.random());
  }

  void received(NodeId from, Message message) {
    if (life != null) {
      life.node.receive(from, message);
    }
  }

  /** One incarnation: what a crash ends. */
  private final class Life implements HostedNode.Host {

    private final HostedNode<CommandResult> node;
    private final EtcdService etcd;

    Life() throws IOException {
      var store =
          new KvStateMachine(
              NodePolicy.SOUND, AutoCompaction.NEVER, cluster.snapshots().maxPartBytes());
      node =
          new HostedNode<>(
              id,
              cluster.configuration(),
              cluster.protocol(),
              disk,
              cluster.snapshots(),
              store,
              this);
      etcd = new EtcdService(node.clients(), store, cluster.view(id), NodePolicy.SOUND);
    }

    @Override
    public long nowNanos() {
      return cluster.nowNanos();
    }

    @Override
    public RandomGenerator random() {
      return cluster.random();
    }

    @Override
    public void scheduleAt(long timeNanos, Runnable task) {
      cluster.at(timeNanos, () -> whileAlive(task));
    }

    @Override
    public void send(NodeId to, Message message) {
      cluster.send(id, to, message);
    }

    @Override
    public void whenDurable(Runnable task) {
      cluster.later(
          cluster.diskNanos(),
          () ->
              whileAlive(() -> {
                disk.completeSyncs();
                task.run();
              }));
    }

    private void whileAlive(Runnable task) {
      if (life == this) {
        task.run();
      }
    }
  }
}
