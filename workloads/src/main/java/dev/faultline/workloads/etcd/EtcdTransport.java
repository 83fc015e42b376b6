package dev.faultline.workloads.etcd;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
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
 * The way to one node that speaks etcd's v3 API, in the words of jetcd's {@link Client}: over gRPC,
 * or by calls in this JVM. It decides nothing: what a failure means is known by the {@link
 * EtcdClient} above it.
 */
public interface EtcdTransport {

  /**
   * Makes one call, at most once. Does not block; the stage completes on any thread, and fails with
   * a {@link CallFailure} if no reply comes.
   *
   * @param request makes the call; any other that it makes fails
   */
  <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request);

  /** Makes {@code changes} at once, or none of them if a guard does not hold. */
  default CompletionStage<TxnResponse> change(List<Cmp> guards, List<Op> changes) {
    return call(client ->
        client
            .getKVClient()
            .txn()
            .If(guards.toArray(Cmp[]::new))
            .Then(changes.toArray(Op[]::new))
            .commit());
  }

  /** Reports whether other applications use the cluster, and so may compact it at any time. */
  default boolean isShared() {
    return false;
  }

  /** Has {@code task} run on any thread, once {@code delay} is over. */
  default void later(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS).execute(task);
  }

  /** Releases what this holds. Idempotent; may be called while a request is under way. */
  default CompletionStage<Void> close() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the outcome of an operation that certainly did not happen. */
  static Outcome refused(String code, String why) {
    return new Outcome.Fail(new OperationError(code, why, true));
  }

  /** Returns the outcome of an operation that was done at {@code revision}. */
  static Outcome done(Json value, long revision) {
    return new Outcome.Ok(value, new Json.Obj(Map.of("revision", Json.of(revision))));
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  static String text(ByteSequence bytes) {
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
