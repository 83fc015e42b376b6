package dev.faultline.checkers.history;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts the requests and responses of etcd's robustness tests to transactions of the {@code
 * etcd-kv} model.
 *
 * <p>A transaction with a response keeps only the branch that was executed. Defragmentation has
 * neither an effect nor a linearizable result, and is omitted. Unknown requests, and unknown
 * members that do not have Go's zero value, are reported as unchecked.
 */
public final class EtcdRecord {
  /** The names of the steps that only the {@code etcd-kv} model has, apart from its conditions. */
  public static final List<String> STEPS =
      List.of("range", "else", "attach", "grant", "revoke", "compact");

  private static final Set<String> KNOWN_MEMBERS =
      Set.of(
          ("Type Range Txn LeaseGrant LeaseRevoke Defragment Compact Start End Limit KeysOnly"
                  + " Revision Conditions ExpectedRevision ExpectedVersion OperationsOnSuccess"
                  + " OperationsOnFailure Put Delete Key Value Hash LeaseID Failure Results KVs Count"
                  + " Deleted ModRevision Version Error ClientError MemberID member-id")
              .split(" "));

  /** A request has one of these members. The others are null or omitted. */
  private static final List<String> REQUEST_MEMBERS =
      List.of("Range", "Txn", "LeaseGrant", "LeaseRevoke", "Defragment", "Compact");

  private static final Json TRUE = Json.of(true);

  private final Ambiguities ambiguities;
  private final Predicate<String> isIgnored;

  // The steps of the current operation, without and with their results.
  private final List<Json> requests = new ArrayList<>();
  private final List<Json> results = new ArrayList<>();

  /**
   * Creates a converter. {@code isIgnored} accepts the names of members that the user declared
   * irrelevant.
   */
  private EtcdRecord(Ambiguities ambiguities, Predicate<String> isIgnored) {
    this.ambiguities = ambiguities;
    this.isIgnored = isIgnored;
  }

  /** Reads the operations of a report, which are Porcupine's records with etcd's types. */
  static History read(Rows rows, Mapping mapping, Optional<EventOrder> order) throws IOException {
    EtcdRecord etcd = new EtcdRecord(rows.ambiguities, mapping.fields()::contains);
    OperationTimeline timeline = new OperationTimeline();
    for (Map<String, Json> row = rows.next(); row != null; row = rows.next()) {
      Json record = new Json.Obj(row);
      long call = number(record, "Call");
      long end = number(record, "Return");
      if (!isRecord(row) || (end > 0 && end < call)) {
        throw rows.malformed(
            new IllegalHistoryException(
                "Input",
                "this is not an operation of etcd's robustness tests",
                "expected a request as Input, and a Call that is not after its Return"));
      }
      EventPair pair = etcd.toEvents(member(record, "Input"), member(record, "Output"));
      if (pair != null) {
        timeline.add(
            member(record, "ClientId"),
            call,
            end <= 0 ? OperationTimeline.NEVER : end,
            pair.invocation().value(),
            pair.completion());
      }
    }
    return timeline.build(order, rows.isTruncated(), rows.ambiguities);
  }

  static boolean isRecord(Map<String, Json> row) {
    return row.get("Call") instanceof Json.Int
        && row.get("Input") instanceof Json.Obj(Map<String, Json> members)
        && members.get("Type") instanceof Json.Text
        && REQUEST_MEMBERS.stream().anyMatch(members::containsKey);
  }

  /** Converts one operation, or returns null if the model has no use for it. */
  private @Nullable EventPair toEvents(Json request, Json response) {
    reportUnknownMembers(request);
    reportUnknownMembers(response);
    requests.clear();
    results.clear();
    String type = text(request, "Type");
    String error = text(response, "Error") + text(response, "ClientError");
    boolean succeeded =
        error.isEmpty()
            && response instanceof Json.Obj
            && !TRUE.equals(member(response, "PartialResponse"))
            && !TRUE.equals(member(response, "Persisted"));
    Json rejection =
        type.equals("range") || type.equals("compact")
            ? rejection(text(response, "ClientError"))
            : Json.NULL;
    switch (type) {
      case "range" ->
          addRangeStep(
              memberOrReportMissing(request, "Range"),
              succeeded ? memberOrReportMissing(response, "Range") : rejection);
      case "txn" ->
          addTransactionSteps(
              memberOrReportMissing(request, "Txn"),
              succeeded ? memberOrReportMissing(response, "Txn") : Json.NULL);
      case "leaseGrant" ->
          addStep(
              "grant", member(memberOrReportMissing(request, "LeaseGrant"), "LeaseID"), Json.NULL);
      case "leaseRevoke" ->
          addStep(
              "revoke",
              member(memberOrReportMissing(request, "LeaseRevoke"), "LeaseID"),
              Json.NULL);
      case "compact" ->
          addStep(
              "compact",
              Json.of(number(memberOrReportMissing(request, "Compact"), "Revision")),
              Json.NULL,
              rejection);
      case "defragment" -> {
        return null;
      }
      default -> {
        ambiguities.addUnchecked("an etcd request of type " + type);
        return null;
      }
    }
    Event invocation = Event.invoke(0, "txn", null, new Json.Array(requests));
    if (!succeeded && rejection instanceof Json.Null) {
      return new EventPair(invocation, invocation.info(new OperationError("error", error, false)));
    }
    Event completion = invocation.ok(new Json.Array(results));
    // etcd does not promise that the revision in the response to a compaction is current.
    long revision = type.equals("compact") ? 0 : number(response, "Revision");
    return new EventPair(
        invocation,
        revision > 0
            ? completion.with(new Json.Obj(Map.of("revision", Json.of(revision))))
            : completion);
  }

  /**
   * Returns the model's result for an error that says why a revision is unavailable, or else JSON
   * null.
   */
  private static Json rejection(String error) {
    if (error.contains("has been compacted")) {
      return Json.of("compacted");
    }
    return error.contains("future rev") ? Json.of("future") : Json.NULL;
  }

  private void addTransactionSteps(Json txn, Json response) {
    for (Json condition : elements(txn, "Conditions")) {
      long version = number(condition, "ExpectedVersion");
      addStep(
          version > 0 ? "if-version" : "if-mod",
          member(condition, "Key"),
          Json.of(version > 0 ? version : number(condition, "ExpectedRevision")));
    }
    boolean failed = TRUE.equals(member(response, "Failure"));
    if (!failed) {
      addBranchSteps(elements(txn, "OperationsOnSuccess"), response);
    }
    List<Json> failureOperations = elements(txn, "OperationsOnFailure");
    if (failed
        || (response instanceof Json.Null
            && failureOperations.stream()
                .anyMatch(each -> !text(each, "Type").equals("range-operation")))) {
      addStep("else", Json.NULL, Json.NULL, TRUE);
      addBranchSteps(failureOperations, response);
    }
  }

  private void addBranchSteps(List<Json> operations, Json response) {
    List<Json> operationResults = elements(response, "Results");
    if (response instanceof Json.Obj && operationResults.size() != operations.size()) {
      ambiguities.addUnchecked(
          "an etcd transaction that does not have one result for each operation");
    }
    for (int i = 0; i < operations.size(); i++) {
      Json operation = operations.get(i);
      Json result = i < operationResults.size() ? operationResults.get(i) : Json.NULL;
      switch (text(operation, "Type")) {
        case "range-operation" -> addRangeStep(memberOrReportMissing(operation, "Range"), result);
        case "put-operation" -> {
          Json put = memberOrReportMissing(operation, "Put");
          addStep("put", member(put, "Key"), value(member(put, "Value")));
          if (number(put, "LeaseID") != 0) {
            addStep("attach", member(put, "Key"), member(put, "LeaseID"));
          }
        }
        case "delete-operation" ->
            addStep(
                "delete",
                member(memberOrReportMissing(operation, "Delete"), "Key"),
                Json.NULL,
                deletedCount(result));
        default -> ambiguities.addUnchecked("an etcd operation of type " + text(operation, "Type"));
      }
    }
  }

  /**
   * Returns the number of deleted keys, which a result may omit if it is 0, or JSON null without a
   * result.
   */
  private static Json deletedCount(Json result) {
    return result instanceof Json.Obj(Map<String, Json> members)
        ? members.getOrDefault("Deleted", Json.of(0))
        : Json.NULL;
  }

  /** Adds a read, as a {@code get} if that expresses all of the request and the response. */
  private void addRangeStep(Json range, Json response) {
    Json start = Json.of(text(range, "Start"));
    Json.Obj query = new Json.Obj(Map.of("start", start));
    for (String name : List.of("End", "Limit", "Revision")) {
      if (!Members.isZero(member(range, name))) {
        query = query.with(name.toLowerCase(Locale.ROOT), member(range, name));
      }
    }
    boolean keysOnly = TRUE.equals(member(range, "KeysOnly"));
    List<Json> rows =
        elements(response, "KVs").stream()
            .map(entry -> row(member(entry, "Key"), entry, keysOnly))
            .toList();
    Json count = member(response, "Count");
    if (query.members().size() == 1
        && !(response instanceof Json.Text)
        && (count instanceof Json.Null || count.equals(Json.of(rows.size())))) {
      if (rows.isEmpty()) {
        addStep("get", start, Json.NULL);
        return;
      }
      List<Json> row = elements(rows.getFirst());
      if (rows.size() == 1 && row.getFirst().equals(start) && !row.contains(Json.NULL)) {
        addStep("get", start, Json.NULL, new Json.Array(row.subList(1, row.size())));
        return;
      }
    }
    addStep(
        "range",
        query,
        Json.NULL,
        response instanceof Json.Text
            ? response
            : new Json.Obj(Map.of("kvs", new Json.Array(rows))).with("count", count));
  }

  /**
   * Converts a key's recorded state to {@code [key, value, version, modRevision]}, with null for
   * what was not recorded.
   */
  public static Json row(Json key, Json entry, boolean keysOnly) {
    return Json.array(
        key,
        keysOnly ? Json.NULL : value(member(entry, "Value")),
        member(entry, "Version"),
        member(entry, "ModRevision"));
  }

  /**
   * Converts a recorded value. Long values are recorded only as a hash, and become {@code #HASH}.
   */
  public static Json value(Json value) {
    long hash = number(value, "Hash");
    return hash == 0 ? Json.of(text(value, "Value")) : Json.of("#" + hash);
  }

  private void addStep(String step, Json key, Json argument) {
    addStep(step, key, argument, argument);
  }

  private void addStep(String step, Json key, Json argument, Json result) {
    requests.add(Json.array(Json.of(step), key, argument));
    results.add(Json.array(Json.of(step), key, result));
  }

  private Json memberOrReportMissing(Json object, String name) {
    Json value = member(object, name);
    if (!(value instanceof Json.Obj)) {
      ambiguities.addUnchecked("an etcd operation that lacks its member \"" + name + "\"");
    }
    return value;
  }

  private void reportUnknownMembers(Json value) {
    elements(value).forEach(this::reportUnknownMembers);
    if (value instanceof Json.Obj(Map<String, Json> members)) {
      members.forEach((name, content) -> {
        if (KNOWN_MEMBERS.contains(name)) {
          reportUnknownMembers(content);
        } else if (!Members.isZero(content) && !isIgnored.test(name)) {
          ambiguities.addUnchecked(
              "the member \"%s\" of an etcd operation; list .%s under ignore in a mapping"
                  .formatted(name, name));
        }
      });
    }
  }
}
