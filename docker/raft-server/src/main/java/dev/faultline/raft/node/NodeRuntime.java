package dev.faultline.raft.node;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.log.DiskDirectory;
import dev.faultline.raft.log.LogStorage;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.node.Node.NodeEvent;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import dev.faultline.raft.transport.PeerTransport;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node with real threads, disk and network. Thread-safe. */
public final class NodeRuntime<R> implements ConsensusNode<R>, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(NodeRuntime.class);

  private final AtomicBoolean failed = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final EventLoop eventLoop;
  private final NodeClock clock;
  private final PeerTransport transport;
  private final LogStorage storage;
  private final DiskWriter disk;
  private final Node<R> node;
  private final NodeLoop<R> loop;
  private final ClientRequests<R> requests;
  private final FatalErrorHandler onFatal;

  /** Used only for jitter, so it merely has to differ between nodes. */
  private final RandomGenerator entropy = new SplittableRandom(new SecureRandom().nextLong());

  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private volatile boolean acceptsEvents = true;
  private volatile ConsensusStatus status;

  private NodeRuntime(
      NodeConfig config,
      Protocol protocol,
      StateMachine<R> stateMachine,
      EventLoop eventLoop,
      PeerTransport transport,
      LogStorage.Opened opened,
      NodeClock clock,
      NodeMetrics metrics,
      FatalErrorHandler onFatal) {
    this.eventLoop = eventLoop;
    this.clock = clock;
    this.transport = transport;
    this.storage = opened.storage();
    this.onFatal = onFatal;
    this.disk =
        new DiskWriter(
            "raft-disk-" + config.self(),
            storage,
            protocol.policy(),
            eventLoop,
            sequence -> submit(new NodeEvent.Persisted<>(sequence)),
            done -> submit(new NodeEvent.Compacted<>(done, storage.snapshotBytes())),
            this::fail);
    var consensus =
        protocol.begin(
            config.self(),
            config.initialMembers(),
            opened.boot(),
            clock.nanoTime(),
            entropy.nextLong());
    this.node =
        new Node<>(
            consensus,
            opened.boot(),
            protocol.policy(),
            config.snapshots(),
            stateMachine,
            new RealIo(),
            metrics);
    this.status = node.status();
    this.loop = new NodeLoop<>(node, new EventLoopScheduler());
    this.requests =
        new ClientRequests<>(
            this::submit, () -> status, config.snapshots().maxHeldBytes(), metrics);
  }

  /**
   * Submits an event from any thread, and returns false if the node has stopped. The queue needs no
   * bound: peer messages wait in their sockets, and {@link ClientRequests} limits client requests.
   */
  private boolean submit(NodeEvent<R> event) {
    if (!acceptsEvents) {
      return false;
    }
    if (eventLoop.inEventLoop()) {
      add(event);
      return true;
    }
    try {
      eventLoop.execute(() -> add(event));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private void add(NodeEvent<R> event) {
    if (acceptsEvents) {
      loop.submit(event);
    } else {
      Node.rejectAsStopped(event);
    }
  }

  /** Runs a task on the node's thread. After a failure, no further tasks are run. */
  private void run(Runnable work) {
    if (terminated.isDone()) {
      return;
    }
    try {
      work.run();
      status = node.status();
    } catch (Throwable e) {
      fail("consensus or state machine failed: " + e, e);
      end();
    }
  }

  /** Stops accepting events and fails the pending requests. Runs on the node's thread. */
  private void end() {
    acceptsEvents = false;
    if (!terminated.isDone()) {
      loop.end();
      terminated.complete(null);
    }
  }

  private void requestStop() {
    acceptsEvents = false;
    if (!terminated.isDone()) {
      eventLoop.execute(this::end);
    }
  }

  /**
   * A class rather than a lambda because it is allocated often, and C1 allocates capturing lambdas
   * through a call into the VM.
   */
  private final class GuardedTask implements Runnable {

    private final Runnable work;

    GuardedTask(Runnable work) {
      this.work = work;
    }

    @Override
    public void run() {
      NodeRuntime.this.run(work);
    }
  }

  private final class EventLoopScheduler implements NodeLoop.Scheduler {

    @Override
    public long nowNanos() {
      return clock.nanoTime();
    }

    @Override
    public long nextEntropy() {
      return entropy.nextLong();
    }

    @Override
    public void scheduleAt(long timeNanos, Runnable task) {
      Runnable work = new GuardedTask(task);
      long waitNanos = clock.nanosUntil(timeNanos);
      if (waitNanos == 0) {
        eventLoop.execute(work);
      } else {
        var _ = eventLoop.schedule(work, waitNanos, TimeUnit.NANOSECONDS);
      }
    }
  }

  private final class RealIo implements Node.Io {

    @Override
    public void send(NodeId to, Message message) {
      transport.send(to, message);
    }

    @Override
    public void persist(Effect.Persist persist) {
      disk.submit(persist);
    }

    @Override
    public void compact(Compaction compaction) {
      disk.submit(compaction);
    }
  }

  /**
   * Starts a node, recovering its state from its data directory.
   *
   * @param stateMachine an empty state machine, to which the snapshot, if any, and the log are
   *     applied
   * @throws java.net.BindException if the peer address is in use
   */
  public static <R> NodeRuntime<R> start(
      NodeConfig config,
      Protocol protocol,
      StateMachine<R> stateMachine,
      NodeClock clock,
      Metrics registry,
      FatalErrorHandler onFatal)
      throws IOException {
    EventLoop eventLoop =
        new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("raft-loop-" + config.self(), true),
                NioIoHandler.newFactory())
            .next();
    PeerTransport transport = null;
    LogStorage storage = null;
    try {
      var runtime = new AtomicReference<NodeRuntime<R>>();
      var metrics = new NodeMetrics(registry);
      // Bind first, so that a node that cannot listen does not start an incarnation.
      transport =
          new PeerTransport(
              config.transport(),
              eventLoop,
              registry,
              SnapshotMessage.decoderWithFallback(protocol::readMessage),
              (from, message) ->
                  Objects.requireNonNull(runtime.get())
                      .submit(new NodeEvent.MessageReceived<>(from, message)));
      LogStorage.Opened opened =
          LogStorage.open(
              DiskDirectory.open(config.dataDirectory())
                  .withSyncTimer(metrics.fsyncDurations::record)
                  .withSyncDelay(config.fsyncDelay()),
              config.self(),
              config.joinsExistingCluster()
                  ? BootState.joinerIncarnation(System.currentTimeMillis())
                  : 1,
              protocol,
              new SecureRandom(),
              System::nanoTime,
              config.snapshots().maxPartBytes());
      storage = opened.storage();
      BootState boot = opened.boot();
      log.info(
          "node {}, incarnation {}, begins with term {}, {} and {} log entries",
          config.self(),
          boot.incarnation(),
          boot.state().term(),
          boot.snapshot() == null ? "no snapshot" : boot.snapshot(),
          boot.log().size());
      var server =
          new NodeRuntime<>(
              config,
              protocol,
              stateMachine,
              eventLoop,
              transport,
              opened,
              clock,
              metrics,
              onFatal);
      metrics.watch(registry, server::status, server.requests::proposalsInFlight);
      runtime.set(server);
      server.disk.start();
      eventLoop.execute(() -> server.run(server.loop::scheduleWakeUp));
      transport.start();
      return server;
    } catch (IOException | RuntimeException | Error e) {
      if (transport != null) {
        transport.close();
      }
      end(eventLoop);
      if (storage != null) {
        storage.close();
      }
      throw e;
    }
  }

  /** Shuts down the event loop and waits for it to terminate. */
  private static void end(EventLoop eventLoop) {
    var _ = eventLoop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  @Override
  public CompletionStage<R> propose(byte[] command) {
    return requests.propose(command);
  }

  @Override
  public CompletionStage<Long> readIndex() {
    return requests.readIndex();
  }

  /**
   * Returns the node's status: the current one on the node's thread, otherwise as of the last step.
   */
  @Override
  public ConsensusStatus status() {
    return eventLoop.inEventLoop() ? node.status() : status;
  }

  /** Transfers leadership, if this node is the leader and another node can take over. */
  public void transferLeadership() {
    submit(new NodeEvent.ShuttingDown<>());
  }

  /** Returns the node's event loop. Serving clients on it avoids thread handoffs. */
  public EventLoop eventLoop() {
    return eventLoop;
  }

  public InetSocketAddress peerAddress() {
    return transport.localAddress();
  }

  /** Stops the node and calls the fatal error handler, on the first call only. */
  private void fail(String message, Throwable cause) {
    if (failed.compareAndSet(false, true)) {
      requestStop();
      onFatal.fatal(message, cause);
    }
  }

  /**
   * Stops the node. Submitted writes are made durable and pending requests fail. Must not be called
   * from the node's own threads.
   */
  @Override
  public void close() throws IOException {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    try (storage) {
      transport.close();
      requestStop();
      terminated.join();
      disk.close();
      end(eventLoop);
    }
  }

  @FunctionalInterface
  public interface FatalErrorHandler {

    /**
     * Handles a fatal error, usually by terminating the process. If it returns, the node stays
     * unresponsive. It is called at most once, on one of the node's threads, and must not close the
     * node.
     */
    void fatal(String message, Throwable cause);
  }
}
