package dev.faultline.workloads.requests;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.stream.Stream;

/**
 * A request in the JSON form used in histories. Its first member gives its type: {@code put},
 * {@code get}, {@code delete}, {@code grant}, {@code renew}, {@code revoke}, {@code compact}, or
 * {@code if} for a transaction, which has nested requests in {@code then} and {@code else}.
 */
record StoreRequest(Json.Obj json) {

  static final String PUT = "put";
  static final String GET = "get";
  static final String DELETE = "delete";
  static final String IF = "if";
  static final String GRANT = "grant";
  static final String REVOKE = "revoke";
  static final String RENEW = "renew";
  static final String COMPACT = "compact";

  // These types occur only in unchecked requests.
  static final String TIME_TO_LIVE = "time-to-live";
  static final String LEASES = "leases";

  /** The only key that is attached to a short, expiring lease. It is put once. */
  static final String SHORT_LEASE_KEY = "e";

  /** A range end that sorts after all of a group's keys. */
  static final String RANGE_END = "~";

  static StoreRequest of(Json json) {
    if (json instanceof Json.Obj request && !request.members().isEmpty()) {
      return new StoreRequest(request);
    }
    throw new IllegalArgumentException("invalid request: " + json);
  }

  String type() {
    return json.members().keySet().iterator().next();
  }

  boolean hasMember(String name) {
    return json.members().containsKey(name);
  }

  /** Returns the string member {@code name}, or the empty string if there is none. */
  String text(String name) {
    return json.members().get(name) instanceof Json.Text(String text) ? text : "";
  }

  /** Returns the integer member {@code name}, or 0 if there is none. */
  long number(String name) {
    return json.members().get(name) instanceof Json.Int(long number) ? number : 0;
  }

  List<Json> arrayMemberOrEmpty(String name) {
    return json.members().get(name) instanceof Json.Array(List<Json> values) ? values : List.of();
  }

  List<StoreRequest> branchRequests(String branchName) {
    return arrayMemberOrEmpty(branchName).stream().map(StoreRequest::of).toList();
  }

  /** Returns whether this is a transaction without requests in either branch. */
  boolean onlyCompares() {
    return type().equals(IF)
        && arrayMemberOrEmpty("then").isEmpty()
        && arrayMemberOrEmpty("else").isEmpty();
  }

  /** Returns whether either branch, or the request itself, puts or deletes. */
  boolean writes() {
    return flatten().anyMatch(each -> each.hasMember(PUT) || each.hasMember(DELETE));
  }

  boolean queriesLeases() {
    return hasMember(TIME_TO_LIVE) || hasMember(LEASES);
  }

  boolean hasEmptyKey() {
    return Json.of("").equals(json.members().get(type()))
        || conditions().stream().anyMatch(each -> each.key().isEmpty());
  }

  /** Returns the explicit revisions of this read or of all nested ones, in ascending order. */
  List<Long> readRevisions() {
    return flatten()
        .map(each -> each.number("at"))
        .filter(revision -> revision != 0)
        .sorted()
        .toList();
  }

  /** Returns this request and all that are nested in it. */
  Stream<StoreRequest> flatten() {
    return Stream.concat(
        Stream.of(this),
        Stream.of("then", "else")
            .flatMap(branch -> branchRequests(branch).stream())
            .flatMap(StoreRequest::flatten));
  }

  /**
   * A comparison that guards a transaction.
   *
   * @param of the compared attribute of the key: value, version, created, modified or lease
   * @param operator the operator, one of {@code = ! < >}
   * @param to the end of a range whose keys must all satisfy the comparison; empty for a single key
   */
  record Condition(String of, String key, String operator, Json operand, String to) {

    static Condition of(Json json) {
      if (json instanceof Json.Array(List<Json> parts)
          && (parts.size() == 4 || parts.size() == 5)
          && parts.get(0) instanceof Json.Text(String of)
          && parts.get(1) instanceof Json.Text(String key)
          && parts.get(2) instanceof Json.Text(String operator)) {
        return new Condition(
            of,
            key,
            operator,
            parts.get(3),
            parts.size() == 5 && parts.get(4) instanceof Json.Text(String to) ? to : "");
      }
      throw new IllegalArgumentException("invalid condition: " + json);
    }

    Json json() {
      List<Json> parts =
          List.of(Json.of(of), Json.of(key), Json.of(operator), operand, Json.of(to));
      return new Json.Array(to.isEmpty() ? parts.subList(0, 4) : parts);
    }
  }

  List<Condition> conditions() {
    return arrayMemberOrEmpty(IF).stream().map(Condition::of).toList();
  }
}
