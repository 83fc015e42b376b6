package dev.faultline.harness.system.blocking;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.loop.Defects;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Creates asynchronous clients on top of a blocking client library.
 *
 * <p>An error before an operation has passed its {@link Gate} is a definite failure. After that,
 * the outcome is unknown, unless the library can classify the error as definite. When an operation
 * times out, its gate is closed before the failure is reported, so that it cannot take effect
 * later.
 *
 * <p>The worker threads use the driver's class loader as their context class loader, which some
 * libraries require.
 *
 * @param <C> the library's connection to a node
 */
public final class BlockingClients<C> implements ClientFactory {

  /**
   * The adapter for a client library, which opens, uses and closes connections. All methods may
   * block.
   */
  public interface Adapter<C> {

    /** Connects to {@code node}. Must not change the system's data. */
    C connect(InetSocketAddress node) throws Exception;

    /**
     * Executes {@code operation}. Must pass {@code gate} before doing anything that can have an
     * effect.
     */
    Outcome perform(C connection, Operation operation, Gate gate) throws Exception;

    /**
     * Classifies an exception as an operation error.
     *
     * @param gatePassed whether the gate was passed; if not, the error is definite
     */
    default OperationError error(Exception error, boolean gatePassed) {
      Throwable reported =
          error.getMessage() == null && error.getCause() != null ? error.getCause() : error;
      return new OperationError(
          error.getClass().getSimpleName(),
          Objects.requireNonNullElse(reported.getMessage(), reported.toString()),
          !gatePassed);
    }

    /**
     * Resets a connection for reuse after an error. Returns false if it cannot be reused, in which
     * case the next operation opens a new one.
     */
    default boolean reset(C connection) {
      return false;
    }

    /** Closes {@code connection}, and unblocks any thread that is waiting for a response on it. */
    void disconnect(C connection);

    /** See {@link ClientFactory#dependsOnNode}. */
    default boolean dependsOnNode() {
      return false;
    }

    /** Releases the resources that all connections share. */
    default void close() {}

    /** Closes a connection that may be broken, ignoring errors. */
    static void close(AutoCloseable connection) {
      Thread.interrupted(); // Some libraries skip closing if interrupted.
      try {
        connection.close();
      } catch (Exception _) {
        // The connection was already broken.
      }
    }
  }

  /**
   * The point of no return in an operation. Before it, the operation can be abandoned without
   * effect.
   */
  public interface Gate {

    /**
     * Marks that the operation may take effect from now on, or throws if it has already timed out.
     */
    void pass();

    /** Records that the operation is now sent to {@code node} instead of the client's node. */
    default void redirect(String node) {}

    /** Records that a connection was opened for the operation. */
    default void connected() {}
  }

  private enum Phase {
    BEFORE_GATE,
    PAST_GATE,
    FINISHED,
    ABANDONED
  }

  /** The error code of an operation that was held back because too many calls are blocked. */
  public static final String NOT_SENT_CODE = "not-sent";

  private static final Outcome NOT_SENT =
      new Outcome.Fail(
          new OperationError(
              NOT_SENT_CODE,
              "not sent, because earlier calls to the node are still blocked",
              true));

  private final Object driver;
  private final Adapter<C> adapter;
  private final Set<Class<? extends Operation>> operations;
  private final Map<String, InetSocketAddress> nodes;
  private final Duration timeout;
  private final ExecutorService threads;
  private final CircuitBreaker breaker = new CircuitBreaker();
  private final DriverWaits driverWaits = new DriverWaits();

  public BlockingClients(
      Object driver,
      Adapter<C> adapter,
      Set<Class<? extends Operation>> operations,
      Map<String, InetSocketAddress> nodes,
      Duration timeout) {
    this.driver = driver;
    this.adapter = adapter;
    this.operations = operations;
    this.nodes = nodes;
    this.timeout = timeout;
    ThreadFactory factory = Thread.ofPlatform().daemon().name("blocking-client-", 0).factory();
    this.threads =
        Executors.newCachedThreadPool(task ->
            factory.newThread(() -> {
              Plugins.useClassLoaderOf(driver);
              task.run();
            }));
  }

  @Override
  public Set<Class<? extends Operation>> supports() {
    return operations;
  }

  @Override
  public boolean dependsOnNode() {
    return adapter.dependsOnNode();
  }

  @Override
  public CompletionStage<Client> open(String node) {
    InetSocketAddress address = nodes.get(node);
    if (address == null) {
      throw new IllegalArgumentException("no node is called " + node);
    }
    return CompletableFuture.completedStage(new NodeClient(address));
  }

  @Override
  public CompletionStage<Optional<String>> diagnose(String node, Operation probe) {
    InetSocketAddress address = Objects.requireNonNull(nodes.get(node), node);
    return CompletableFuture.supplyAsync(
        () -> ObservedCall.diagnose(adapter, address, probe, timeout), threads);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    adapter.close();
  }

  /**
   * Returns the outcome of an operation that ended with {@code error}: failed if the error is
   * definite or the operation is read-only, and otherwise unknown.
   */
  public static Outcome errorOutcome(Operation operation, OperationError error) {
    return error.definite() || operation.isReadOnly()
        ? new Outcome.Fail(error)
        : new Outcome.Info(error);
  }

  /**
   * Closes a connection in the background, or on the calling thread once the pool has shut down.
   */
  private void disconnect(C connection) {
    try {
      abandon(CompletableFuture.runAsync(() -> adapter.disconnect(connection), threads));
    } catch (RejectedExecutionException _) {
      adapter.disconnect(connection);
    }
  }

  private void abandon(CompletableFuture<?> call) {
    breaker.callAbandoned();
    var _ = call.whenComplete((result, failure) -> breaker.abandonedCallReturned());
  }

  /** Sends the operations of one process to one node, one after the other. */
  private final class NodeClient implements Client {
    private final InetSocketAddress node;
    private final AtomicReference<@Nullable C> reusableConnection = new AtomicReference<>();
    private volatile @Nullable Attempt latestAttempt;

    NodeClient(InetSocketAddress node) {
      this.node = node;
    }

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      Attempt attempt = new Attempt(this, operation);
      latestAttempt = attempt;
      if (reusableConnection.get() == null && !breaker.tryAcquire(node)) {
        return new CompletableFuture<Outcome>()
            .completeOnTimeout(NOT_SENT, timeout.toNanos(), TimeUnit.NANOSECONDS);
      }
      CompletableFuture<Outcome> call = CompletableFuture.supplyAsync(attempt::perform, threads);
      return call.copy()
          .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
          .thenApply(outcome -> {
            if (outcome != null) {
              breaker.answered(node);
              return outcome;
            }
            abandon(call);
            breaker.timedOut(node);
            return attempt.onTimeout();
          });
    }

    @Override
    public Optional<String> redirectedTo() {
      return Optional.ofNullable(latestAttempt).map(attempt -> attempt.redirectedTo);
    }

    @Override
    public CompletionStage<Void> close() {
      C idleConnection = reusableConnection.getAndSet(null);
      if (idleConnection != null) {
        disconnect(idleConnection);
      }
      return CompletableFuture.completedStage(null);
    }
  }

  /** The execution of one operation. */
  private final class Attempt implements Gate {
    private final NodeClient client;
    private final Operation operation;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.BEFORE_GATE);
    private volatile @Nullable Thread thread;
    private volatile @Nullable C connection;
    private volatile @Nullable String redirectedTo;

    Attempt(NodeClient client, Operation operation) {
      this.client = client;
      this.operation = operation;
    }

    /** Handles a timeout. If the operation has not passed the gate yet, it never will. */
    Outcome onTimeout() {
      boolean isDefinite = phase.getAndSet(Phase.ABANDONED) == Phase.BEFORE_GATE;
      // If the call has just returned, its thread waits in our own pool.
      Optional<String> waitingMethod =
          Optional.ofNullable(thread).flatMap(driverWaits::sample).filter(_ -> thread != null);
      C current = connection;
      if (current != null) {
        disconnect(current);
      }
      return errorOutcome(
          operation,
          waitingMethod
              .map(method ->
                  new OperationError(
                      ClientErrors.DRIVER_TIMEOUT,
                      "the driver was waiting for a lock or a pool in " + method,
                      isDefinite))
              .orElse(new OperationError("timeout", "no answer in time", isDefinite)));
    }

    Outcome perform() {
      thread = Thread.currentThread();
      try {
        C current = client.reusableConnection.getAndSet(null);
        if (current == null) {
          current = adapter.connect(client.node);
        }
        connection = current;
        Outcome outcome = adapter.perform(current, operation, this);
        recycle(current);
        return outcome;
      } catch (ExecutionException e) {
        return handleFailure(e.getCause() instanceof Exception cause ? cause : e);
      } catch (Exception e) {
        return handleFailure(e);
      } finally {
        thread = null;
      }
    }

    @Override
    public void redirect(String node) {
      redirectedTo = node;
    }

    @Override
    public void pass() {
      if (!phase.compareAndSet(Phase.BEFORE_GATE, Phase.PAST_GATE)
          && phase.get() != Phase.PAST_GATE) {
        throw new CancellationException("it took too long");
      }
    }

    private Outcome handleFailure(Exception e) {
      boolean gatePassed = phase.get() == Phase.PAST_GATE;
      OperationError error =
          Defects.isInDriver(e, driver)
              ? new OperationError(ClientErrors.DEFECT, "the driver threw " + e, !gatePassed)
              : adapter.error(e, gatePassed);
      C current = connection;
      if (current != null && adapter.reset(current)) {
        recycle(current);
      } else if (current != null) {
        adapter.disconnect(current);
      }
      return errorOutcome(operation, error);
    }

    /**
     * Keeps the connection for the next operation, or closes it if this operation has timed out.
     */
    private void recycle(C usedConnection) {
      if (phase.getAndUpdate(state -> state == Phase.ABANDONED ? state : Phase.FINISHED)
          == Phase.ABANDONED) {
        adapter.disconnect(usedConnection);
      } else {
        client.reusableConnection.set(usedConnection);
      }
    }
  }
}
