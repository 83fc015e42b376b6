package dev.faultline.workloads.requests;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import com.google.protobuf.Message;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ErrorTable;
import dev.faultline.workloads.etcd.EtcdOperation;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.EtcdTransport;
import dev.faultline.workloads.requests.Store.KeyState;
import dev.faultline.workloads.requests.StoreRequest.Condition;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.GetOption.SortOrder;
import io.etcd.jetcd.options.GetOption.SortTarget;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request on a group of keys, executed through etcd's API.
 *
 * @param group the prefix of the group's keys
 * @param message the request as it is sent, without that prefix; null if it is sent through jetcd
 */
record RequestOperation(String group, StoreRequest request, @Nullable Message message)
    implements EtcdOperation {

  private static final Json.Obj EMPTY_OBJECT = new Json.Obj(Map.of());

  RequestOperation(String group, StoreRequest request) {
    this(group, request, null);
  }

  /**
   * Returns whether {@code request} can be sent through jetcd, the only way to a shared cluster.
   */
  static boolean fitsJetcd(StoreRequest request) {
    return request
        .flatten()
        .noneMatch(each ->
            Stream.of("ignore-value", "ignore-lease", "physical", "default-order")
                    .anyMatch(each::hasMember)
                || each.conditions().stream()
                    .anyMatch(
                        condition -> condition.of().equals("lease") || !condition.to().isEmpty()));
  }

  @Override
  public String f() {
    return request.type().equals(StoreRequest.IF) ? "txn" : request.type();
  }

  @Override
  public String key() {
    return group;
  }

  @Override
  public Json value() {
    return request.json();
  }

  @Override
  public boolean isReadOnly() {
    return request.type().equals(StoreRequest.GET);
  }

  @Override
  public boolean isClusterWide() {
    return message != null || request.type().equals(StoreRequest.COMPACT);
  }

  @Override
  public boolean hasOrderedRevision() {
    return true;
  }

  @Override
  public CompletionStage<Outcome> perform(EtcdTransport etcd) {
    return (message == null ? etcd.call(this::send) : sendMessage(etcd, message))
        .<Outcome>thenApply(result -> new Outcome.Ok(result, meta(result)))
        .exceptionally(error -> {
          CallFailure failure = CallFailure.of(error);
          return Refusal.of(ErrorTable.etcd().classify(failure))
              .<Outcome>map(refusal -> new Outcome.Ok(refusal.response(), null))
              .orElseGet(() -> ErrorTable.etcd().outcome(this, failure));
        });
  }

  /**
   * Repeats the response's revision as metadata, where it is compared with those of other groups.
   * The model alone checks a transaction with only comparisons, which etcd evaluates locally.
   */
  private Json.@Nullable Obj meta(Json result) {
    return Members.member(result, StoreModel.REVISION) instanceof Json.Int revision
            && !request.onlyCompares()
        ? EMPTY_OBJECT.with(StoreModel.REVISION, revision)
        : null;
  }

  private CompletionStage<Json> sendMessage(EtcdTransport etcd, Message unprefixed) {
    return etcd.send(RequestMessages.inGroup(group, unprefixed))
        .thenApply(reply ->
            switch (request.type()) {
              case StoreRequest.PUT -> {
                var put =
                    EtcdSchema.convert(reply, io.etcd.jetcd.api.PutResponse.getDefaultInstance());
                yield withRevision(
                    put.getHeader().getRevision(),
                    responseJson(new PutResponse(put, ByteSequence.EMPTY)));
              }
              case StoreRequest.GET -> {
                var range = EtcdSchema.convert(reply, RangeResponse.getDefaultInstance());
                yield withRevision(
                    range.getHeader().getRevision(),
                    responseJson(request, new GetResponse(range, ByteSequence.EMPTY)));
              }
              case StoreRequest.IF -> {
                var txn =
                    EtcdSchema.convert(reply, io.etcd.jetcd.api.TxnResponse.getDefaultInstance());
                yield withRevision(
                    txn.getHeader().getRevision(),
                    responseJson(request, new TxnResponse(txn, ByteSequence.EMPTY)));
              }
              default -> EMPTY_OBJECT; // A compaction. All other requests fit jetcd.
            });
  }

  private CompletableFuture<Json> send(Client client) {
    KV kvClient = client.getKVClient();
    return switch (request.type()) {
      case StoreRequest.PUT ->
          kvClient
              .put(
                  prefixedKey(request, StoreRequest.PUT),
                  bytes(request.text("value")),
                  putOption(request))
              .thenApply(response ->
                  withRevision(response.getHeader().getRevision(), responseJson(response)));
      case StoreRequest.GET ->
          kvClient
              .get(prefixedKey(request, StoreRequest.GET), getOption(request))
              .thenApply(response ->
                  withRevision(
                      response.getHeader().getRevision(), responseJson(request, response)));
      case StoreRequest.DELETE ->
          kvClient
              .delete(prefixedKey(request, StoreRequest.DELETE), deleteOption(request))
              .thenApply(response ->
                  withRevision(
                      response.getHeader().getRevision(), responseJson(request, response)));
      case StoreRequest.IF ->
          kvClient
              .txn()
              .If(toEtcdComparisons(request))
              .Then(toEtcdOps(request, "then"))
              .Else(toEtcdOps(request, "else"))
              .commit()
              .thenApply(response ->
                  withRevision(
                      response.getHeader().getRevision(), responseJson(request, response)));
      case StoreRequest.GRANT ->
          client
              .getLeaseClient()
              .grant(request.number(StoreRequest.GRANT))
              .thenApply(granted ->
                  withRevision(
                      granted.getHeader().getRevision(),
                      EMPTY_OBJECT.with("lease", Json.of(granted.getID()))));
      // The revision in etcd's keep-alive response may predate the renewal, so it is omitted.
      case StoreRequest.RENEW ->
          client
              .getLeaseClient()
              .keepAliveOnce(request.number(StoreRequest.RENEW))
              .thenApply(_ -> EMPTY_OBJECT);
      case StoreRequest.REVOKE ->
          client
              .getLeaseClient()
              .revoke(request.number(StoreRequest.REVOKE))
              .thenApply(
                  response -> withRevision(response.getHeader().getRevision(), EMPTY_OBJECT));
      case StoreRequest.COMPACT ->
          kvClient.compact(request.number(StoreRequest.COMPACT)).thenApply(_ -> EMPTY_OBJECT);
      default -> throw new IllegalArgumentException("unknown request: " + request.type());
    };
  }

  private static Json withRevision(long revision, Json.Obj result) {
    return result.with(StoreModel.REVISION, Json.of(revision));
  }

  // ---- requests

  private ByteSequence prefixedKey(StoreRequest storeRequest, String keyMemberName) {
    return bytes(group + "/" + storeRequest.text(keyMemberName));
  }

  private static PutOption putOption(StoreRequest storeRequest) {
    PutOption.Builder option = PutOption.builder().withLeaseId(storeRequest.number("lease"));
    return storeRequest.hasMember("previous") ? option.withPrevKV().build() : option.build();
  }

  private GetOption getOption(StoreRequest storeRequest) {
    GetOption.Builder option =
        GetOption.builder()
            .withLimit(storeRequest.number("limit"))
            .withRevision(storeRequest.number("at"))
            .withKeysOnly(storeRequest.hasMember("keys-only"))
            .withCountOnly(storeRequest.hasMember("count-only"))
            .withMinModRevision(storeRequest.number("least-modified"))
            .withMaxModRevision(storeRequest.number("max-mod-revision"))
            .withMinCreateRevision(storeRequest.number("min-create-revision"))
            .withMaxCreateRevision(storeRequest.number("max-create-revision"));
    if (storeRequest.hasMember("to")) {
      option.withRange(prefixedKey(storeRequest, "to"));
    }
    if (storeRequest.hasMember("by")) {
      option
          .withSortOrder(storeRequest.hasMember("descend") ? SortOrder.DESCEND : SortOrder.ASCEND)
          .withSortField(
              switch (storeRequest.text("by")) {
                case "value" -> SortTarget.VALUE;
                case "version" -> SortTarget.VERSION;
                case "created" -> SortTarget.CREATE;
                case "modified" -> SortTarget.MOD;
                default -> SortTarget.KEY;
              });
    }
    return option.build();
  }

  private DeleteOption deleteOption(StoreRequest storeRequest) {
    DeleteOption.Builder option =
        DeleteOption.builder().withPrevKV(storeRequest.hasMember("previous"));
    return storeRequest.hasMember("to")
        ? option.withRange(prefixedKey(storeRequest, "to")).build()
        : option.build();
  }

  private Cmp[] toEtcdComparisons(StoreRequest storeRequest) {
    return storeRequest.conditions().stream().map(this::toEtcdComparison).toArray(Cmp[]::new);
  }

  private Cmp toEtcdComparison(Condition condition) {
    long number = condition.operand() instanceof Json.Int(long value) ? value : 0;
    return new Cmp(
        bytes(group + "/" + condition.key()),
        switch (condition.operator()) {
          case "<" -> Cmp.Op.LESS;
          case ">" -> Cmp.Op.GREATER;
          case "!" -> Cmp.Op.NOT_EQUAL;
          default -> Cmp.Op.EQUAL;
        },
        switch (condition.of()) {
          case "version" -> CmpTarget.version(number);
          case "created" -> CmpTarget.createRevision(number);
          case "modified" -> CmpTarget.modRevision(number);
          default -> CmpTarget.value(bytes(((Json.Text) condition.operand()).value()));
        });
  }

  private Op[] toEtcdOps(StoreRequest storeRequest, String branch) {
    return storeRequest.branchRequests(branch).stream().map(this::toEtcdOp).toArray(Op[]::new);
  }

  private Op toEtcdOp(StoreRequest storeRequest) {
    return switch (storeRequest.type()) {
      case StoreRequest.PUT ->
          Op.put(
              prefixedKey(storeRequest, StoreRequest.PUT),
              bytes(storeRequest.text("value")),
              putOption(storeRequest));
      case StoreRequest.GET ->
          Op.get(prefixedKey(storeRequest, StoreRequest.GET), getOption(storeRequest));
      case StoreRequest.DELETE ->
          Op.delete(prefixedKey(storeRequest, StoreRequest.DELETE), deleteOption(storeRequest));
      default ->
          Op.txn(
              toEtcdComparisons(storeRequest),
              toEtcdOps(storeRequest, "then"),
              toEtcdOps(storeRequest, "else"));
    };
  }

  // ---- responses

  private Json.Obj responseJson(PutResponse response) {
    return response.hasPrevKv()
        ? EMPTY_OBJECT.with("was", keyValueJson(response.getPrevKv()))
        : EMPTY_OBJECT;
  }

  private Json.Obj responseJson(StoreRequest storeRequest, GetResponse response) {
    Json.Obj result = EMPTY_OBJECT.with("count", Json.of(response.getCount()));
    return storeRequest.hasMember("count-only")
        ? result
        : result
            .with("more", Json.of(response.isMore()))
            .with("found", keyValueJson(response.getKvs()));
  }

  private Json.Obj responseJson(StoreRequest storeRequest, DeleteResponse response) {
    Json.Obj result = EMPTY_OBJECT.with("count", Json.of(response.getDeleted()));
    return storeRequest.hasMember("previous")
        ? result.with("found", keyValueJson(response.getPrevKvs()))
        : result;
  }

  /**
   * Restores the order of a transaction's responses. jetcd groups them by type, preserving the
   * order within each type.
   */
  private Json.Obj responseJson(StoreRequest storeRequest, TxnResponse response) {
    Iterator<PutResponse> puts = response.getPutResponses().iterator();
    Iterator<GetResponse> gets = response.getGetResponses().iterator();
    Iterator<DeleteResponse> deletions = response.getDeleteResponses().iterator();
    Iterator<TxnResponse> transactions = response.getTxnResponses().iterator();
    List<Json> results = new ArrayList<>();
    for (StoreRequest each :
        storeRequest.branchRequests(response.isSucceeded() ? "then" : "else")) {
      results.add(
          switch (each.type()) {
            case StoreRequest.PUT -> responseJson(puts.next());
            case StoreRequest.GET -> responseJson(each, gets.next());
            case StoreRequest.DELETE -> responseJson(each, deletions.next());
            default -> responseJson(each, transactions.next());
          });
    }
    return EMPTY_OBJECT
        .with("held", Json.of(response.isSucceeded()))
        .with("answers", new Json.Array(results));
  }

  private Json keyValueJson(List<KeyValue> found) {
    return new Json.Array(found.stream().map(this::keyValueJson).toList());
  }

  private Json keyValueJson(KeyValue found) {
    String name = text(found.getKey());
    KeyState keyState =
        new KeyState(
            text(found.getValue()),
            found.getCreateRevision(),
            found.getModRevision(),
            found.getVersion(),
            found.getLease());
    return RequestEvaluation.keyValueJson(
        name.startsWith(group + "/") ? name.substring(group.length() + 1) : name, keyState, true);
  }
}
