package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.Narrator;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.etcd.EtcdMembership;
import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.raft.server.ServerProtocol;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.etcd.EtcdClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The bundled server with one of its consensus protocols, including in-process simulation of its
 * core without threads.
 */
class BundledSystem extends BundledServer implements SimulatedSystem {

  /** Raft replication variants, which vary the batch size and the number of requests in flight. */
  private static final List<String> RAFT_REPLICATION =
      List.of(
          "",
          "--max-batch-bytes 1",
          "--max-batch-bytes 500 --max-step-entries 3",
          "--max-inflight 1",
          "--max-inflight 4 --max-step-entries 20 --max-held-bytes 4000",
          "--entries-in-heartbeats",
          "--entries-in-heartbeats --max-batch-bytes 500",
          "--max-batch-bytes 1 --max-inflight 4",
          "--max-batch-bytes 500 --max-inflight 1");

  /**
   * Paxos replication variants, which vary the batch size and the number of slots proposed at once.
   */
  private static final List<String> PAXOS_REPLICATION =
      List.of(
          "",
          "--max-batch-bytes 1",
          "--max-batch-bytes 500",
          "--max-inflight 1",
          "--max-inflight 4",
          "--max-inflight 16 --max-batch-bytes 1000");

  /**
   * Alternative sets of server command-line options, which vary compaction and the snapshot chunk
   * size. The empty string uses the defaults. Each is combined with every replication variant.
   */
  private static final List<String> SNAPSHOT_VARIANTS =
      List.of(
          "",
          "--snapshot-count 10 --snapshot-catchup-entries 0",
          "--snapshot-count 30 --snapshot-catchup-entries 10 --auto-compaction-retention 1s",
          "--snapshot-count 200 --snapshot-catchup-entries 50",
          "--max-part-bytes 2000",
          "--max-part-bytes 300 --snapshot-count 20 --snapshot-catchup-entries 5");

  BundledSystem(ServerProtocol protocol, @Nullable SSLContext tls) {
    super(protocol, tls);
  }

  @Override
  boolean hasThreads() {
    return false;
  }

  @Override
  public Optional<EtcdServer> withTls(SSLContext context) {
    return Optional.of(new BundledSystem(protocol, context));
  }

  @Override
  public String name() {
    return protocol.toString();
  }

  @Override
  public String description() {
    return switch (protocol) {
      case RAFT -> "the bundled Raft server behind the etcd v3 API";
      case PAXOS -> "the bundled server with Multi-Paxos in place of Raft";
    };
  }

  @Override
  public Optional<Narrator> newNarrator() {
    return Optional.of(new BundledNarrator());
  }

  @Override
  public List<String> coveragePoints() {
    return switch (protocol) {
      case RAFT ->
          Arrays.stream(RaftCoveragePoints.Point.values()).map(point -> point.text).toList();
      case PAXOS ->
          Arrays.stream(PaxosCoveragePoints.Point.values()).map(point -> point.text).toList();
    };
  }

  /** Returns every combination of a replication variant and a snapshot variant. */
  @Override
  public List<String> variants() {
    List<String> replication =
        switch (protocol) {
          case RAFT -> RAFT_REPLICATION;
          case PAXOS -> PAXOS_REPLICATION;
        };
    return replication.stream()
        .flatMap(replicationFlags ->
            SNAPSHOT_VARIANTS.stream()
                .map(snapshots -> (replicationFlags + " " + snapshots).strip()))
        .toList();
  }

  @Override
  public boolean isOnlySimulated() {
    return false;
  }

  @Override
  public SimulatedNode simulate(SimulatedMachine machine, SystemOptions options)
      throws IOException {
    return SimulatedServer.start(machine, options, protocol);
  }

  @Override
  public ClientFactory simulatedClients(
      Map<String, SimulatedConnection> connections, Duration timeout) {
    return new ClientFactory() {
      @Override
      public Set<Class<? extends Operation>> supports() {
        Set<Class<? extends Operation>> operations = EtcdClient.supports();
        operations.remove(ReadReplica.class); // StoreComparator compares them continuously.
        return operations;
      }

      @Override
      public CompletionStage<Client> open(String node) {
        return CompletableFuture.completedFuture(
            new EtcdClient(
                new SimulatedEtcdTransport(
                    Objects.requireNonNull(connections.get(node), node), timeout)));
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public Optional<Membership> simulatedMembership(
      Map<String, SimulatedConnection> connections, Duration timeout) {
    return changesMembers()
        ? Optional.of(
            new EtcdMembership(
                SimulatedServer.membershipCaller(connections, timeout),
                SimulatedServer.peerUrls(connections.keySet())))
        : Optional.empty();
  }

  @Override
  public Optional<Membership> simulatedOperator(
      Map<String, SimulatedConnection> connections, boolean learners, Duration timeout) {
    Set<String> nodes = new LinkedHashSet<>(connections.keySet());
    nodes.addAll(PHANTOM_MEMBERS);
    return changesMembers()
        ? Optional.of(
            EtcdMembership.forConcurrentOperator(
                SimulatedServer.membershipCaller(connections, timeout),
                SimulatedServer.peerUrls(nodes),
                learners))
        : Optional.empty();
  }
}
