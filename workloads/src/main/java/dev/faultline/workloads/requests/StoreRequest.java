package dev.faultline.workloads.requests;

import dev.faultline.checkers.json.Json;
import java.util.List;

/**
 * A request as a history has it. Its first member says what it is: {@code put}, {@code get}, {@code
 * delete}, {@code grant}, {@code renew}, {@code revoke}, {@code compact}, or {@code if} for a
 * transaction, which has requests in {@code then} and {@code else}.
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

  /** The only key of a lease whose time ends by itself. It is put once. */
  static final String MORTAL = "e";

  /** The end of a range that has all keys from its first one on. */
  static final String END = "~";

  static StoreRequest of(Json json) {
    if (json instanceof Json.Obj request && !request.members().isEmpty()) {
      return new StoreRequest(request);
    }
    throw new IllegalArgumentException("invalid request: " + json);
  }

  String word() {
    return json.members().keySet().iterator().next();
  }

  boolean has(String name) {
    return json.members().containsKey(name);
  }

  /** Returns the text called {@code name}; an empty one if there is none. */
  String text(String name) {
    return json.members().get(name) instanceof Json.Text(String text) ? text : "";
  }

  /** Returns the number called {@code name}; 0 if there is none. */
  long number(String name) {
    return json.members().get(name) instanceof Json.Int(long number) ? number : 0;
  }

  List<Json> list(String name) {
    return json.members().get(name) instanceof Json.Array(List<Json> values) ? values : List.of();
  }

  List<StoreRequest> requests(String name) {
    return list(name).stream().map(StoreRequest::of).toList();
  }

  /**
   * A condition of a transaction.
   *
   * @param of what of the key is compared: value, version, created or modified
   * @param sign one of {@code = ! < >}
   */
  record Condition(String of, String key, String sign, Json than) {

    static Condition of(Json json) {
      if (json instanceof Json.Array(List<Json> words)
          && words.size() == 4
          && words.get(0) instanceof Json.Text(String of)
          && words.get(1) instanceof Json.Text(String key)
          && words.get(2) instanceof Json.Text(String sign)) {
        return new Condition(of, key, sign, words.get(3));
      }
      throw new IllegalArgumentException("invalid condition: " + json);
    }

    Json json() {
      return Json.array(Json.of(of), Json.of(key), Json.of(sign), than);
    }
  }

  List<Condition> conditions() {
    return list(IF).stream().map(Condition::of).toList();
  }
}
