package dev.faultline.workloads.jetcd;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ErrorTable;
import dev.faultline.workloads.etcd.EtcdClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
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
 * Opens jetcd-based clients for a cluster that implements the etcd v3 API.
 *
 * <p>All clients share one Vert.x event loop, on which calls start, and one thread on which clients
 * are created, so that neither opening nor calling does work on the caller's thread. Thread-safe.
 */
public final class JetcdClientFactory implements ClientFactory {

  /** How long past the deadline to wait for gRPC before timing the operation out independently. */
  private static final Duration GRACE = Duration.ofMillis(500);

  private static final long TIMER_TICK_MILLIS = 100;

  private final Map<String, InetSocketAddress> endpoints;
  private final Duration deadline;
  private final @Nullable SslContext tls;
  private final @Nullable EtcdScope scope;
  private final Vertx vertx = Vertx.vertx(minimalVertxOptions());
  private final ExecutorService openExecutor =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("etcd-client-opener").factory());

  /** Serves every connection. Calls also start here, to avoid the cost of extra thread switches. */
  private final EventLoop loop = ((VertxInternal) vertx).nettyEventLoopGroup().next();

  /** Times out overdue calls. Unlike the JDK's timer, its thread is not woken for each new call. */
  private final HashedWheelTimer timer =
      new HashedWheelTimer(
          Thread.ofPlatform().daemon().name("etcd-client-timer").factory(),
          TIMER_TICK_MILLIS,
          TimeUnit.MILLISECONDS);

  private volatile boolean closed;

  /**
   * Creates a factory for the nodes of a cluster.
   *
   * @param deadline the timeout of one operation, from invocation to outcome, including the time to
   *     connect
   * @param tls the TLS context for connections to the nodes, or null for plaintext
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
    this.tls = tls == null ? null : http2SslContext(tls);
    this.scope = scope;
  }

  /**
   * Returns a Netty client SSL context that wraps {@code context} and negotiates HTTP/2 through
   * ALPN.
   */
  public static SslContext http2SslContext(SSLContext context) {
    return new JdkSslContext(
        context,
        true,
        null, // Use the JDK's default ciphers, and likewise its default protocols.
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
  public boolean dependsOnNode() {
    return true;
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
            new TimeLimitedClient(
                new EtcdClient(
                    new JetcdTransport(
                        () -> connect(address),
                        connection,
                        this::runOnEventLoop,
                        deadline,
                        scope != null,
                        newDirectCalls(address))),
                timer,
                deadline.plus(GRACE)));
  }

  private DirectCalls newDirectCalls(InetSocketAddress address) {
    return new DirectCalls(
        () -> {
          NettyChannelBuilder builder =
              NettyChannelBuilder.forAddress(address)
                  .eventLoopGroup(loop)
                  .channelType(NioSocketChannel.class)
                  .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeoutMillis());
          if (scope != null) {
            builder.intercept(new ScopeInterceptor(scope));
          }
          return tls == null
              ? builder.usePlaintext()
              : builder.sslContext(tls).overrideAuthority(hostAndPort(address));
        },
        loop,
        scope == null ? ByteString.EMPTY : scope.prefix());
  }

  private long connectTimeoutMillis() {
    return Math.min(deadline.toMillis() + 1, Integer.MAX_VALUE);
  }

  /**
   * Runs the task on the event loop. Rejects it after close, because a loop that is shutting down
   * may accept tasks and drop them.
   */
  private void runOnEventLoop(Runnable task) {
    if (closed) {
      throw new RejectedExecutionException("the factory is closed");
    }
    if (loop.inEventLoop()) {
      task.run();
    } else {
      loop.execute(task);
    }
  }

  /**
   * Stops the shared threads, and times out operations that are still in flight. Close the clients
   * first.
   */
  @Override
  public void close() {
    closed = true;
    openExecutor.shutdown();
    var _ = vertx.close();
    timer.stop().forEach(call -> ((TimeoutTask) call.task()).run(call));
  }

  /** A client that times out its operations even if the underlying calls hang. */
  private record TimeLimitedClient(EtcdClient client, Timer timer, Duration timeout)
      implements Client {

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      CompletableFuture<Outcome> outcome = client.invoke(operation).toCompletableFuture();
      if (outcome.isDone()) {
        return outcome;
      }
      Timeout expiry =
          timer.newTimeout(
              new TimeoutTask(operation, outcome), timeout.toNanos(), TimeUnit.NANOSECONDS);
      return outcome.whenComplete((_, _) -> expiry.cancel());
    }

    @Override
    public CompletionStage<Void> close() {
      return client.close();
    }
  }

  private record TimeoutTask(Operation operation, CompletableFuture<Outcome> outcome)
      implements TimerTask {

    @Override
    public void run(Timeout unused) {
      var failure =
          new CallFailure(
              "DEADLINE_EXCEEDED", "the call did not complete before its deadline", true);
      outcome.complete(ErrorTable.etcd().outcome(operation, failure));
    }
  }

  /** Creates a jetcd client for the node at {@code address}. It connects on its first call. */
  private CompletableFuture<io.etcd.jetcd.Client> connect(InetSocketAddress address) {
    try {
      return CompletableFuture.supplyAsync(() -> newClientBuilder(address).build(), openExecutor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(new IllegalStateException("the factory is closed", e));
    }
  }

  private ClientBuilder newClientBuilder(InetSocketAddress address) {
    ClientBuilder builder = io.etcd.jetcd.Client.builder();
    if (tls != null) {
      builder
          .sslContext(tls)
          .authority(hostAndPort(address)); // The certificate must name this host.
    }
    if (scope != null) {
      // gRPC calls the interceptor that was added first last, so this one is next to the wire.
      builder.namespace(ByteSequence.from(scope.prefix())).interceptor(new ScopeInterceptor(scope));
    }
    return builder
        .target(target(address))
        .vertx(new SharedVertx(vertx))
        // Calls already run on our threads; without an executor, each client would start its own.
        .executorService(MoreExecutors.newDirectExecutorService())
        .interceptor(new OneAttemptInterceptor())
        .retryMaxAttempts(0) // The package documentation explains this and the following settings.
        .waitForReady(false)
        .loadBalancerPolicy("pick_first")
        .connectTimeout(Duration.ofMillis(connectTimeoutMillis()))
        .keepaliveTime(null)
        .keepaliveTimeout(null)
        .keepaliveWithoutCalls(false);
  }

  /**
   * Returns the gRPC target that {@link ClientBuilder#endpoints} would derive from the address, but
   * also handles IPv6.
   */
  private static String target(InetSocketAddress address) {
    try {
      return new URI("ip", "", "/" + hostAndPort(address), null, null).toString();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("invalid node address: " + address, e);
    }
  }

  private static String hostAndPort(InetSocketAddress address) {
    String host =
        address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  private static VertxOptions minimalVertxOptions() {
    return new VertxOptions()
        .setEventLoopPoolSize(1)
        .setWorkerPoolSize(1)
        .setInternalBlockingPoolSize(1)
        .setUseDaemonThread(true)
        // Effectively disable the blocked-thread check, which would only warn when the machine
        // pauses.
        .setBlockedThreadCheckInterval(1)
        .setBlockedThreadCheckIntervalUnit(TimeUnit.DAYS)
        .setFileSystemOptions(
            new FileSystemOptions()
                .setFileCachingEnabled(false)
                .setClassPathResolvingEnabled(false));
  }

  /** A view of the shared Vert.x instance that ignores a client's attempt to close it. */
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
