package dev.faultline.workloads.jetcd;

import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.EtcdTransport;
import dev.faultline.workloads.etcd.WatchChannel;
import dev.faultline.workloads.jetcd.OneAttemptInterceptor.Attempt;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.Deadline;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A transport to one node through jetcd. It reconnects after a failure that suggests a broken
 * connection. Each call is made at most once, and ends by its deadline.
 */
final class JetcdTransport implements EtcdTransport {

  private final Supplier<CompletableFuture<Client>> connector;
  private final Executor callExecutor;
  private final Duration deadline;
  private final boolean isClusterShared;
  private final DirectCalls directCalls;
  private CompletableFuture<Client> connection;
  private boolean needsReconnect;
  private boolean closed;

  /**
   * Creates a transport.
   *
   * @param connector creates a jetcd client for the node, with {@link OneAttemptInterceptor}
   *     installed, without blocking
   * @param callExecutor the executor on which calls start, which can be slow if the connection is
   *     not yet established
   * @param deadline the timeout of each call, including the time to connect
   * @param isClusterShared whether other applications use the cluster too
   */
  JetcdTransport(
      Supplier<CompletableFuture<Client>> connector,
      Client connection,
      Executor callExecutor,
      Duration deadline,
      boolean isClusterShared,
      DirectCalls directCalls) {
    this.directCalls = directCalls;
    this.connector = connector;
    this.connection = CompletableFuture.completedFuture(connection);
    this.callExecutor = callExecutor;
    this.deadline = deadline;
    this.isClusterShared = isClusterShared;
  }

  @Override
  public boolean isShared() {
    return isClusterShared;
  }

  @Override
  public <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request) {
    Attempt attempt = newAttempt();
    CompletableFuture<Client> current = connection();
    return current
        .thenComposeAsync(client -> attempt.run(() -> request.apply(client)), callExecutor)
        .exceptionally(error -> {
          CallFailure failure = abandonAndConvertFailure(error, attempt);
          if (failure.requiresReconnect()) {
            markForReconnect(current);
          }
          throw failure;
        });
  }

  @Override
  public CompletionStage<Message> send(Message request) {
    return directCalls.send(request, 1, newAttempt());
  }

  @Override
  public CompletionStage<Message> sendTwice(Message renewal) {
    return directCalls.send(renewal, 2, newAttempt());
  }

  private Attempt newAttempt() {
    return new Attempt(Deadline.after(deadline.toNanos(), TimeUnit.NANOSECONDS));
  }

  @Override
  public WatchChannel openWatchChannel(WatchRequest first, WatchChannel.Listener listener) {
    return directCalls.open(first, listener);
  }

  @Override
  public synchronized CompletionStage<Void> close() {
    directCalls.close();
    closed = true;
    return connection.thenAccept(Client::close);
  }

  /** Returns the connection for the next request; does not wait until it is up. */
  private synchronized CompletableFuture<Client> connection() {
    if (!closed && (needsReconnect || connection.isCompletedExceptionally())) {
      var _ = connection.thenAccept(Client::close);
      connection = connector.get();
      needsReconnect = false;
    }
    return connection;
  }

  // Identity distinguishes the current connection from a replaced one.
  @SuppressWarnings("ReferenceEquality")
  private synchronized void markForReconnect(CompletableFuture<Client> failedConnection) {
    needsReconnect |= failedConnection == connection;
  }

  private static CallFailure abandonAndConvertFailure(Throwable error, Attempt attempt) {
    if (attempt.abandon()) {
      // It failed before jetcd made the call, for example because the factory is closed.
      return new CallFailure(Status.Code.CANCELLED.name(), error.toString(), false);
    }
    Status finalStatus = attempt.finalStatus();
    return finalStatus == null || finalStatus.isOk()
        ? CallFailure.of(error) // gRPC did not fail this call; jetcd rejected the response.
        : new CallFailure(finalStatus.getCode().name(), describe(finalStatus), attempt.sent());
  }

  static String describe(Status status) {
    String description = status.getDescription();
    Throwable cause = status.getCause();
    if (cause == null) {
      return description == null ? "" : description;
    }
    String detail =
        cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    return description == null ? detail : description + " (" + detail + ")";
  }
}
