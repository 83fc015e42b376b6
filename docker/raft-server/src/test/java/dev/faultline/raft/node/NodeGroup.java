package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.ProtocolConfigs;
import dev.faultline.raft.transport.TestLink;
import dev.faultline.raft.transport.TransportConfig;
import dev.faultline.raft.transport.TransportConfig.ClusterIds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A group of nodes in this process, with real disks and one link for each directed pair. */
final class NodeGroup implements AutoCloseable {

  private static final Protocol QUICK =
      new RaftProtocol(
          ProtocolConfigs.withRequestTimeout(
              ProtocolConfig.of(Duration.ofMillis(40), Duration.ofMillis(300)),
              Duration.ofSeconds(7)),
          NodePolicy.SOUND);

  private record Pair(NodeId from, NodeId to) {}

  /** A running node and what belongs to it. */
  record Member(NodeRuntime<Integer> server, Journal journal, Metrics metrics) {}

  private final Protocol protocol;
  private final SnapshotConfig snapshots;
  private final Path directory;
  private final List<NodeId> nodes = new ArrayList<>();
  private final Map<Pair, TestLink> links = new HashMap<>();
  private final Map<NodeId, Member> running = new TreeMap<>();
  private final List<String> fatalErrors = new CopyOnWriteArrayList<>();

  NodeGroup(Path directory, int size) throws IOException {
    this(directory, size, QUICK);
  }

  NodeGroup(Path directory, int size, Protocol protocol) throws IOException {
    this(directory, size, protocol, SnapshotConfig.DEFAULT);
  }

  NodeGroup(Path directory, int size, SnapshotConfig snapshots) throws IOException {
    this(directory, size, QUICK, snapshots);
  }

  private NodeGroup(Path directory, int size, Protocol protocol, SnapshotConfig snapshots)
      throws IOException {
    this.protocol = protocol;
    this.snapshots = snapshots;
    this.directory = directory;
    for (int i = 1; i <= size; i++) {
      nodes.add(new NodeId("n" + i));
    }
    for (NodeId from : nodes) {
      for (NodeId to : nodes) {
        if (!from.equals(to)) {
          links.put(new Pair(from, to), new TestLink());
        }
      }
    }
    for (NodeId node : nodes) {
      start(node);
    }
  }

  List<NodeId> nodes() {
    return nodes;
  }

  List<String> fatalErrors() {
    return fatalErrors;
  }

  TestLink link(NodeId from, NodeId to) {
    TestLink link = links.get(new Pair(from, to));
    if (link == null) {
      throw new IllegalArgumentException("no link from " + from + " to " + to);
    }
    return link;
  }

  Member member(NodeId node) {
    Member member = running.get(node);
    if (member == null) {
      throw new IllegalStateException(node + " does not run");
    }
    return member;
  }

  List<Member> members() {
    return List.copyOf(running.values());
  }

  void start(NodeId node) throws IOException {
    Map<NodeId, InetSocketAddress> peers = new TreeMap<>();
    for (NodeId to : nodes) {
      if (!to.equals(node)) {
        peers.put(to, link(node, to).address());
      }
    }
    var config =
        new NodeConfig(
            new TransportConfig(
                node,
                new ClusterIds(1, 2),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                peers,
                null,
                TransportConfig.Timing.DEFAULT,
                NodePolicy.SOUND),
            new Configuration(nodes),
            false,
            directory.resolve(node.name()),
            Duration.ZERO,
            snapshots);
    var journal = new Journal();
    var metrics = new Metrics();
    NodeRuntime<Integer> server =
        NodeRuntime.start(
            config,
            protocol,
            journal,
            new NodeClock(),
            metrics,
            (message, cause) -> fatalErrors.add(node + ": " + message));
    for (NodeId from : nodes) {
      if (!from.equals(node)) {
        link(from, node).leadTo(server.peerAddress());
      }
    }
    running.put(node, new Member(server, journal, metrics));
  }

  void stop(NodeId node) throws IOException {
    member(node).server().close();
    running.remove(node);
  }

  /** Returns the leader of the highest term that a running node claims to be. */
  Optional<NodeId> leader() {
    return running.entrySet().stream()
        .filter(entry -> entry.getValue().server().status().role() == Role.LEADER)
        .max(Comparator.comparingLong(entry -> entry.getValue().server().status().term()))
        .map(Map.Entry::getKey);
  }

  @Override
  public void close() throws IOException {
    for (Member member : running.values()) {
      member.server().close();
    }
    for (TestLink link : links.values()) {
      link.close();
    }
  }
}
