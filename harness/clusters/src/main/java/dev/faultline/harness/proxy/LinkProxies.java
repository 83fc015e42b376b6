package dev.faultline.harness.proxy;

import com.google.common.net.InetAddresses;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import eu.rekawek.toxiproxy.Proxy;
import eu.rekawek.toxiproxy.ToxiproxyClient;
import eu.rekawek.toxiproxy.model.ToxicDirection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * One proxy per directed link, controlled through Toxiproxy's API.
 *
 * <p>Callers always specify the complete state of all links, never a delta. The changed links are
 * updated concurrently, one thread each, while calls to {@link #shape} are serialized. Create all
 * proxies before shaping any link; after that, this class is thread-safe.
 */
public final class LinkProxies implements AutoCloseable {

  private final ToxiproxyServer server;
  private final ToxiproxyClient client;
  private final String host;
  private final boolean twoWay;
  private final SplittableRandom driverRandomSource;

  /**
   * Uses platform threads, because a driver calls the server while holding its monitor. Before Java
   * 24, that pins a virtual thread to its carrier, which could leave no carrier for the server to
   * respond on.
   */
  private final ExecutorService workers =
      Executors.newThreadPerTaskExecutor(
          Thread.ofPlatform().daemon().name("link-changes-", 0).factory());

  private final Map<Link, LinkDriver> drivers = new LinkedHashMap<>();

  /** The name of each link's proxy, by port name. */
  private final Map<String, Map<Link, String>> proxyNames = new LinkedHashMap<>();

  private CompletableFuture<?> lastUpdate =
      CompletableFuture.completedFuture(0L); // Guarded by this.
  private volatile boolean closed;

  /**
   * Prepares to create proxies in {@code server}, which is closed with this object.
   *
   * @param host the local address on which the proxies listen
   * @param twoWay whether messages travel on connections opened by either side. If so, the link
   *     from n1 to n2 is the upstream of the proxy n1-to-n2 <em>and</em> the downstream of the
   *     proxy n2-to-n1. This applies to etcd, which sends most messages in the response body of a
   *     request from the receiver. Otherwise the link is only the upstream, and the return
   *     direction carries no messages
   * @param seed the seed for the timing of stalls and resets
   */
  public LinkProxies(ToxiproxyServer server, String host, boolean twoWay, long seed) {
    this.server = server;
    this.client = new ToxiproxyClient(server.host(), server.port());
    this.host = host;
    this.twoWay = twoWay;
    this.driverRandomSource = new SplittableRandom(seed);
  }

  /**
   * Creates a proxy for each link. Call it once for each peer port.
   *
   * @param name the port's name; empty for the primary port
   * @param listenAddresses each proxy's listen address; links without an entry get an ephemeral
   *     port
   * @return for each link, the address to which its sender must connect
   * @throws IOException if a proxy cannot be created, for example because its name is taken
   */
  public Map<Link, InetSocketAddress> create(
      String name,
      Map<Link, InetSocketAddress> upstreams,
      Map<Link, InetSocketAddress> listenAddresses)
      throws IOException {
    Map<Link, InetSocketAddress> proxyAddresses = new LinkedHashMap<>();
    for (Map.Entry<Link, InetSocketAddress> upstream : upstreams.entrySet()) {
      Link link = upstream.getKey();
      InetSocketAddress listenAddress =
          listenAddresses.getOrDefault(link, new InetSocketAddress(host, 0));
      Proxy proxy =
          client.createProxy(
              link.from() + "-to-" + link.to() + (name.isEmpty() ? "" : "-" + name),
              formatAddress(listenAddress),
              formatAddress(upstream.getValue()));
      proxyNames.computeIfAbsent(name, _ -> new LinkedHashMap<>()).put(link, proxy.getName());
      getOrCreateDriver(link).add(proxy, ToxicDirection.UPSTREAM);
      if (twoWay) {
        getOrCreateDriver(link.reverse()).add(proxy, ToxicDirection.DOWNSTREAM);
      }
      String listen = proxy.getListen();
      int port = Integer.parseInt(listen.substring(listen.lastIndexOf(':') + 1));
      proxyAddresses.put(link, new InetSocketAddress(listenAddress.getAddress(), port));
    }
    return proxyAddresses;
  }

  /** Returns the names of the ports that have proxies. */
  Set<String> portNames() {
    return proxyNames.keySet();
  }

  /** Lets {@code calls} see the connections that the proxies of a port accept from now on. */
  void intercept(String portName, CallInjector calls) {
    proxyNames
        .getOrDefault(portName, Map.of())
        .forEach((link, proxy) -> server.intercept(proxy, reset -> calls.connection(link, reset)));
  }

  static String formatAddress(InetSocketAddress address) {
    return InetAddresses.toUriString(address.getAddress()) + ":" + address.getPort();
  }

  private LinkDriver getOrCreateDriver(Link link) {
    return drivers.computeIfAbsent(
        link, l -> new LinkDriver(link, driverRandomSource.split(), workers));
  }

  /**
   * Sets all links to the given states; links without an entry become healthy. Idempotent, and
   * cheap for links that are already in their state.
   *
   * @return the time between the first and the last link's change, in nanoseconds. If a link cannot
   *     be changed, the stage fails after all links have been tried
   */
  public synchronized CompletionStage<Long> shape(Map<Link, LinkState> states) {
    Map<Link, LinkState> desired = new LinkedHashMap<>(states);
    for (Link link : desired.keySet()) {
      if (!drivers.containsKey(link)) {
        return CompletableFuture.failedFuture(
            new IllegalArgumentException("link " + link + " has no proxy"));
      }
    }
    if (closed) {
      return CompletableFuture.failedFuture(new IOException("the link proxies are closed"));
    }
    CompletableFuture<Long> update =
        lastUpdate.handle((_, _) -> desired).thenApplyAsync(this::applyStates, workers);
    lastUpdate = update;
    return update.minimalCompletionStage();
  }

  /** Updates the links, and returns the nanoseconds between the first and the last change. */
  private long applyStates(Map<Link, LinkState> desired) {
    List<CompletableFuture<Long>> changes =
        drivers.entrySet().stream()
            .filter(link -> link.getValue().differs(stateOrHealthy(desired, link.getKey())))
            .map(link ->
                CompletableFuture.supplyAsync(
                    () -> applyState(link.getValue(), stateOrHealthy(desired, link.getKey())),
                    workers))
            .toList();
    CompletableFuture.allOf(changes.toArray(CompletableFuture<?>[]::new)).join();
    LongSummaryStatistics times =
        changes.stream().mapToLong(CompletableFuture::join).summaryStatistics();
    return times.getCount() == 0 ? 0 : times.getMax() - times.getMin();
  }

  private static LinkState stateOrHealthy(Map<Link, LinkState> states, Link link) {
    return states.getOrDefault(link, LinkState.HEALTHY);
  }

  /** Updates one link, and returns the {@code System.nanoTime()} at which that finished. */
  private static long applyState(LinkDriver driver, LinkState state) {
    try {
      driver.apply(state);
      return System.nanoTime();
    } catch (IOException e) {
      throw new CompletionException("link " + driver.link() + ": " + e.getMessage(), e);
    }
  }

  /** Stops the proxies and their server. Idempotent. */
  @Override
  public void close() {
    closed = true;
    drivers.values().forEach(LinkDriver::stop);
    server.close();
    workers.shutdown();
  }
}
