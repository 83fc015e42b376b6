package dev.faultline.raft.server;

import com.google.common.base.Throwables;
import com.google.common.net.HostAndPort;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.etcd.ClusterMembers;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.grpc.EtcdGrpcServer;
import dev.faultline.raft.log.StorageException;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.node.NodeClock;
import dev.faultline.raft.node.NodeConfig;
import dev.faultline.raft.node.NodeRuntime;
import dev.faultline.raft.node.NodeRuntime.FatalErrorHandler;
import dev.faultline.raft.server.StartException.ServerExitCode;
import dev.faultline.raft.tls.CertificateRenewal;
import dev.faultline.raft.tls.Tls;
import dev.faultline.raft.tls.Tls.TlsSettings;
import dev.faultline.raft.tls.TlsFile.TlsFileException;
import dev.faultline.raft.transport.TransportConfig;
import dev.faultline.raft.transport.TransportConfig.ClusterIds;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

final class NodeServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);

  /** How long a leader that is shutting down waits for another node to take over. */
  private static final long LEADER_TRANSFER_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long POLL_INTERVAL_MILLIS = 5;

  private final Deque<AutoCloseable> components = new ArrayDeque<>();
  private final EtcdGrpcServer grpcServer;

  /** The node that transfers leadership on shutdown; null if the protocol does not support that. */
  private @Nullable NodeRuntime<?> node;

  NodeServer(ServerConfig config, FatalErrorHandler onFatal) throws StartException {
    String deviation = config.deviation() == null ? "" : config.deviation().flag();
    Protocol protocol = config.protocol().create(config);
    Metrics metrics = new Metrics();
    if (!deviation.isEmpty()) {
      metrics.gauge(
          "faultline_deviation_active",
          "The injected bug that is active in this server.",
          Map.of("name", deviation),
          () -> 1);
    }
    NodePolicy policy = protocol.policy();
    KvStateMachine machine =
        new KvStateMachine(policy, config.compaction(), config.snapshots().maxPartBytes());
    metrics.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Total size of the underlying database physically allocated in bytes.",
        () -> machine.snapshot().sizeBytes());
    NodeClock clock = new NodeClock();
    ClusterMembers cluster = clusterMembers(config);
    try {
      Tls peerTls = openTls(config.tls().peers());
      Tls clientTls = openTls(config.tls().clients());
      warmUpTlsAndStartRenewal(peerTls, clientTls);
      NodeRuntime<CommandResult> runtime =
          startComponent(
              config.listenPeer(),
              () ->
                  NodeRuntime.start(
                      nodeConfig(config, cluster, peerTls, policy),
                      protocol,
                      machine,
                      clock,
                      metrics,
                      onFatal));
      node = config.protocol() == ServerProtocol.RAFT ? runtime : null;
      EtcdService etcd = new EtcdService(runtime, machine, cluster, policy);
      grpcServer =
          startComponent(
              config.listenClient(),
              () ->
                  EtcdGrpcServer.start(
                      resolve(config.listenClient()), runtime.eventLoop(), etcd, clientTls));
      HostAndPort listenMetrics = config.listenMetrics();
      if (listenMetrics != null) {
        startComponent(
            listenMetrics,
            () ->
                HealthServer.start(
                    resolve(listenMetrics),
                    config.tls().metricsUseTls() ? clientTls : null,
                    runtime::status,
                    metrics::render,
                    deviation,
                    config.settableClock() ? clock : null));
      }
    } catch (StartException | RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  private static @Nullable Tls openTls(@Nullable TlsSettings settings) throws StartException {
    try {
      return settings == null ? null : Tls.open(settings, Instant.now());
    } catch (TlsFileException e) {
      throw new StartException(String.valueOf(e.getMessage()), ServerExitCode.USAGE, e);
    }
  }

  private void warmUpTlsAndStartRenewal(@Nullable Tls... endpoints) {
    List<Tls> secured = Arrays.stream(endpoints).filter(Objects::nonNull).toList();
    if (!secured.isEmpty()) {
      secured.getFirst().warmUp(); // One warm-up suffices: the cost is class loading.
      components.push(new CertificateRenewal(secured, InstantSource.system()));
    }
  }

  InetSocketAddress clientAddress() {
    return grpcServer.address();
  }

  /**
   * Shuts the server down. A leader first transfers leadership, so that the other nodes need not
   * wait for an election timeout.
   */
  @Override
  public synchronized void close() {
    if (!components.isEmpty()) {
      transferLeadership();
    }
    while (!components.isEmpty()) {
      try {
        components.pop().close();
      } catch (Exception e) {
        LOG.warn("a component of the server failed to close", e);
      }
    }
  }

  private void transferLeadership() {
    NodeRuntime<?> runtime = node;
    if (runtime == null || !leadsOthers(runtime.status())) {
      return;
    }
    runtime.transferLeadership();
    long deadlineNanos = System.nanoTime() + LEADER_TRANSFER_TIMEOUT_NANOS;
    try {
      while (!followsAnother(runtime.status())) {
        if (System.nanoTime() - deadlineNanos > 0) {
          LOG.info("no other node took over the leadership in time"); // They may be stopping too.
          return;
        }
        Thread.sleep(POLL_INTERVAL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean leadsOthers(ConsensusStatus status) {
    return status.role() == Role.LEADER && status.members().voters().size() > 1;
  }

  private static boolean followsAnother(ConsensusStatus status) {
    return status.leader() != null && !status.leader().equals(status.self());
  }

  private interface Starter<T> {
    T run() throws IOException;
  }

  private <T extends AutoCloseable> T startComponent(HostAndPort listen, Starter<T> starter)
      throws StartException {
    try {
      T component = starter.run();
      components.push(component);
      return component;
    } catch (CorruptLogException e) {
      throw new StartException(String.valueOf(e.getMessage()), ServerExitCode.CORRUPT_LOG, e);
    } catch (StorageException e) {
      throw new StartException(String.valueOf(e.getMessage()), ServerExitCode.CANNOT_START, e);
    } catch (IOException e) {
      throw new StartException(describeStartFailure(listen, e), ServerExitCode.CANNOT_START, e);
    }
  }

  private static String describeStartFailure(HostAndPort listen, IOException e) {
    Throwable root = Throwables.getRootCause(e);
    String message = String.valueOf(root.getMessage());
    return root instanceof BindException && message.contains("in use")
        ? "address already in use: " + listen
        : "cannot start on " + listen + ": " + message;
  }

  private static NodeConfig nodeConfig(
      ServerConfig config, ClusterMembers cluster, @Nullable Tls peerTls, NodePolicy policy) {
    var initialMembers = new Configuration(config.members().keySet());
    Map<NodeId, InetSocketAddress> peers = new TreeMap<>();
    config.nodes().forEach((id, address) -> peers.put(id, resolve(address)));
    peers.remove(config.self());
    return new NodeConfig(
        new TransportConfig(
            config.self(),
            new ClusterIds(
                cluster.identity().clusterId(),
                cluster.identity().membershipId(config.members().keySet())),
            resolve(config.listenPeer()),
            peers,
            peerTls,
            TransportConfig.Timing.DEFAULT,
            policy),
        initialMembers,
        config.joinsExistingCluster(),
        config.dataDir(),
        config.fsyncDelay(),
        config.snapshots());
  }

  private static ClusterMembers clusterMembers(ServerConfig config) {
    Map<NodeId, HostAndPort> clientAddresses = new TreeMap<>(config.clientAddresses());
    clientAddresses.putIfAbsent(config.self(), config.listenClient());
    Map<NodeId, HostAndPort> peers = config.nodes();
    TreeMap<NodeId, ClusterMembers.Addresses> nodes = new TreeMap<>();
    peers.forEach((id, peer) -> {
      HostAndPort client = clientAddresses.get(id);
      nodes.put(
          id,
          new ClusterMembers.Addresses(
              List.of(url(peer, config.tls().peers())),
              client == null ? List.of() : List.of(url(client, config.tls().clients()))));
    });
    return new ClusterMembers(
        config.self(), new ClusterMembers.ClusterIdentity(config.clusterToken()), nodes);
  }

  private static InetSocketAddress resolve(HostAndPort address) {
    return new InetSocketAddress(address.getHost(), address.getPort());
  }

  private static String url(HostAndPort address, @Nullable TlsSettings tls) {
    return (tls == null ? "http://" : "https://") + address;
  }
}
