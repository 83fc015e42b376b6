package dev.faultline.harness.simulation.bundled;

import com.google.common.collect.Maps;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.etcd.EtcdMembership;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.etcd.ClusterMembers;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.node.HostedNode;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.server.ConsensusArguments;
import dev.faultline.raft.server.ServerProtocol;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Assembles the bundled server for in-process simulation, with everything except threads, sockets
 * and gRPC.
 */
final class SimulatedServer {

  /**
   * The default log compaction settings, which a scenario can override. Simulated minutes produce
   * as many entries as real seconds, and nodes restart every few seconds. Short logs and a short
   * history keep each event of a long run as cheap as in a short run.
   */
  private static final SnapshotConfig DEFAULT_SNAPSHOTS =
      new SnapshotConfig(300, 100, SnapshotConfig.UNLIMITED);

  /** The default compaction of old revisions, which is aggressive for the same reason. */
  private static final AutoCompaction DEFAULT_COMPACTION =
      AutoCompaction.olderThan(Duration.ofSeconds(10));

  private SimulatedServer() {}

  /** Returns a placeholder peer URL that identifies a node. Nothing connects to it. */
  private static String peerUrl(String node) {
    return "http://" + node + ":1";
  }

  static SimulatedNode start(
      SimulatedMachine machine, SystemOptions options, ServerProtocol protocol) throws IOException {
    NodeId self = new NodeId(machine.node());
    List<NodeId> members = machine.nodes().stream().map(NodeId::new).toList();
    SortedMap<NodeId, ClusterMembers.Addresses> addresses = new TreeMap<>();
    Stream.concat(machine.nodes().stream(), SimulatedSystem.PHANTOM_MEMBERS.stream())
        .forEach(name ->
            addresses.put(
                new NodeId(name), new ClusterMembers.Addresses(List.of(peerUrl(name)), List.of())));
    ConsensusArguments parsed =
        machine.shared(ConsensusArguments.class, () -> parseArguments(protocol, options));
    NodePolicy policy = parsed.protocol().policy();
    SnapshotConfig snapshots = parsed.snapshots();
    KvStateMachine store =
        new KvStateMachine(policy, parsed.compaction(), snapshots.maxPartBytes());
    IncarnationObserver observer =
        switch (protocol) {
          case RAFT -> new RaftInvariants(machine, options.electionTimeout());
          case PAXOS -> new PaxosInvariants(machine);
        };
    CheckedStore checkedStore = new CheckedStore(store, machine, observer, snapshots.count());
    HostedNode<CommandResult> node =
        new HostedNode<>(
            self,
            new Configuration(members),
            parsed.protocol(),
            machine.disk().withSyncListener(observer::onFileSync),
            snapshots,
            checkedStore,
            observer);
    return new Node(
        node,
        observer,
        checkedStore,
        new EtcdService(
            node.clients(),
            store,
            new ClusterMembers(self, new ClusterMembers.ClusterIdentity(""), addresses),
            policy));
  }

  private static ConsensusArguments parseArguments(ServerProtocol protocol, SystemOptions options) {
    List<String> arguments = new ArrayList<>(options.arguments());
    arguments.add(BundledSystem.NO_STRICT_RECONFIG_CHECK);
    ConsensusArguments parsed =
        ConsensusArguments.read(
            protocol,
            options.heartbeat(),
            options.electionTimeout(),
            arguments,
            options.deviation().orElse(null));
    return new ConsensusArguments(
        parsed.protocol(),
        anyStartsWith(arguments, "--snapshot-")
            ? parsed.snapshots()
            : new SnapshotConfig(
                DEFAULT_SNAPSHOTS.count(),
                DEFAULT_SNAPSHOTS.catchUpEntries(),
                parsed.snapshots().maxPartBytes(),
                parsed.snapshots().maxHeldBytes()),
        anyStartsWith(arguments, "--auto-compaction-") ? parsed.compaction() : DEFAULT_COMPACTION);
  }

  private static boolean anyStartsWith(List<String> arguments, String prefix) {
    return arguments.stream().anyMatch(argument -> argument.startsWith(prefix));
  }

  /** Returns the peer URLs of {@code nodes}, by node name. */
  static Map<String, List<String>> peerUrls(Collection<String> nodes) {
    return new TreeMap<>(Maps.toMap(nodes, node -> List.of(peerUrl(node))));
  }

  static EtcdMembership.Caller membershipCaller(
      Map<String, SimulatedConnection> connections, Duration timeout) {
    return new EtcdMembership.Caller() {
      @Override
      @SuppressWarnings("unchecked") // The method descriptor determines the response type.
      public <Q extends com.google.protobuf.Message, A> CompletionStage<A> call(
          String viaNode, MethodDescriptor<Q, A> method, Q request) {
        return SimulatedEtcdTransport.send(
                Objects.requireNonNull(connections.get(viaNode), viaNode), request, timeout)
            .thenApply(answer -> (A) answer);
      }

      @Override
      public void close() {}
    };
  }

  /**
   * One incarnation of a node.
   *
   * @param observer the observer that models the node's log
   * @param etcd the service that handles client requests
   */
  record Node(
      HostedNode<CommandResult> hosted,
      IncarnationObserver observer,
      CheckedStore store,
      EtcdService etcd)
      implements SimulatedNode {

    @Override
    public String describeState() {
      ConsensusStatus status = hosted.status();
      NodeId leader = status.leader();
      String members = LogEntry.describe(status.members().members());
      return "is a %s of term %d%s, with %s, and knows %s"
          .formatted(
              status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
              status.term(),
              leader == null
                  ? " without a leader"
                  : leader.equals(status.self()) ? "" : " under " + leader.name(),
              status.lastLogIndex() == 0
                  ? "an empty log"
                  : "a log that ends with entry %d of term %d"
                      .formatted(status.lastLogIndex(), observer.lastLogTerm()),
              members.isEmpty() ? "no members" : "the members " + members);
    }

    @Override
    public void receive(String peer, Object message) {
      hosted.receive(new NodeId(peer), (Message) message);
    }

    @Override
    public NodeStatus status() {
      ConsensusStatus status = hosted.status();
      NodeId leader = status.leader();
      return new NodeStatus(
          status.self().name(),
          leader == null ? null : leader.name(),
          status.term(),
          status.commitIndex(),
          status.appliedIndex());
    }
  }
}
