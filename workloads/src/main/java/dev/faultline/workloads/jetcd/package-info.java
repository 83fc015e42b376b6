/**
 * The etcd v3 client for real clusters: jetcd's {@code Client}, restricted to one attempt per
 * operation.
 *
 * <p><b>The problem.</b> A test client must send each request exactly as specified, and only once.
 * Client libraries retry for their users' convenience. A lost update that was reported against etcd
 * for well over a year (etcd#14890) turned out to be jetcd resending writes after {@code
 * UNAVAILABLE} (etcd#18424, jetcd#1444).
 *
 * <p><b>The design.</b> Each client has its own jetcd {@code Client} for its one node. {@link
 * dev.faultline.workloads.jetcd.JetcdClientFactory} configures it as follows (jetcd 0.8.7):
 *
 * <ul>
 *   <li><em>No retries.</em> The client sets {@code retryMaxAttempts(0)}, and never enables the
 *       retry option of a put or a transaction. {@link
 *       dev.faultline.workloads.jetcd.OneAttemptInterceptor} does not rely on jetcd honoring that.
 *       It lets one call per operation through, and fails any further call without sending it.
 *       Every failure is reported to jetcd as {@code ABORTED}, because on {@code UNAVAILABLE} jetcd
 *       retries reads regardless of their options, and logs a warning when it may not retry. The
 *       outcome is classified from the original gRPC status.
 *   <li><em>No waiting.</em> With {@code waitForReady(false)}, a call fails if its node is down.
 *       Every call has a deadline, measured from the operation's invocation, which also limits the
 *       wait for a connection.
 *   <li><em>No backoff.</em> gRPC's reconnection backoff grows to two minutes, so a client would
 *       treat a node as dead long after it had recovered. With {@code pick_first}, a broken
 *       connection stays idle until the next operation. After a failure that suggests a broken
 *       connection, the next operation uses a new one, which has no backoff.
 *   <li><em>No keepalive pings.</em> By default jetcd pings every 30 seconds even when idle, which
 *       makes servers close the connection. The deadline detects an unresponsive node instead.
 *   <li><em>One Vert.x instance</em>, minimal and without a file cache, is shared by all clients of
 *       a factory. Its event loop serves every connection and delivers every outcome. Closing a
 *       jetcd client closes its Vert.x, so each gets a view that cannot be closed.
 *   <li><em>No work on the caller's thread.</em> Clients are created on a separate thread, and
 *       calls start on the event loop, because a client's first call also opens its connection.
 * </ul>
 *
 * <p><b>Transparent retries.</b> gRPC's transparent retry cannot be disabled through jetcd, and
 * happens below all interceptors. It applies only if the request never left this process, or (once)
 * if the server signaled with {@code REFUSED_STREAM} or {@code GOAWAY} that it has not processed
 * the stream and never will. A server may therefore see two streams for one operation, but it
 * processes at most one, unless it violates HTTP/2 (RFC 9113, section 8.7). An operation that was
 * refused twice is not treated as a definite failure on that ground, because part of it was sent.
 *
 * <p><b>Detecting unsent requests.</b> gRPC notifies a stream tracer when a call is assigned to a
 * connection. A call that ended before then never left this process and never will, because gRPC
 * does not assign a cancelled call. This makes "connection refused" a definite failure. It applies
 * equally to a node that is down, one whose packets are dropped, and one that is paused between
 * accepting a connection and responding.
 *
 * <p><b>An example.</b>
 *
 * <pre>{@code
 * try (var factory = new JetcdClientFactory(Map.of("n1", address), Duration.ofSeconds(1), null)) {
 *   factory.open("n1")
 *       .thenCompose(client -> client.invoke(new Operation.Write("k7", 5)))
 *       .thenAccept(outcome -> ...);   // ok, fail or info within about a second, even if n1 hangs
 * }
 * }</pre>
 *
 * <p>Tested by {@code JetcdClientTest}, against servers that respond, refuse, hang and crash.
 */
@NullMarked
package dev.faultline.workloads.jetcd;

import org.jspecify.annotations.NullMarked;
