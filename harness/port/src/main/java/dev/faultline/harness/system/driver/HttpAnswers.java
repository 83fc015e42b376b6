package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.Texts;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.net.http.HttpHeaders;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Maps a service's HTTP responses to operation outcomes. After an error status that is not listed
 * here, the outcome of a write is unknown.
 *
 * @param missing the statuses that mean the key does not exist; {@link #ABSENT} stands for a
 *     successful response whose JSON lacks the value
 * @param refused the statuses that mean a compare-and-set found a different value
 * @param failed the statuses that mean the request had no effect and never will
 * @param value a JSON pointer to the value in a response; empty if the whole body is the value
 */
record HttpAnswers(Set<Integer> missing, Set<Integer> refused, Set<Integer> failed, String value) {

  private static final JsonMapper JSON = new JsonMapper();

  private static final int ABSENT = 0;
  private static final String ABSENT_WORD = "absent";

  private static final int NO_CONTENT = 204;

  /** Success statuses with an unknown outcome: 202 (Accepted) and 207 (Multi-Status). */
  private static final Set<Integer> OPEN = new LinkedHashSet<>(List.of(202, 207));

  /** Reads the system file's keys that describe responses. */
  static HttpAnswers read(YamlNode.Mapping keys) {
    return new HttpAnswers(
        statuses(keys, "missing", Set.of(404)),
        statuses(keys, "refused", new LinkedHashSet<>(List.of(409, 412))),
        statuses(keys, "failed", Set.of()),
        keys.text("value").map(YamlNode.Text::value).orElse(""));
  }

  private static Set<Integer> statuses(YamlNode.Mapping keys, String key, Set<Integer> standard) {
    if (keys.value(key).isEmpty()) {
      return standard;
    }
    Set<Integer> statuses = new LinkedHashSet<>();
    for (YamlNode.Text text : keys.list(key)) {
      if (key.equals("missing") && text.value().equals(ABSENT_WORD)) {
        statuses.add(ABSENT);
      } else if (text.value().matches("[1-5]\\d\\d")) {
        statuses.add(Integer.valueOf(text.value()));
      } else {
        throw text.wrong(
            "'" + text.value() + "' is not an HTTP status code; use a number such as 503");
      }
    }
    return statuses;
  }

  /** Returns a copy that finds the value at another JSON pointer. */
  HttpAnswers at(String pointer) {
    return new HttpAnswers(missing, refused, failed, pointer);
  }

  static boolean isRedirect(int status) {
    return status == 307 || status == 308;
  }

  /**
   * Returns the outcome of {@code operation} for a response. A non-numeric value is read as a
   * string.
   */
  Outcome outcome(Operation operation, HttpAnswer answer) {
    int status = answer.statusCode();
    if (status / 100 == 2 && !OPEN.contains(status)) {
      return operation.isReadOnly() ? valueRead(answer) : new Outcome.Ok(operation.value(), null);
    }
    if (missing.contains(status) && operation.isReadOnly()) {
      return new Outcome.Ok(Json.NULL, null);
    }
    boolean compared =
        operation instanceof Operation.CompareAndSet
            && (refused.contains(status) || missing.contains(status));
    String message = "HTTP " + status + " " + firstLine(answer.body());
    return compared
        ? new Outcome.Fail(new OperationError(OperationError.COMPARE_FAILED, message.strip(), true))
        : BlockingClients.ended(
            operation,
            new OperationError("http-" + status, message.strip(), failed.contains(status)));
  }

  private static String firstLine(String body) {
    return body.strip().lines().findFirst().orElse("");
  }

  /**
   * Extracts the value from a successful read. The read fails if the response lacks the value or
   * may be truncated.
   */
  private Outcome valueRead(HttpAnswer answer) {
    String text = answer.body().strip();
    if (answer.statusCode() == NO_CONTENT) {
      return new Outcome.Ok(Json.NULL, null);
    }
    if (text.isEmpty() && mayBeCut(answer.headers())) {
      return unreadable("(empty body without Content-Length, possibly truncated)");
    }
    if (text.startsWith("<") || (value.isEmpty() && text.startsWith("{"))) {
      return unreadable(text); // An HTML page or an object instead of the value.
    }
    if (!value.isEmpty()) {
      JsonNode found;
      try {
        found = JSON.readTree(text).at(value);
      } catch (JacksonException unused) {
        return mayBeCut(answer.headers()) ? unreadable(text) : new Outcome.Ok(Json.of(text), null);
      }
      if (found.isMissingNode() && !missing.contains(ABSENT)) {
        return unreadable(text);
      }
      text = found.isValueNode() ? found.asString() : found.isMissingNode() ? "" : "" + found;
    }
    return new Outcome.Ok(
        text.isEmpty() || text.equals("null") ? Json.NULL : Texts.number(text), null);
  }

  /**
   * Returns whether the body may be truncated. Without a declared length it ends when the
   * connection closes, which also happens if the server is killed.
   */
  private static boolean mayBeCut(HttpHeaders headers) {
    return headers.firstValue("Content-Length").isEmpty()
        && headers.firstValue("Transfer-Encoding").isEmpty();
  }

  /** Returns the failed outcome of a read whose {@code body} does not contain a value. */
  static Outcome unreadable(String body) {
    return new Outcome.Fail(
        new OperationError(
            "unreadable", "the response does not contain a value: " + firstLine(body), false));
  }
}
