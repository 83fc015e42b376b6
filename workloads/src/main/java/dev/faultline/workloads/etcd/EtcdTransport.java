package dev.faultline.workloads.etcd;

import com.google.protobuf.Message;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A connection to one node that implements etcd's v3 API, exposed as jetcd's {@link Client}. Calls
 * travel over gRPC or stay within this JVM. A transport does not interpret failures; {@link
 * EtcdClient} does.
 */
public interface EtcdTransport {

  /**
   * Makes one call, at most once. Does not block. The stage may complete on any thread, and fails
   * with a {@link CallFailure} if there is no response.
   *
   * @param request makes the call; any further call that it makes fails
   */
  <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request);

  /**
   * Like {@link #call}, for any request of an {@link EtcdCall} other than a watch. Unlike jetcd, it
   * exposes every field. It is refused on a {@linkplain #isShared shared} cluster.
   *
   * @throws UnsupportedOperationException if this transport only has jetcd's interface
   */
  default CompletionStage<Message> send(Message request) {
    throw new UnsupportedOperationException("this transport cannot send protobuf messages");
  }

  /**
   * Like {@link #send}, but sends a lease renewal again after its response, on the same stream if
   * this transport has such streams. Completes with the second response.
   */
  default CompletionStage<Message> sendTwice(Message renewal) {
    return send(renewal).thenCompose(_ -> send(renewal));
  }

  /** Applies {@code changes} in one transaction if all {@code guards} hold. */
  default CompletionStage<TxnResponse> transact(List<Cmp> guards, List<Op> changes) {
    return call(client ->
        client
            .getKVClient()
            .txn()
            .If(guards.toArray(Cmp[]::new))
            .Then(changes.toArray(Op[]::new))
            .commit());
  }

  /**
   * Opens a watch stream that has no deadline, and sends its first request. Does not block. The
   * stream has its own connection, so that it outlives calls that time out.
   *
   * @throws UnsupportedOperationException if this transport has no such streams
   */
  default WatchChannel openWatchChannel(WatchRequest first, WatchChannel.Listener listener) {
    throw new UnsupportedOperationException("this transport has no long-lived watch streams");
  }

  /** Reports whether other applications use the cluster, and so may compact it at any time. */
  default boolean isShared() {
    return false;
  }

  /** Schedules {@code task} to run on any thread after {@code delay}. */
  default void schedule(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS).execute(task);
  }

  /**
   * Releases this transport's resources. Idempotent; may be called while a request is in flight.
   */
  default CompletionStage<Void> close() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the outcome of an operation that definitely failed. */
  static Outcome definiteFailure(String code, String message) {
    return new Outcome.Fail(new OperationError(code, message, true));
  }

  /** Returns the outcome of an operation that succeeded at {@code revision}. */
  static Outcome okAtRevision(Json value, long revision) {
    return new Outcome.Ok(value, new Json.Obj(Map.of("revision", Json.of(revision))));
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  static String text(ByteSequence bytes) {
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
