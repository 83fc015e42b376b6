package dev.faultline.harness.simulation.kernel;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The network between simulated processes. As in a local cluster of real processes, all of them use
 * the loopback address with different ports. The link between two nodes that a connection uses is
 * therefore determined by the owners of the connecting and the listening socket.
 */
public final class LoopbackNetwork {

  private static final long LOOPBACK_NANOS = Duration.ofNanos(20_000).toNanos();

  private final Scheduler scheduler;
  private final SimulatedNetwork links;
  private final LongSupplier now;
  private final Ports<StreamSocket> streams = new Ports<>();
  private final Ports<UdpSocket> datagrams = new Ports<>();
  private final SocketPaths paths = new SocketPaths();
  private final Set<String> unplugged = new LinkedHashSet<>();
  private @Nullable SocketTracer tracer;

  /**
   * Creates a network with no sockets.
   *
   * @param now returns the scheduler's time plus the elapsed part of the current time slice, in
   *     nanoseconds
   */
  public LoopbackNetwork(Scheduler scheduler, SimulatedNetwork links, LongSupplier now) {
    this.scheduler = scheduler;
    this.links = links;
    this.now = now;
  }

  public static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  /** Reports all traffic between nodes to {@code observer}. Call it before creating sockets. */
  public void setTracer(Tracer observer) {
    tracer = new SocketTracer(observer, now);
    links.setTracer(observer);
  }

  @Nullable SocketTracer tracer() {
    return tracer;
  }

  long now() {
    return now.getAsLong();
  }

  Ports<StreamSocket> streams() {
    return streams;
  }

  Ports<UdpSocket> datagrams() {
    return datagrams;
  }

  CallInjector calls() {
    return links.calls();
  }

  public SocketPaths paths() {
    return paths;
  }

  /**
   * Aborts all TCP connections of {@code owner}, whose machine has lost its connection state in a
   * power failure.
   */
  public void losePower(Owner owner) {
    streams.of(owner).forEach(StreamSocket::abort);
  }

  // Links.

  public void unplug(String node, boolean out) {
    if (out) {
      unplugged.add(node);
    } else {
      unplugged.remove(node);
    }
  }

  public boolean isUnplugged(String node) {
    return unplugged.contains(node);
  }

  /** Returns the link from one process to another, or null if both are on the same node. */
  static @Nullable Link link(Owner from, Owner to) {
    return to.name().equals(from.name()) ? null : new Link(from.name(), to.name());
  }

  private boolean isCutOff(Link link) {
    return isUnplugged(link.from()) || isUnplugged(link.to());
  }

  /** Returns the latency of a TCP segment, or empty while the link is partitioned. */
  OptionalLong latencyNanos(@Nullable Link link, int sizeBytes) {
    if (link == null) {
      return OptionalLong.of(LOOPBACK_NANOS);
    }
    return isCutOff(link) ? OptionalLong.empty() : links.pieceNanos(link, sizeBytes);
  }

  /** Returns whether a fault on {@code link} resets a connection within {@code nanos}. */
  boolean resets(@Nullable Link link, long nanos) {
    return link != null && links.resets(link, nanos);
  }

  /** Delivers a datagram, which may be lost, duplicated or reordered. */
  void deliver(@Nullable Link link, int sizeBytes, Runnable arrival) {
    if (link == null) {
      scheduler.at(now() + LOOPBACK_NANOS, arrival);
    } else if (!isCutOff(link) && !links.loses(link)) {
      links.send(link.from(), link.to(), UdpSocket.class, sizeBytes, arrival);
    }
  }

  /** Returns whether {@code host} is a loopback or wildcard address. No other host is reachable. */
  static boolean isLocal(InetAddress host) {
    return host.isAnyLocalAddress() || host.isLoopbackAddress();
  }
}
