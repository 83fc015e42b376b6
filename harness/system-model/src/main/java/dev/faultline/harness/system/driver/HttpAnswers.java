package dev.faultline.harness.system.driver;

import com.google.common.base.Ascii;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.Texts;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.rules.NamedOperation;
import java.net.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Maps a service's HTTP responses to operation outcomes. After an error status that is not listed
 * here, the outcome of a write is unknown.
 *
 * @param missing the responses that mean the key does not exist
 * @param absentIsMissing whether a successful response whose JSON lacks the value means the same
 * @param refused the responses that mean a compare-and-set found a different value
 * @param failed the responses that mean the request had no effect and never will
 * @param value a JSON pointer to the value in a response; empty if the whole body is the value
 * @param version the location of a key's version in the response to a read: a JSON pointer or the
 *     name of a header; empty if compare-and-set compares values
 */
record HttpAnswers(
    HttpStatuses missing,
    boolean absentIsMissing,
    HttpStatuses refused,
    HttpStatuses failed,
    String value,
    String version) {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String ABSENT = "absent";
  private static final int NO_CONTENT = 204;

  /** The step of a JSON pointer that stands for every element of an array. */
  private static final Pattern EVERY_ELEMENT = Pattern.compile("/\\*(?=/|$)");

  /** Reads the system file's keys that describe responses. */
  static HttpAnswers read(YamlNode.Mapping keys) {
    return new HttpAnswers(
        statuses(keys, "missing", 404),
        keys.list("missing").stream().anyMatch(text -> text.value().equals(ABSENT)),
        statuses(keys, "refused", 409, 412),
        statuses(keys, "failed"),
        keys.text("value").map(YamlNode.Text::value).orElse(""),
        keys.text("version").map(YamlNode.Text::value).orElse(""));
  }

  private static HttpStatuses statuses(YamlNode.Mapping keys, String key, int... standard) {
    return keys.value(key).isEmpty()
        ? HttpStatuses.of(standard)
        : HttpStatuses.parse(
            keys.list(key).stream()
                .filter(text -> !(key.equals("missing") && text.value().equals(ABSENT)))
                .toList());
  }

  /** Returns a copy that finds the value at another JSON pointer. */
  HttpAnswers at(String pointer) {
    return new HttpAnswers(missing, absentIsMissing, refused, failed, pointer, version);
  }

  static boolean isRedirect(int status) {
    return status == 307 || status == 308;
  }

  /**
   * Returns the outcome of {@code operation} for a response. A non-numeric value is read as a
   * string.
   */
  Outcome outcome(Operation operation, HttpAnswer answer) {
    boolean wantsList =
        operation instanceof NamedOperation.Question question && question.wantsList();
    if (missing.contains(answer) && operation.isReadOnly() && !wantsList) {
      return new Outcome.Ok(Json.NULL, null);
    }
    String message = ("HTTP " + answer.statusCode() + " " + firstLine(answer.body())).strip();
    if (operation instanceof Operation.CompareAndSet
        && (refused.contains(answer) || missing.contains(answer))) {
      // A key with another version may have been set to the expected value again.
      String code = version.isEmpty() ? OperationError.COMPARE_FAILED : "version-changed";
      return new Outcome.Fail(new OperationError(code, message, true));
    }
    if (!answer.isSuccess() || failed.contains(answer)) {
      return BlockingClients.ended(
          operation,
          new OperationError("http-" + answer.statusCode(), message, failed.contains(answer)));
    }
    if (!operation.isReadOnly()) {
      return new Outcome.Ok(operation.value(), null);
    }
    return wantsList ? listRead(answer) : valueRead(answer);
  }

  /** Returns the version in the response to a read, if it has one. */
  Optional<String> versionIn(HttpAnswer answer) {
    if (!version.startsWith("/")) {
      return answer.headers().firstValue(version);
    }
    try {
      return Optional.of(JSON.readTree(answer.body()).at(version))
          .filter(found -> found.isValueNode() && !found.isNull())
          .map(JsonNode::asString);
    } catch (JacksonException unused) {
      return Optional.empty();
    }
  }

  /** Extracts a JSON array of numbers or strings. The read fails if the response has none. */
  private Outcome listRead(HttpAnswer answer) {
    List<Json> values = new ArrayList<>();
    String[] steps = EVERY_ELEMENT.split(value, 2);
    try {
      JsonNode list = JSON.readTree(answer.body()).at(steps[0]);
      boolean isEmpty =
          answer.statusCode() == NO_CONTENT
              || list.isNull()
              || (list.isMissingNode() && absentIsMissing && !answer.body().isBlank());
      if (!list.isArray() && !isEmpty) {
        return noList(answer);
      }
      for (JsonNode element : list) {
        JsonNode found = steps.length > 1 ? element.at(steps[1]) : element;
        if (!found.isValueNode() || found.isMissingNode()) {
          return noList(answer);
        }
        values.add(found.isNull() ? Json.NULL : Texts.number(found.asString()));
      }
    } catch (JacksonException unused) {
      return noList(answer);
    }
    return new Outcome.Ok(new Json.Array(values), null);
  }

  private Outcome noList(HttpAnswer answer) {
    return new Outcome.Fail(
        new OperationError(
            "unreadable",
            "the response has no JSON array of numbers or strings%s: %s"
                .formatted(
                    value.isEmpty() ? "" : " at " + value,
                    Ascii.truncate(firstLine(answer.body()), 200, "...")),
            false));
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
      if (found.isMissingNode() && !absentIsMissing) {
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
