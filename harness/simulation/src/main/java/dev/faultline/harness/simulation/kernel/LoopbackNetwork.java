package dev.faultline.harness.simulation.kernel;

import com.google.common.collect.Iterables;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The network between simulated processes. They reach each other at the address of a {@link Host},
 * or at the loopback address with different ports, as in a local cluster of real processes. The
 * owners of the connecting and the listening socket determine which link a connection uses.
 */
public final class LoopbackNetwork {

  private static final long LOOPBACK_LATENCY_NANOS = Duration.ofNanos(20_000).toNanos();

  private final Scheduler scheduler;
  private final SimulatedNetwork links;
  private final LongSupplier nowNanos;
  private final Ports<StreamSocket> tcpPorts = new Ports<>();
  private final Ports<UdpSocket> udpPorts = new Ports<>();
  private final SocketPaths unixPaths = new SocketPaths();
  private final HalfOpenConnections halfOpenConnections = new HalfOpenConnections(tcpPorts);
  private final Set<String> unpluggedNodes = new LinkedHashSet<>();
  private @Nullable SocketTracer tracer;
  private Consumer<InetAddress> destinationListener = address -> {};
  private final Map<String, Host> hosts = new LinkedHashMap<>();
  private final Map<String, NameTable> nameTables = new LinkedHashMap<>();
  private final Map<String, NameServer> nameServers = new LinkedHashMap<>();
  private UnaryOperator<List<InetAddress>> addressSelection = all -> all;
  private @Nullable InetAddress gateway;
  private List<String> hostsBehindGateway = List.of();
  private boolean timesOutZeroWindows;

  /**
   * Creates a network with no sockets.
   *
   * @param nowNanos returns the scheduler's time plus the elapsed part of the current time slice,
   *     in nanoseconds
   */
  public LoopbackNetwork(Scheduler scheduler, SimulatedNetwork links, LongSupplier nowNanos) {
    this.scheduler = scheduler;
    this.links = links;
    this.nowNanos = nowNanos;
  }

  public static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  /** Reports all traffic between nodes to {@code observer}. Call it before creating sockets. */
  public void setTracer(Tracer observer) {
    tracer = new SocketTracer(observer, nowNanos);
    links.setTracer(observer);
  }

  @Nullable SocketTracer tracer() {
    return tracer;
  }

  long nowNanos() {
    return nowNanos.getAsLong();
  }

  Ports<StreamSocket> tcpPorts() {
    return tcpPorts;
  }

  Ports<UdpSocket> udpPorts() {
    return udpPorts;
  }

  CallInjector callInjector() {
    return links.callInjector();
  }

  public HalfOpenConnections halfOpenConnections() {
    return halfOpenConnections;
  }

  /** Makes {@link TcpTimeouts} apply TCP_USER_TIMEOUT to a peer that does not read. */
  public void enableZeroWindowTimeouts() {
    timesOutZeroWindows = true;
  }

  boolean timesOutZeroWindows() {
    return timesOutZeroWindows;
  }

  public SocketPaths unixPaths() {
    return unixPaths;
  }

  /**
   * Aborts all TCP connections of {@code owner}, whose machine has lost its connection state in a
   * power failure.
   */
  public void losePower(DescriptorOwner owner) {
    tcpPorts.ownedBy(owner).forEach(StreamSocket::abort);
  }

  /** Frees the ports that a stopped node holds in TIME_WAIT, as a new network namespace does. */
  public void endTimeWait(String node) {
    tcpPorts.all().stream()
        .filter(socket -> socket.isClosed() && socket.owner().name().equals(node))
        .forEach(tcpPorts::unbind);
  }

  // Hosts.

  /** Gives a node a host of its own. The node must not have any sockets yet. */
  public void addHost(Host host) {
    hosts.put(host.name(), host);
  }

  /** Returns all hosts, in the order in which they were added. */
  public List<Host> hosts() {
    return List.copyOf(hosts.values());
  }

  /** Returns the host on which {@code owner} runs, or null if it has none of its own. */
  public @Nullable Host hostOf(DescriptorOwner owner) {
    return hosts.get(owner.name());
  }

  /** Returns the host name that {@code owner} sees. */
  public String hostName(DescriptorOwner owner) {
    return hostOf(owner) == null ? "localhost" : owner.name();
  }

  /** Returns the host that has {@code address}, or null. */
  @Nullable Host hostAt(InetAddress address) {
    return Iterables.find(hosts.values(), each -> each.address().equals(address), null);
  }

  /** Reports each address that a program tries to reach, successfully or not. */
  public void setDestinationListener(Consumer<InetAddress> listener) {
    destinationListener = listener;
  }

  /** Returns whether {@code address} is a loopback or wildcard address, or that of a host. */
  public boolean isReachable(InetAddress address) {
    destinationListener.accept(address);
    return address.isAnyLocalAddress()
        || address.isLoopbackAddress()
        || hostAt(address) != null
        || isGateway(address);
  }

  /**
   * Makes programs without a host reach {@code containers} from {@code address}, as they would
   * through Docker's bridge. Servers often trust connections from the loopback address.
   */
  public void setGateway(InetAddress address, List<String> containers) {
    gateway = address;
    hostsBehindGateway = containers;
  }

  boolean isGateway(InetAddress address) {
    return address.equals(gateway);
  }

  /** Returns the gateway if {@code destination} is behind it, and otherwise null. */
  @Nullable InetAddress gatewayTo(InetAddress destination) {
    Host host = hostAt(destination);
    return host != null && hostsBehindGateway.contains(host.name()) ? gateway : null;
  }

  // Names.

  /**
   * Sets which addresses of a name the name servers return, in which order. Call it before they
   * start.
   */
  public void setAddressSelection(UnaryOperator<List<InetAddress>> selection) {
    addressSelection = selection;
  }

  /** Sets the names that the container of {@code node} resolves from its next start on. */
  public void setNames(String node, NameTable names) {
    nameTables.put(node, names);
  }

  /**
   * Returns the names that the container of {@code node} resolves: by default, those of all hosts.
   */
  public NameTable names(String node) {
    NameTable names = nameTables.get(node);
    return names == null ? NameTable.of(hosts()) : names;
  }

  /** Answers the queries that {@code node} sends to {@link NameServer#ADDRESS} from now on. */
  public void startNameServer(String node) {
    nameServers.put(node, new NameServer(names(node), addressSelection));
  }

  /** Returns the name server that {@code sender} reaches at {@code address}, or null. */
  @Nullable NameServer nameServerAt(DescriptorOwner sender, InetSocketAddress address) {
    return address.equals(NameServer.ADDRESS) ? nameServers.get(sender.name()) : null;
  }

  // Links.

  public void setUnplugged(String node, boolean isUnplugged) {
    if (isUnplugged) {
      unpluggedNodes.add(node);
    } else {
      unpluggedNodes.remove(node);
    }
  }

  public boolean isUnplugged(String node) {
    return unpluggedNodes.contains(node);
  }

  /** Returns the link from one process to another, or null if both are on the same node. */
  static @Nullable Link link(DescriptorOwner from, DescriptorOwner to) {
    return to.name().equals(from.name()) ? null : new Link(from.name(), to.name());
  }

  private boolean hasOfflineEnd(Link link) {
    return isOffline(link.from()) || isOffline(link.to());
  }

  private boolean isOffline(String node) {
    return isUnplugged(node) || halfOpenConnections.isPoweredOff(node);
  }

  /** Returns whether a segment on {@code link} and its acknowledgement would both arrive now. */
  boolean allowsRoundTrip(@Nullable Link link) {
    return link == null
        || !(hasOfflineEnd(link)
            || links.isCut(link)
            || links.isCut(new Link(link.to(), link.from())));
  }

  /** Returns the latency of a TCP segment, or empty while the link is partitioned. */
  OptionalLong latencyNanos(@Nullable Link link, int sizeBytes) {
    if (link == null) {
      return OptionalLong.of(LOOPBACK_LATENCY_NANOS);
    }
    return hasOfflineEnd(link) ? OptionalLong.empty() : links.segmentLatencyNanos(link, sizeBytes);
  }

  /** Returns whether a fault on {@code link} resets a connection within {@code nanos}. */
  boolean shouldReset(@Nullable Link link, long nanos) {
    return link != null && links.shouldReset(link, nanos);
  }

  /** Returns a task that runs {@code arrival} as soon as nothing holds the message back. */
  Runnable holdable(@Nullable Link link, int sizeBytes, Runnable arrival) {
    return link == null ? arrival : () -> links.heldMessages().arrive(link, sizeBytes > 0, arrival);
  }

  /** Delivers a datagram, which may be lost, duplicated or reordered. */
  void deliverDatagram(@Nullable Link link, int sizeBytes, Runnable arrival) {
    if (link == null) {
      scheduler.at(nowNanos() + LOOPBACK_LATENCY_NANOS, arrival);
    } else if (!hasOfflineEnd(link) && !links.shouldDrop(link)) {
      links.send(
          link.from(), link.to(), UdpSocket.class, sizeBytes, holdable(link, sizeBytes, arrival));
    }
  }
}
