package dev.faultline.workloads.etcd;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.replicas.RevisionOrder;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A custom operation that makes its own calls to etcd's API. Any client of an etcd-compatible
 * system can execute it, whichever workload defines it.
 *
 * <p>An operation has no state and no clock. It returns what it learns, such as a lease ID, in its
 * outcome, where a generator can read it and pass it to later operations.
 *
 * <pre>{@code
 * EtcdOperation grant =
 *     EtcdOperation.of("grant", key, Json.of(ttlSeconds), etcd ->
 *         etcd.call(client -> client.getLeaseClient().grant(ttlSeconds))
 *             .thenApply(granted -> new Outcome.Ok(Json.of(granted.getID()), null)));
 * }</pre>
 */
public interface EtcdOperation extends Operation.Other {

  /**
   * Executes this operation. Must not block or retry a failed call. If the stage fails with a
   * {@link CallFailure}, {@link ErrorTable} determines the outcome.
   */
  CompletionStage<Outcome> perform(EtcdTransport etcd);

  /**
   * Returns whether the {@code revision} in the metadata of a result is the store's revision at a
   * linearizable call. Only then is it {@linkplain RevisionOrder compared} with those of other
   * operations.
   */
  default boolean hasOrderedRevision() {
    return false;
  }

  /** Returns an operation that may modify the store. */
  static EtcdOperation of(
      String f,
      @Nullable String key,
      Json value,
      Function<EtcdTransport, CompletionStage<Outcome>> calls) {
    return new Calls(f, key, value, false, calls);
  }

  /** Returns a read-only operation. */
  static EtcdOperation reading(
      String f,
      @Nullable String key,
      Json value,
      Function<EtcdTransport, CompletionStage<Outcome>> calls) {
    return new Calls(f, key, value, true, calls);
  }

  /**
   * An operation defined by its representation in the history and a function that makes its calls.
   */
  record Calls(
      String f,
      @Nullable String key,
      Json value,
      boolean isReadOnly,
      Function<EtcdTransport, CompletionStage<Outcome>> calls)
      implements EtcdOperation {

    @Override
    public CompletionStage<Outcome> perform(EtcdTransport etcd) {
      return calls.apply(etcd);
    }
  }
}
