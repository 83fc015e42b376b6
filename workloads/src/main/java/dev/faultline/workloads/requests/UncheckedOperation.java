package dev.faultline.workloads.requests;

import com.google.protobuf.Message;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ErrorTable;
import dev.faultline.workloads.etcd.EtcdOperation;
import dev.faultline.workloads.etcd.EtcdTransport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * A request whose response is not checked. It can still crash a node or make replicas diverge. All
 * such requests share keys and leases that no other request uses.
 *
 * @param message the form of {@code request} that is sent, without the prefix of its keys
 */
record UncheckedOperation(StoreRequest request, Message message) implements EtcdOperation {

  /** The function, and the group of keys. */
  static final String NAME = "unchecked";

  /** IDs that a server is unlikely to choose for the leases of other requests. */
  static final List<Long> LEASES = List.of(7_000_000_000_000_001L, 7_000_000_000_000_002L);

  /** The errors with which a working server rejects a request. They count as responses. */
  private static final List<String> REJECTIONS =
      List.of(
          "invalid-argument", "failed-precondition", "not-found", "out-of-range", "unimplemented");

  @Override
  public String f() {
    return NAME;
  }

  @Override
  public String key() {
    return NAME;
  }

  @Override
  public Json value() {
    return request.json();
  }

  @Override
  public boolean isReadOnly() {
    return request.type().equals(StoreRequest.GET);
  }

  /** A crash would affect every application of the cluster. */
  @Override
  public boolean isClusterWide() {
    return true;
  }

  @Override
  public CompletionStage<Outcome> perform(EtcdTransport etcd) {
    return etcd.send(RequestMessages.inGroup(NAME, message))
        .<Outcome>thenApply(_ -> new Outcome.Ok(new Json.Obj(Map.of()), null))
        .exceptionally(thrown -> {
          CallFailure failure = CallFailure.of(thrown);
          OperationError error = ErrorTable.etcd().classify(failure);
          Json rejection = new Json.Obj(Map.of(Refusal.MEMBER, Json.of(error.message())));
          return REJECTIONS.contains(error.code())
              ? new Outcome.Ok(Refusal.of(error).map(Refusal::response).orElse(rejection), null)
              : ErrorTable.etcd().outcome(this, failure);
        });
  }
}
