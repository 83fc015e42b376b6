package dev.faultline.workloads.requests;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ErrorTable;
import dev.faultline.workloads.etcd.EtcdOperation;
import dev.faultline.workloads.etcd.EtcdTransport;
import dev.faultline.workloads.requests.Store.Held;
import dev.faultline.workloads.requests.StoreRequest.Condition;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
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
import org.jspecify.annotations.Nullable;

/**
 * A request on a group of keys, executed through etcd's API.
 *
 * @param group the prefix of the group's keys
 */
record RequestOperation(String group, StoreRequest request) implements EtcdOperation {

  private static final Json.Obj NOTHING = new Json.Obj(Map.of());

  @Override
  public String f() {
    return request.word().equals(StoreRequest.IF) ? "txn" : request.word();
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
    return request.word().equals(StoreRequest.GET);
  }

  @Override
  public boolean isClusterWide() {
    return request.word().equals(StoreRequest.COMPACT);
  }

  @Override
  public boolean hasOrderedRevision() {
    return true;
  }

  /**
   * Executes the request. "Lease not found" is recorded as an {@code ok} result, so that the model
   * checks it like any other response.
   */
  @Override
  public CompletionStage<Outcome> perform(EtcdTransport etcd) {
    return etcd.call(this::ask)
        .<Outcome>thenApply(answer -> new Outcome.Ok(answer, meta(answer)))
        .exceptionally(error -> {
          CallFailure failure = CallFailure.of(error);
          return ErrorTable.etcd().classify(failure).code().equals("not-found")
              ? new Outcome.Ok(RequestEvaluation.refusal(), null)
              : ErrorTable.etcd().outcome(this, failure);
        });
  }

  /**
   * Repeats the response's revision as metadata, where it is compared with those of other groups.
   * The model alone checks a transaction with only comparisons, which etcd evaluates locally.
   */
  private Json.@Nullable Obj meta(Json answer) {
    return Members.member(answer, StoreModel.REVISION) instanceof Json.Int revision
            && !request.onlyCompares()
        ? NOTHING.with(StoreModel.REVISION, revision)
        : null;
  }

  private CompletableFuture<Json> ask(Client client) {
    KV keys = client.getKVClient();
    return switch (request.word()) {
      case StoreRequest.PUT ->
          keys.put(name(request, StoreRequest.PUT), bytes(request.text("value")), put(request))
              .thenApply(done -> at(done.getHeader().getRevision(), answer(done)));
      case StoreRequest.GET ->
          keys.get(name(request, StoreRequest.GET), get(request))
              .thenApply(found -> at(found.getHeader().getRevision(), answer(request, found)));
      case StoreRequest.DELETE ->
          keys.delete(name(request, StoreRequest.DELETE), delete(request))
              .thenApply(done -> at(done.getHeader().getRevision(), answer(request, done)));
      case StoreRequest.IF ->
          keys.txn()
              .If(conditions(request))
              .Then(operations(request, "then"))
              .Else(operations(request, "else"))
              .commit()
              .thenApply(done -> at(done.getHeader().getRevision(), answer(request, done)));
      case StoreRequest.GRANT ->
          client
              .getLeaseClient()
              .grant(request.number(StoreRequest.GRANT))
              .thenApply(granted ->
                  at(
                      granted.getHeader().getRevision(),
                      NOTHING.with("lease", Json.of(granted.getID()))));
      // The revision in etcd's keep-alive response may predate the renewal, so it is omitted.
      case StoreRequest.RENEW ->
          client
              .getLeaseClient()
              .keepAliveOnce(request.number(StoreRequest.RENEW))
              .thenApply(unused -> NOTHING);
      case StoreRequest.REVOKE ->
          client
              .getLeaseClient()
              .revoke(request.number(StoreRequest.REVOKE))
              .thenApply(done -> at(done.getHeader().getRevision(), NOTHING));
      case StoreRequest.COMPACT ->
          keys.compact(request.number(StoreRequest.COMPACT)).thenApply(unused -> NOTHING);
      default -> throw new IllegalArgumentException("unknown request: " + request.word());
    };
  }

  private static Json at(long revision, Json.Obj answer) {
    return answer.with(StoreModel.REVISION, Json.of(revision));
  }

  // ---- requests

  private ByteSequence name(StoreRequest of, String word) {
    return bytes(group + "/" + of.text(word));
  }

  private static PutOption put(StoreRequest of) {
    PutOption.Builder option = PutOption.builder().withLeaseId(of.number("lease"));
    return of.has("previous") ? option.withPrevKV().build() : option.build();
  }

  private GetOption get(StoreRequest of) {
    GetOption.Builder option =
        GetOption.builder()
            .withLimit(of.number("limit"))
            .withRevision(of.number("at"))
            .withKeysOnly(of.has("keys-only"))
            .withCountOnly(of.has("count-only"))
            .withMinModRevision(of.number("least-modified"));
    if (of.has("to")) {
      option.withRange(name(of, "to"));
    }
    if (of.has("by")) {
      option
          .withSortOrder(of.has("descend") ? SortOrder.DESCEND : SortOrder.ASCEND)
          .withSortField(
              switch (of.text("by")) {
                case "value" -> SortTarget.VALUE;
                case "version" -> SortTarget.VERSION;
                case "created" -> SortTarget.CREATE;
                case "modified" -> SortTarget.MOD;
                default -> SortTarget.KEY;
              });
    }
    return option.build();
  }

  private DeleteOption delete(StoreRequest of) {
    DeleteOption.Builder option = DeleteOption.builder().withPrevKV(of.has("previous"));
    return of.has("to") ? option.withRange(name(of, "to")).build() : option.build();
  }

  private Cmp[] conditions(StoreRequest of) {
    return of.conditions().stream().map(this::condition).toArray(Cmp[]::new);
  }

  private Cmp condition(Condition condition) {
    long number = condition.than() instanceof Json.Int(long value) ? value : 0;
    return new Cmp(
        bytes(group + "/" + condition.key()),
        switch (condition.sign()) {
          case "<" -> Cmp.Op.LESS;
          case ">" -> Cmp.Op.GREATER;
          case "!" -> Cmp.Op.NOT_EQUAL;
          default -> Cmp.Op.EQUAL;
        },
        switch (condition.of()) {
          case "version" -> CmpTarget.version(number);
          case "created" -> CmpTarget.createRevision(number);
          case "modified" -> CmpTarget.modRevision(number);
          default -> CmpTarget.value(bytes(((Json.Text) condition.than()).value()));
        });
  }

  private Op[] operations(StoreRequest of, String branch) {
    return of.requests(branch).stream().map(this::operation).toArray(Op[]::new);
  }

  private Op operation(StoreRequest of) {
    return switch (of.word()) {
      case StoreRequest.PUT -> Op.put(name(of, StoreRequest.PUT), bytes(of.text("value")), put(of));
      case StoreRequest.GET -> Op.get(name(of, StoreRequest.GET), get(of));
      case StoreRequest.DELETE -> Op.delete(name(of, StoreRequest.DELETE), delete(of));
      default -> Op.txn(conditions(of), operations(of, "then"), operations(of, "else"));
    };
  }

  // ---- responses

  private Json.Obj answer(PutResponse done) {
    return done.hasPrevKv() ? NOTHING.with("was", json(done.getPrevKv())) : NOTHING;
  }

  private Json.Obj answer(StoreRequest of, GetResponse found) {
    Json.Obj answer = NOTHING.with("count", Json.of(found.getCount()));
    return of.has("count-only")
        ? answer
        : answer.with("more", Json.of(found.isMore())).with("found", json(found.getKvs()));
  }

  private Json.Obj answer(StoreRequest of, DeleteResponse done) {
    Json.Obj answer = NOTHING.with("count", Json.of(done.getDeleted()));
    return of.has("previous") ? answer.with("found", json(done.getPrevKvs())) : answer;
  }

  /**
   * Restores the order of a transaction's responses. jetcd groups them by type, preserving the
   * order within each type.
   */
  private Json.Obj answer(StoreRequest of, TxnResponse done) {
    Iterator<PutResponse> puts = done.getPutResponses().iterator();
    Iterator<GetResponse> gets = done.getGetResponses().iterator();
    Iterator<DeleteResponse> deletions = done.getDeleteResponses().iterator();
    Iterator<TxnResponse> transactions = done.getTxnResponses().iterator();
    List<Json> answers = new ArrayList<>();
    for (StoreRequest each : of.requests(done.isSucceeded() ? "then" : "else")) {
      answers.add(
          switch (each.word()) {
            case StoreRequest.PUT -> answer(puts.next());
            case StoreRequest.GET -> answer(each, gets.next());
            case StoreRequest.DELETE -> answer(each, deletions.next());
            default -> answer(each, transactions.next());
          });
    }
    return NOTHING
        .with("held", Json.of(done.isSucceeded()))
        .with("answers", new Json.Array(answers));
  }

  private Json json(List<KeyValue> found) {
    return new Json.Array(found.stream().map(this::json).toList());
  }

  private Json json(KeyValue found) {
    String name = text(found.getKey());
    Held held =
        new Held(
            text(found.getValue()),
            found.getCreateRevision(),
            found.getModRevision(),
            found.getVersion(),
            found.getLease());
    return RequestEvaluation.json(
        name.startsWith(group + "/") ? name.substring(group.length() + 1) : name, held, true);
  }
}
