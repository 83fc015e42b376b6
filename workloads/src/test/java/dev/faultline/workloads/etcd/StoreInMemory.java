package dev.faultline.workloads.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.options.WatchOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A store with etcd's revisions that is called, without a network: a whole cluster for a client.
 * Single keys are all that it has.
 */
public final class StoreInMemory implements EtcdTransport {

  private final Map<ByteString, KeyValue> keys = new LinkedHashMap<>();
  private long revision = 1;

  /** Every message that came, in order. */
  final List<Message> asked = new ArrayList<>();

  /** What the next calls end with instead of an answer, if not null. */
  public @Nullable CallFailure failure;

  /** Runs before each message is looked at. */
  Runnable interference = () -> {};

  @Override
  public <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request) {
    return request.apply(new MessageClient(this::answer, new NoWatch()));
  }

  private CompletableFuture<? extends Message> answer(Message request) {
    asked.add(request);
    interference.run();
    return failure != null
        ? CompletableFuture.failedFuture(failure)
        : CompletableFuture.completedFuture(
            switch (request) {
              case RangeRequest range -> range(range);
              case PutRequest put -> {
                revision++;
                yield put(put);
              }
              case TxnRequest txn -> txn(txn);
              case CompactionRequest _ ->
                  CompactionResponse.newBuilder().setHeader(header()).build();
              default -> throw new IllegalArgumentException("no such call: " + request);
            });
  }

  /** Sets a key, as another client does. */
  void set(String key, String value) {
    revision++;
    put(
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build());
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private RangeResponse range(RangeRequest request) {
    RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header());
    if (keys.containsKey(request.getKey())) {
      response.addKvs(keys.get(request.getKey()));
    }
    return response.build();
  }

  private PutResponse put(PutRequest put) {
    KeyValue old = keys.getOrDefault(put.getKey(), KeyValue.getDefaultInstance());
    keys.put(
        put.getKey(),
        KeyValue.newBuilder()
            .setKey(put.getKey())
            .setValue(put.getValue())
            .setCreateRevision(old.getVersion() == 0 ? revision : old.getCreateRevision())
            .setModRevision(revision)
            .setVersion(old.getVersion() + 1)
            .build());
    return PutResponse.newBuilder().setHeader(header()).build();
  }

  private TxnResponse txn(TxnRequest txn) {
    boolean holds = txn.getCompareList().stream().allMatch(this::holds);
    List<RequestOp> operations = holds ? txn.getSuccessList() : txn.getFailureList();
    revision += operations.stream().anyMatch(RequestOp::hasRequestPut) ? 1 : 0;
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(holds);
    for (RequestOp each : operations) {
      response.addResponses(
          each.hasRequestPut()
              ? ResponseOp.newBuilder().setResponsePut(put(each.getRequestPut()))
              : ResponseOp.newBuilder().setResponseRange(range(each.getRequestRange())));
    }
    return response.setHeader(header()).build();
  }

  private boolean holds(Compare compare) {
    KeyValue held = keys.getOrDefault(compare.getKey(), KeyValue.getDefaultInstance());
    return switch (compare.getTarget()) {
      case VALUE -> held.getVersion() > 0 && held.getValue().equals(compare.getValue());
      case MOD -> held.getModRevision() == compare.getModRevision();
      case CREATE -> held.getCreateRevision() == compare.getCreateRevision();
      default -> throw new IllegalArgumentException("no such comparison: " + compare);
    };
  }

  private static final class NoWatch implements Watch {

    @Override
    public Watcher watch(ByteSequence key, WatchOption option, Listener listener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void requestProgress() {}
  }
}
