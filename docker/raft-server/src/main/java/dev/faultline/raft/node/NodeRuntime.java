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
  private final EventLoop thread;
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

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean takesEvents = true;
  private volatile ConsensusStatus status;

  private NodeRuntime(
      NodeConfig config,
      Protocol protocol,
      StateMachine<R> stateMachine,
      EventLoop thread,
      PeerTransport transport,
      LogStorage.Opened opened,
      NodeClock clock,
      NodeMetrics metrics,
      FatalErrorHandler onFatal) {
    this.thread = thread;
    this.clock = clock;
    this.transport = transport;
    this.storage = opened.storage();
    this.onFatal = onFatal;
    this.disk =
        new DiskWriter(
            "raft-disk-" + config.self(),
            storage,
            protocol.policy(),
            thread,
            sequence -> take(new NodeEvent.Persisted<>(sequence)),
            done -> take(new NodeEvent.Compacted<>(done, storage.snapshotBytes())),
            this::fail);
    var consensus =
        protocol.begin(
            config.self(),
            config.firstMembers(),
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
            new Outside(),
            metrics);
    this.status = node.status();
    this.loop = new NodeLoop<>(node, new Time());
    this.requests =
        new ClientRequests<>(this::take, () -> status, config.snapshots().maxHeldBytes(), metrics);
  }

  /**
   * Submits an event from any thread, and returns false if the node has stopped. The queue needs no
   * bound: peer messages wait in their sockets, and {@link ClientRequests} limits client requests.
   */
  private boolean take(NodeEvent<R> event) {
    if (!takesEvents) {
      return false;
    }
    if (thread.inEventLoop()) {
      add(event);
      return true;
    }
    try {
      thread.execute(() -> add(event));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private void add(NodeEvent<R> event) {
    if (takesEvents) {
      loop.take(event);
    } else {
      Node.refuse(event);
    }
  }

  /** Runs a task on the node's thread. After a failure, no further tasks are run. */
  private void run(Runnable work) {
    if (ended.isDone()) {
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

  private void end() {
    takesEvents = false;
    if (!ended.isDone()) {
      loop.end();
      ended.complete(null);
    }
  }

  private void stop() {
    takesEvents = false;
    if (!ended.isDone()) {
      thread.execute(this::end);
    }
  }

  /**
   * A class rather than a lambda because it is allocated often, and C1 allocates capturing lambdas
   * through a call into the VM.
   */
  private final class Work implements Runnable {

    private final Runnable work;

    Work(Runnable work) {
      this.work = work;
    }

    @Override
    public void run() {
      NodeRuntime.this.run(work);
    }
  }

  private final class Time implements NodeLoop.Timing {

    @Override
    public long nowNanos() {
      return clock.nanoTime();
    }

    @Override
    public long draw() {
      return entropy.nextLong();
    }

    @Override
    public void at(long timeNanos, Runnable task) {
      Runnable work = new Work(task);
      long waitNanos = clock.nanosUntil(timeNanos);
      if (waitNanos == 0) {
        thread.execute(work);
      } else {
        var unused = thread.schedule(work, waitNanos, TimeUnit.NANOSECONDS);
      }
    }
  }

  private final class Outside implements Node.World {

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
    EventLoop thread =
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
              thread,
              registry,
              SnapshotMessage.or(protocol::readMessage),
              (from, message) ->
                  Objects.requireNonNull(runtime.get())
                      .take(new NodeEvent.Arrived<>(from, message)));
      LogStorage.Opened opened =
          LogStorage.open(
              DiskDirectory.open(config.dataDirectory())
                  .timed(metrics.fsyncs::record)
                  .slowed(config.fsyncDelay()),
              config.self(),
              config.joins() ? BootState.newcomer(System.currentTimeMillis()) : 1,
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
              config, protocol, stateMachine, thread, transport, opened, clock, metrics, onFatal);
      metrics.watch(registry, server::status, server.requests::proposalsInFlight);
      runtime.set(server);
      server.disk.start();
      thread.execute(() -> server.run(server.loop::scheduleWakeUp));
      transport.start();
      return server;
    } catch (IOException | RuntimeException | Error e) {
      if (transport != null) {
        transport.close();
      }
      end(thread);
      if (storage != null) {
        storage.close();
      }
      throw e;
    }
  }

  private static void end(EventLoop thread) {
    var unused = thread.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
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
    return thread.inEventLoop() ? node.status() : status;
  }

  /** Transfers leadership, if this node is the leader and another node can take over. */
  public void transferLeadership() {
    take(new NodeEvent.Ending<>());
  }

  /** Returns the node's event loop. Serving clients on it avoids thread handoffs. */
  public EventLoop thread() {
    return thread;
  }

  public InetSocketAddress peerAddress() {
    return transport.localAddress();
  }

  private void fail(String message, Throwable cause) {
    if (failed.compareAndSet(false, true)) {
      stop();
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
      stop();
      ended.join();
      disk.close();
      end(thread);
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
