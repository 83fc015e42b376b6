/**
 * Link proxies: one TCP proxy per directed link between nodes, with faults (Toxiproxy's
 * <i>toxics</i>) that can be changed on live connections.
 *
 * <p><b>Problem.</b> Local processes share one loopback interface. Partitioning them with a packet
 * filter requires root, differs between operating systems, and leaves rules behind if the harness
 * is killed.
 *
 * <p><b>Design.</b> Each node reaches each other node through a dedicated proxy, which disappears
 * with the harness. The proxies implement Toxiproxy's HTTP API and are controlled only through it,
 * with the client library toxiproxy-java. {@link dev.faultline.harness.proxy.LinkProxies} is the
 * client side, and {@link dev.faultline.harness.proxy.ToxiproxyServer} is our own server for that
 * API. A fault is a {@code LinkState} on the client side and a {@code Toxic} on the server side. A
 * connection consists of two {@code Pipe}s on one Netty event loop, each of which forwards data as
 * the toxics allow.
 *
 * <p><b>Example.</b> n1 is configured to connect to n2 at 127.0.0.1:29312, where the proxy for the
 * link from n1 to n2 listens. One request cuts that link:
 *
 * <pre>{@code
 * POST /proxies/n1-to-n2/toxics
 * {"name": "cut-upstream", "type": "timeout", "stream": "upstream", "attributes": {"timeout": 0}}
 * }</pre>
 *
 * <p>From then on, data that n1 sends on connections that it opened is dropped, while data that n2
 * sends on its own connections still arrives. A cut thus applies to a direction of messages, not to
 * a connection. The closing of a connection is not propagated either. Healing resets the
 * connections, because a stream with a gap cannot be reused. If messages travel on connections
 * opened by either side, the same link also includes the downstream direction of the proxy
 * n2-to-n1.
 *
 * <p>etcd needs such two-way links: a member has a single URL, and most messages from member i to
 * member j travel in the response to a request from j. {@code PeerRouting} lists the ways to route
 * a system's traffic through the proxies.
 *
 * <p>The proxies forward raw bytes, so TLS passes through them. A node's certificate must therefore
 * also list the host names of its proxies.
 *
 * <p>Tested by {@code ToxicsTest} (a toxic's effect on bytes), {@code LinkDirectionsTest} (which
 * bytes belong to a link), {@code LinkProxiesTest} and {@code EtcdPartitionIT}.
 */
@NullMarked
package dev.faultline.harness.proxy;

import org.jspecify.annotations.NullMarked;
