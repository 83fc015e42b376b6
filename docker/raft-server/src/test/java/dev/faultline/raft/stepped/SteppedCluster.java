package dev.faultline.raft.stepped;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.etcd.ClusterMembers;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whole servers in one thread and in virtual time. Everything that chance decides comes from one
 * seed, so that a run can be repeated.
 */
final class SteppedCluster {

  private static final Protocol RAFT =
      new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND);

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long MAX_LATENCY_NANOS = 2_000_000;
  private static final long MAX_LATE_NANOS = 3_000_000_000L;
  private static final long MAX_DISK_NANOS = 10_000_000;

  private record Planned(long atNanos, long order, Runnable action) {}

  private final Protocol protocol;
  private final SnapshotConfig snapshots;
  private final SplittableRandom random;
  private final TreeMap<NodeId, SteppedServer> servers = new TreeMap<>();
  private final Set<NodeId> cutOff = new HashSet<>();
  private final List<String> trace = new ArrayList<>();
  private final PriorityQueue<Planned> agenda =
      new PriorityQueue<>(
          Comparator.comparingLong(Planned::atNanos).thenComparingLong(Planned::order));
  private long nowNanos;
  private long lastOrder;

  /** The server whose link is slow, if there is one, and until when that is busy. */
  private @Nullable NodeId slow;

  private long bytesPerMilli;
  private long busyNanos;
  private Predicate<Message> disturbed = message -> false;

  SteppedCluster(int size, long seed) {
    this(size, seed, RAFT);
  }

  SteppedCluster(int size, long seed, Protocol protocol) {
    this(size, seed, protocol, SnapshotConfig.DEFAULT);
  }

  SteppedCluster(int size, long seed, SnapshotConfig snapshots) {
    this(size, seed, RAFT, snapshots);
  }

  SteppedCluster(int size, long seed, Protocol protocol, SnapshotConfig snapshots) {
    this.protocol = protocol;
    this.snapshots = snapshots;
    random = new SplittableRandom(seed);
    for (int i = 1; i <= size; i++) {
      var id = new NodeId("n" + i);
      servers.put(id, new SteppedServer(this, id));
    }
    servers.values().forEach(SteppedServer::start);
  }

  List<SteppedServer> servers() {
    return List.copyOf(servers.values());
  }

  Optional<SteppedServer> leader() {
    return servers.values().stream()
        .filter(SteppedServer::isLeader)
        .max(Comparator.comparingLong(server -> server.status().term()));
  }

  SteppedServer awaitLeader() {
    await(() -> leader().isPresent(), "a leader");
    return leader().orElseThrow();
  }

  /** Lets time pass until {@code stage} is complete, and returns its result. */
  <T> T await(CompletionStage<T> stage) {
    var future = stage.toCompletableFuture();
    await(future::isDone, "an answer");
    return future.join();
  }

  void await(BooleanSupplier condition, String what) {
    long endNanos = nowNanos + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      if (nowNanos > endNanos) {
        throw new AssertionError("not within " + PATIENCE + ": " + what);
      }
      advance();
    }
  }

  void run(Duration duration) {
    long endNanos = nowNanos + duration.toNanos();
    while (nowNanos < endNanos) {
      advance();
    }
  }

  /** Does the next thing that is due. */
  private void advance() {
    Planned planned = agenda.remove();
    nowNanos = planned.atNanos();
    planned.action().run();
  }

  void at(long timeNanos, Runnable action) {
    agenda.add(new Planned(Math.max(timeNanos, nowNanos), ++lastOrder, action));
  }

  void later(long delayNanos, Runnable action) {
    at(nowNanos + delayNanos, action);
  }

  /** Takes a server off the network, or puts it back. */
  void cutOff(NodeId id, boolean off) {
    if (off) {
      cutOff.add(id);
    } else {
      cutOff.remove(id);
    }
  }

  /** Lets so much a millisecond through to a server from now on, in order. */
  void slowDown(NodeId id, long bytes) {
    slow = id;
    bytesPerMilli = bytes;
  }

  /** Loses, repeats and delays these messages from now on, and no others. */
  void disturb(Predicate<Message> which) {
    disturbed = which;
  }

  void send(NodeId from, NodeId to, Message message) {
    SteppedServer receiver = servers.get(to);
    if (receiver == null || cutOff.contains(from) || cutOff.contains(to)) {
      return;
    }
    if (to.equals(slow)) {
      busyNanos = Math.max(busyNanos, nowNanos) + message.sizeBytes() * 1_000_000L / bytesPerMilli;
      deliverAt(busyNanos, from, receiver, message);
      return;
    }
    if (!disturbed.test(message)) {
      deliver(from, receiver, message, MAX_LATENCY_NANOS);
      return;
    }
    for (int copies = random.nextInt(4); copies > 0; copies--) {
      deliver(from, receiver, message, random.nextInt(4) == 0 ? MAX_LATE_NANOS : MAX_LATENCY_NANOS);
    }
  }

  private void deliver(NodeId from, SteppedServer receiver, Message message, long maxNanos) {
    deliverAt(nowNanos + random.nextLong(maxNanos), from, receiver, message);
  }

  private void deliverAt(long timeNanos, NodeId from, SteppedServer receiver, Message message) {
    at(
        timeNanos,
        () -> {
          trace.add(
              nowNanos
                  + " "
                  + from
                  + " "
                  + receiver.id()
                  + " "
                  + message.getClass().getSimpleName());
          receiver.received(from, message);
        });
  }

  /** Returns what arrived where and when; equal runs have equal traces. */
  List<String> trace() {
    return trace;
  }

  Protocol protocol() {
    return protocol;
  }

  SnapshotConfig snapshots() {
    return snapshots;
  }

  SplittableRandom random() {
    return random;
  }

  long diskNanos() {
    return random.nextLong(MAX_DISK_NANOS);
  }

  long nowNanos() {
    return nowNanos;
  }

  Configuration configuration() {
    return new Configuration(servers.keySet());
  }

  ClusterMembers view(NodeId self) {
    var members = new TreeMap<NodeId, ClusterMembers.Addresses>();
    servers
        .keySet()
        .forEach(id -> members.put(id, new ClusterMembers.Addresses(List.of(), List.of())));
    return new ClusterMembers(self, new ClusterMembers.ClusterIdentity("stepped"), members);
  }
}
