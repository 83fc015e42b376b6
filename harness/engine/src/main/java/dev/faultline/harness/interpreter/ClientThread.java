package dev.faultline.harness.interpreter;

import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.loop.TimedCall.OverdueException;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A logical client thread: one client connected to a node, with at most one operation in progress.
 * It is not an operating system thread. Everything runs on the event loop, and asynchronous work
 * posts its completion there.
 *
 * <p>A client is opened ahead of the operation that needs it. If none is ready, the operation waits
 * for it, and fails as never sent if the client does not open in time; the next operation then
 * tries again. After an operation with an unknown outcome, the client is discarded because it may
 * be stuck, and its late responses are ignored.
 */
final class ClientThread {

  /** An operation in progress and the callback for its completion. */
  private record InFlight(Operation operation, Consumer<Completion> onComplete) {}

  private final Scheduler scheduler;
  private final Supplier<ClientSource> sources;
  private final ClientCloser closer;
  private final InterpreterSettings settings;
  private final int threadIndex;

  /** Whether this thread switches to the next node after an error. */
  private boolean switchesNodes;

  /** The offset of the current node from the thread's initial node. */
  private int nodeOffset;

  /** The node to which the last operation was redirected, if any. */
  private Optional<String> redirectedTo = Optional.empty();

  private boolean closed;
  private @Nullable Client client;
  private @Nullable TimedCall<Client> pendingOpen;
  private @Nullable InFlight inFlight;

  /** The source of the current client. */
  private ClientSource source;

  ClientThread(
      Scheduler scheduler,
      Supplier<ClientSource> sources,
      ClientCloser closer,
      InterpreterSettings settings,
      int threadIndex) {
    this.scheduler = scheduler;
    this.sources = sources;
    this.source = sources.get();
    this.closer = closer;
    this.settings = settings;
    this.threadIndex = threadIndex;
    this.switchesNodes = settings.routing() == ClientRouting.ROAMING;
  }

  /**
   * Returns the node that this thread talks to. During a completion callback, it is still the node
   * of the completed operation.
   */
  String node() {
    return settings.nodeOf(threadIndex, nodeOffset);
  }

  /**
   * Returns the node to which the last operation was finally sent. It differs from {@link #node}
   * after a redirect.
   */
  String finalNode() {
    return redirectedTo.orElse(node());
  }

  /** Starts opening a client unless one exists or is being opened. */
  void ensureClient() {
    if (client == null && pendingOpen == null && !closed) {
      source = sources.get();
      pendingOpen =
          TimedCall.start(
              scheduler,
              settings.openDeadline(),
              "",
              () -> source.factory().open(node()),
              this::onOpened,
              closer::close);
    }
  }

  private void onOpened(@Nullable Client openedClient, @Nullable Throwable thrown) {
    pendingOpen = null;
    client = openedClient;
    if (inFlight != null && openedClient != null) {
      send(inFlight, openedClient);
    } else if (inFlight != null) {
      complete(
          inFlight,
          Completion.noClient(
              "no client for "
                  + node()
                  + (thrown instanceof OverdueException
                      ? " within " + thrown.getMessage()
                      : ": " + (thrown == null ? "none was given" : thrown))));
    }
  }

  /** Performs {@code operation}, and calls {@code onComplete} in a later task on the loop. */
  void perform(Operation operation, Consumer<Completion> onComplete) {
    inFlight = new InFlight(operation, onComplete);
    if (client != null) {
      send(inFlight, client);
    } else {
      ensureClient(); // The operation is sent once the client is open.
    }
  }

  private void send(InFlight pendingOperation, Client openClient) {
    Operation operation = pendingOperation.operation();
    TimedCall.start(
        scheduler,
        source.operationDeadline(),
        "",
        () -> openClient.invoke(operation),
        (outcome, thrown) ->
            complete(
                pendingOperation,
                thrown instanceof OverdueException
                    ? Completion.timedOut(operation, thrown.getMessage())
                    : Completion.fromResponse(operation, outcome, thrown)));
  }

  private void complete(InFlight endedOperation, Completion completion) {
    inFlight = null;
    redirectedTo = client == null ? Optional.empty() : client.redirectedTo();
    if (completion.invalidatesClient()) {
      dropClient();
    }
    endedOperation.onComplete().accept(completion);
    if (switchesNodes && (completion.invalidatesClient() || completion.isRejected())) {
      switchNode();
    }
    if (completion.invalidatesClient()) {
      ensureClient();
    }
  }

  /** Discards the current client, if any, so that the next operation uses a new one. */
  void dropClient() {
    if (pendingOpen != null) {
      pendingOpen.abandon();
      pendingOpen = null;
    }
    if (client != null) {
      closer.close(client);
      client = null;
    }
  }

  /** Returns to the thread's initial node with a new connection, and stops switching nodes. */
  void pinToInitialNode() {
    dropClient();
    switchesNodes = false;
    nodeOffset = 0;
  }

  void resumeRoaming() {
    switchesNodes = settings.routing() == ClientRouting.ROAMING;
  }

  private void switchNode() {
    dropClient();
    nodeOffset = (nodeOffset + 1) % settings.nodes().size();
  }

  /**
   * Discards the client permanently. An operation that was still waiting for a client fails as
   * never sent.
   */
  void close() {
    closed = true;
    boolean unsent = pendingOpen != null;
    dropClient();
    if (unsent && inFlight != null) {
      complete(inFlight, Completion.noClient("the interpreter was closed"));
    }
  }

  /** Closes clients asynchronously. Confined to the event loop. */
  static final class ClientCloser {

    private CompletableFuture<?> allClosed = CompletableFuture.completedFuture(null);

    // A client that fails to close is at worst a leak, which must not disrupt the run.
    @SuppressWarnings("CatchThrowable")
    void close(Client client) {
      try {
        CompletionStage<?> closed = client.close().handle((_, _) -> "");
        allClosed = CompletableFuture.allOf(allClosed, closed.toCompletableFuture());
      } catch (Throwable _) {
        // As above.
      }
    }

    /** Returns a future that completes once all clients discarded so far are closed. */
    CompletableFuture<?> allClosed() {
      return allClosed;
    }
  }
}
