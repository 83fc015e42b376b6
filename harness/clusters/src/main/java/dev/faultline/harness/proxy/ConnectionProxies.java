package dev.faultline.harness.proxy;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.system.HealthCheck;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Proxies for connections between nodes whose protocol is unknown. Both directions of a connection
 * are subject to faults. Create all proxies before shaping any link; after that, this class is
 * thread-safe.
 *
 * <p>Such a link is not probed at the server's port, because the server might not respond, or might
 * log the probe as an error. Each link has one more proxy with the same toxics, which leads to the
 * HTTP API of the proxy server.
 */
public final class ConnectionProxies implements AutoCloseable {

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
  private static final HealthCheck PROBE = HealthCheck.http("/");

  private static final String PROBE_PORT_NAME = "probe";

  private final LinkProxies proxies;
  private final Map<Link, InetSocketAddress> probeProxies = new LinkedHashMap<>();

  private ConnectionProxies(LinkProxies proxies) {
    this.proxies = proxies;
  }

  /**
   * Starts the proxy server.
   *
   * @param links the links that can be shaped and probed; each implies its reverse
   * @param host the local address on which all proxies listen
   */
  public static ConnectionProxies start(Collection<Link> links, String host, long seed)
      throws IOException {
    ToxiproxyServer server = ToxiproxyServer.start(seed);
    ConnectionProxies started = new ConnectionProxies(new LinkProxies(server, host, true, seed));
    Map<Link, InetSocketAddress> upstreams = new LinkedHashMap<>();
    for (Link link : links) {
      if (!upstreams.containsKey(link.reverse())) {
        upstreams.put(link, Loopback.at(server.port()));
      }
    }
    try {
      started.probeProxies.putAll(started.proxies.create(PROBE_PORT_NAME, upstreams, Map.of()));
      return started;
    } catch (IOException e) {
      started.close();
      throw e;
    }
  }

  /** Creates a proxy on {@code link} that leads to {@code server}, and returns its address. */
  public InetSocketAddress forward(Link link, InetSocketAddress server) throws IOException {
    return Objects.requireNonNull(
        proxies.create("" + server.getPort(), ImmutableMap.of(link, server), Map.of()).get(link));
  }

  /** Lets {@code calls} see the connections of the nodes, but not those of probes. */
  public void intercept(CallInjector calls) {
    proxies.portNames().stream()
        .filter(port -> !port.equals(PROBE_PORT_NAME))
        .forEach(port -> proxies.intercept(port, calls));
  }

  /** Sets all links to the given states; see {@link LinkProxies#shape}. */
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    return proxies.shape(states);
  }

  /** Measures the round-trip time over both directions of {@code link}, in nanoseconds. */
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    InetSocketAddress proxy =
        probeProxies.get(probeProxies.containsKey(link) ? link : link.reverse());
    return proxy == null
        ? CompletableFuture.failedFuture(new IllegalArgumentException(link + " has no proxy"))
        : PROBE.probe(proxy, payloadBytes, PROBE_TIMEOUT);
  }

  @Override
  public void close() {
    proxies.close();
  }
}
