package dev.faultline.workloads.jetcd;

import com.google.common.util.concurrent.MoreExecutors;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ErrorTable;
import dev.faultline.workloads.etcd.EtcdClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.ClientBuilder;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import io.netty.util.TimerTask;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Opens clients of a cluster that speaks the etcd v3 API.
 *
 * <p>All clients share one Vert.x, on whose event loop calls begin, and a thread on which they are
 * set up, so that neither opening nor calling works on the caller's time. Safe for use by several
 * threads.
 */
public final class JetcdClientFactory implements ClientFactory {

  /** What gRPC is given beyond the deadline before an operation ends without it. */
  private static final Duration GRACE = Duration.ofMillis(500);

  private static final long TICK_MILLIS = 100;

  private final Map<String, InetSocketAddress> endpoints;
  private final Duration deadline;
  private final @Nullable SslContext tls;
  private final @Nullable EtcdScope scope;
  private final Vertx vertx = Vertx.vertx(small());
  private final ExecutorService opener =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("etcd-client-opener").factory());

  /** Carries every connection. Calls begin there too: each change of threads takes its time. */
  private final EventLoop loop = ((VertxInternal) vertx).nettyEventLoopGroup().next();

  /**
   * Ends calls that are overdue. A new call does not wake its thread, as it would wake that of the
   * JDK's own timer.
   */
  private final HashedWheelTimer timer =
      new HashedWheelTimer(
          Thread.ofPlatform().daemon().name("etcd-client-timer").factory(),
          TICK_MILLIS,
          TimeUnit.MILLISECONDS);

  private volatile boolean closed;

  /**
   * Creates a factory for the nodes of a cluster.
   *
   * @param deadline how long one operation may take, from invocation to outcome, connecting
   *     included
   * @param tls how the nodes are spoken to; null if they speak no TLS
   */
  public JetcdClientFactory(
      Map<String, InetSocketAddress> endpoints, Duration deadline, @Nullable SSLContext tls) {
    this(endpoints, deadline, tls, null);
  }

  /**
   * Creates a factory whose clients are confined to {@code scope}: they add its prefix to every key
   * and send no request that reaches beyond it.
   *
   * @param scope null if the run has the whole cluster to itself
   */
  public JetcdClientFactory(
      Map<String, InetSocketAddress> endpoints,
      Duration deadline,
      @Nullable SSLContext tls,
      @Nullable EtcdScope scope) {
    if (deadline.isNegative() || deadline.isZero()) {
      throw new IllegalArgumentException("deadline must be positive, not " + deadline);
    }
    this.endpoints = Collections.unmodifiableMap(new LinkedHashMap<>(endpoints));
    this.deadline = deadline;
    this.tls = tls == null ? null : http2(tls);
    this.scope = scope;
  }

  /** Returns what makes clients speak HTTP/2 over the TLS of {@code context}. */
  public static SslContext http2(SSLContext context) {
    return new JdkSslContext(
        context,
        true,
        null, // The JDK's own choice of ciphers, as of protocols.
        IdentityCipherSuiteFilter.INSTANCE,
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2),
        ClientAuth.NONE,
        null,
        false);
  }

  @Override
  public Set<Class<? extends Operation>> supports() {
    return EtcdClient.supports();
  }

  @Override
  public CompletionStage<Client> open(String node) {
    @Nullable InetSocketAddress address = endpoints.get(node);
    if (address == null) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "unknown node " + node + "; the nodes are " + new TreeSet<>(endpoints.keySet())));
    }
    return connect(address)
        .thenApply(connection ->
            new Punctual(
                new EtcdClient(
                    new JetcdTransport(
                        () -> connect(address), connection, this::call, deadline, scope != null)),
                timer,
                deadline.plus(GRACE)));
  }

  /** A loop that is about to end takes tasks, and may forget them. */
  private void call(Runnable beginning) {
    if (closed) {
      throw new RejectedExecutionException("the factory is closed");
    }
    if (loop.inEventLoop()) {
      beginning.run();
    } else {
      loop.execute(beginning);
    }
  }

  /** Ends the shared threads, and with them what was not answered. Close the clients first. */
  @Override
  public void close() {
    closed = true;
    opener.shutdown();
    var unused = vertx.close();
    timer.stop().forEach(call -> ((Overdue) call.task()).run(call));
  }

  /** A client whose operations end in time, even if their calls hang. */
  private record Punctual(EtcdClient client, Timer timer, Duration patience) implements Client {

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      CompletableFuture<Outcome> outcome = client.invoke(operation).toCompletableFuture();
      if (outcome.isDone()) {
        return outcome;
      }
      Timeout end =
          timer.newTimeout(
              new Overdue(operation, outcome), patience.toNanos(), TimeUnit.NANOSECONDS);
      return outcome.whenComplete((unused, unused2) -> end.cancel());
    }

    @Override
    public CompletionStage<Void> close() {
      return client.close();
    }
  }

  private record Overdue(Operation operation, CompletableFuture<Outcome> outcome)
      implements TimerTask {

    @Override
    public void run(Timeout unused) {
      var notEnded =
          new CallFailure(
              "DEADLINE_EXCEEDED", "the call did not complete before its deadline", true);
      outcome.complete(ErrorTable.etcd().outcome(operation, notEnded));
    }
  }

  /** Sets up a jetcd client of the node at {@code address}, which connects with its first call. */
  private CompletableFuture<io.etcd.jetcd.Client> connect(InetSocketAddress address) {
    try {
      return CompletableFuture.supplyAsync(() -> builder(address).build(), opener);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(new IllegalStateException("the factory is closed", e));
    }
  }

  private ClientBuilder builder(InetSocketAddress address) {
    long connectMillis = Math.min(deadline.toMillis() + 1, Integer.MAX_VALUE);
    ClientBuilder builder = io.etcd.jetcd.Client.builder();
    if (tls != null) {
      builder.sslContext(tls).authority(authority(address)); // Which the certificate has to name.
    }
    if (scope != null) {
      // gRPC calls the interceptor that was added first last, so this one is next to the wire.
      builder.namespace(ByteSequence.from(scope.prefix())).interceptor(new ScopeInterceptor(scope));
    }
    return builder
        .target(target(address))
        .vertx(new SharedVertx(vertx))
        // Calls are made on threads of ours already; without an executor, each client starts some.
        .executorService(MoreExecutors.newDirectExecutorService())
        .interceptor(new OneAttemptInterceptor())
        .retryMaxAttempts(0) // Why this and what follows: see the package's description.
        .waitForReady(false)
        .loadBalancerPolicy("pick_first")
        .connectTimeout(Duration.ofMillis(connectMillis))
        .keepaliveTime(null)
        .keepaliveTimeout(null)
        .keepaliveWithoutCalls(false);
  }

  /** Returns what {@link ClientBuilder#endpoints} would make of the address, but for IPv6. */
  private static String target(InetSocketAddress address) {
    try {
      return new URI("ip", "", "/" + authority(address), null, null).toString();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("invalid node address: " + address, e);
    }
  }

  private static String authority(InetSocketAddress address) {
    String host =
        address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  private static VertxOptions small() {
    return new VertxOptions()
        .setEventLoopPoolSize(1)
        .setWorkerPoolSize(1)
        .setInternalBlockingPoolSize(1)
        .setUseDaemonThread(true)
        // It has nothing to watch over, and would complain of a machine that pauses.
        .setBlockedThreadCheckInterval(1)
        .setBlockedThreadCheckIntervalUnit(TimeUnit.DAYS)
        .setFileSystemOptions(
            new FileSystemOptions()
                .setFileCachingEnabled(false)
                .setClassPathResolvingEnabled(false));
  }

  /** A view of the Vert.x that all clients share: a client that closes it leaves that running. */
  private static final class SharedVertx extends VertxWrapper {

    SharedVertx(Vertx shared) {
      super((VertxInternal) shared);
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }
  }
}
