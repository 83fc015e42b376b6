package dev.faultline.checkers.history;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.history.OperationRecords.Outcome;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the requests and responses of etcd's robustness tests to transactions of the {@code
 * etcd-kv} model.
 *
 * <p>A range read becomes an empty transaction that keeps only its revision. Requests that change
 * no keys (lease grants, defragmentation and compaction) and reads at an old revision are dropped.
 * A put with a lease is treated as a plain put, because leases never expire in these tests.
 * Unsupported requests, such as revoking a lease, keep their names so that the model can report
 * them.
 */
public final class EtcdRecord {

  private static final String TXN = "txn";

  private EtcdRecord() {}

  static boolean isRequest(Json input) {
    return input instanceof Json.Obj(Map<String, Json> members)
        && members.get("Type") instanceof Json.Text
        && members.containsKey("Range")
        && members.containsKey("Txn");
  }

  static Optional<Outcome> outcome(Json.Obj request, Json response) {
    String type = text(request, "Type");
    return switch (type) {
      case "range" -> range(member(request, "Range"), response);
      case TXN -> Optional.of(transaction(member(request, "Txn"), response));
      case "leaseGrant", "defragment", "compact" -> Optional.empty();
      default ->
          Optional.of(operation(List.of(part(type, Json.NULL, Json.NULL)), List.of(), response));
    };
  }

  private static Optional<Outcome> range(Json range, Json response) {
    if (number(range, "Revision") != 0) {
      return Optional.empty();
    }
    if (!text(range, "End").isEmpty()) {
      return Optional.of(operation(List.of(), List.of(), response));
    }
    Json key = member(range, "Start");
    return Optional.of(
        operation(
            List.of(part("get", key, Json.NULL)),
            List.of(part("get", key, seen(member(response, "Range")))),
            response));
  }

  private static Outcome transaction(Json txn, Json response) {
    List<Json> asked = new ArrayList<>();
    for (Json condition : elements(txn, "Conditions")) {
      long version = number(condition, "ExpectedVersion");
      Json key = member(condition, "Key");
      asked.add(
          version > 0
              ? part("if-version", key, Json.of(version))
              : part("if-mod", key, Json.of(number(condition, "ExpectedRevision"))));
    }
    List<Json> answers = new ArrayList<>(asked);
    Json answer = member(response, "Txn");
    List<Json> results = elements(answer, "Results");
    List<Json> operations = elements(txn, "OperationsOnSuccess");
    for (int i = 0; i < operations.size(); i++) {
      asked.add(operation(operations.get(i), Json.NULL));
      answers.add(
          operation(operations.get(i), i < results.size() ? seen(results.get(i)) : Json.NULL));
    }
    for (Json otherwise : elements(txn, "OperationsOnFailure")) {
      if (!text(otherwise, "Type").equals("range-operation")) {
        asked.add(part("else", Json.NULL, Json.NULL));
        answers.add(part("else", Json.NULL, Json.NULL));
      }
    }
    boolean refused = Json.of(true).equals(member(answer, "Failure"));
    Outcome outcome = operation(asked, answers, response);
    if (!refused || outcome.completion().type() != EventType.OK) {
      return outcome;
    }
    var why = new OperationError(OperationError.COMPARE_FAILED, "a condition did not hold", true);
    return new Outcome(outcome.invocation(), outcome.invocation().fail(why));
  }

  /** Converts one operation of a transaction. If it is a read, {@code found} is its result. */
  private static Json operation(Json operation, Json found) {
    return switch (text(operation, "Type")) {
      case "range-operation" -> {
        Json range = member(operation, "Range");
        yield text(range, "End").isEmpty()
            ? part("get", member(range, "Start"), found)
            : part("range", Json.NULL, Json.NULL);
      }
      case "put-operation" -> {
        Json put = member(operation, "Put");
        yield part("put", member(put, "Key"), value(member(put, "Value")));
      }
      case "delete-operation" ->
          part("delete", member(member(operation, "Delete"), "Key"), Json.NULL);
      default -> part(text(operation, "Type"), Json.NULL, Json.NULL);
    };
  }

  private static Outcome operation(List<Json> asked, List<Json> answers, Json response) {
    String error = text(response, "Error") + text(response, "ClientError");
    boolean known =
        error.isEmpty()
            && response instanceof Json.Obj
            && !Json.of(true).equals(member(response, "PartialResponse"))
            && !Json.of(true).equals(member(response, "Persisted"));
    long revision = number(response, "Revision");
    Event invocation = Event.invoke(0, TXN, null, new Json.Array(asked));
    Event completion =
        known
            ? invocation.ok(new Json.Array(answers))
            : invocation.info(new OperationError("error", error, false));
    return new Outcome(
        invocation,
        known && revision > 0
            ? completion.with(new Json.Obj(Map.of("revision", Json.of(revision))))
            : completion);
  }

  /**
   * Returns the result of a single-key read: the value, with its version and revision if they were
   * recorded.
   */
  private static Json seen(Json range) {
    List<Json> found = elements(range, "KVs");
    if (found.isEmpty()) {
      return Json.NULL;
    }
    Json entry = found.getFirst();
    Json value = value(member(entry, "Value"));
    return member(entry, "Version") instanceof Json.Int version
            && member(entry, "ModRevision") instanceof Json.Int revision
        ? Json.array(value, version, revision)
        : value;
  }

  /**
   * Converts a recorded value. Long values are recorded only as a hash, and become {@code #HASH}.
   */
  public static Json value(Json value) {
    long hash = number(value, "Hash");
    return hash == 0 ? Json.of(text(value, "Value")) : Json.of("#" + hash);
  }

  private static Json part(String word, Json key, Json value) {
    return Json.array(Json.of(word), key, value);
  }
}
