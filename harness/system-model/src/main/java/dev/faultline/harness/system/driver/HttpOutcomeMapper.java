package dev.faultline.harness.system.driver;

import com.google.common.base.Ascii;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.objects.ListOperation;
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
 * @param compareFailed the responses that mean a compare-and-set found a different value
 * @param failed the responses that mean the request had no effect and never will
 * @param acknowledged the responses that acknowledge a change, besides the usual successes
 * @param valuePointer a JSON pointer to the value in a response; empty if the whole body is the
 *     value
 * @param versionLocation the location of a key's version in the response to a read: a JSON pointer
 *     or the name of a header; empty if compare-and-set compares values
 */
record HttpOutcomeMapper(
    HttpStatuses missing,
    boolean absentIsMissing,
    HttpStatuses compareFailed,
    HttpStatuses failed,
    HttpStatuses acknowledged,
    String valuePointer,
    String versionLocation) {

  private static final JsonMapper JSON = new JsonMapper();

  /** The entry under {@code missing} that enables {@code absentIsMissing}. */
  private static final String ABSENT_KEYWORD = "absent";

  private static final int NO_CONTENT = 204;

  /** The step of a JSON pointer that stands for every element of an array. */
  private static final Pattern EVERY_ELEMENT = Pattern.compile("/\\*(?=/|$)");

  /** Finds the start of JSON, unless it is a tag such as [ERROR], or a control character. */
  private static final Pattern JSON_OR_BINARY =
      Pattern.compile("^\\s*(\\{|\\[(?!\\p{Alpha}{3}))|[\\x00-\\x08\\x0e-\\x1a]");

  /** Reads the system file's keys that describe responses. */
  static HttpOutcomeMapper read(YamlNode.Mapping httpSection) {
    return new HttpOutcomeMapper(
        parseStatuses(httpSection, "missing", 404),
        httpSection.list("missing").stream().anyMatch(text -> text.value().equals(ABSENT_KEYWORD)),
        parseStatuses(httpSection, "refused", 409, 412),
        parseStatuses(httpSection, "failed"),
        parseAcknowledged(httpSection),
        httpSection.text("value").map(YamlNode.Text::value).orElse(""),
        httpSection.text("version").map(YamlNode.Text::value).orElse(""));
  }

  private static HttpStatuses parseAcknowledged(YamlNode.Mapping httpSection) {
    for (YamlNode.Text status : httpSection.list("acknowledged")) {
      if (!status.value().matches("(2\\d\\d|30[23])\\b.*")) {
        throw status.error("only a 2xx status, 302 or 303 can be an acknowledgment");
      }
    }
    return parseStatuses(httpSection, "acknowledged");
  }

  private static HttpStatuses parseStatuses(
      YamlNode.Mapping httpSection, String key, int... defaults) {
    return httpSection.value(key).isEmpty()
        ? HttpStatuses.of(defaults)
        : HttpStatuses.parse(
            httpSection.list(key).stream()
                .filter(text -> !(key.equals("missing") && text.value().equals(ABSENT_KEYWORD)))
                .toList());
  }

  /** Returns a copy that finds the value at another JSON pointer. */
  HttpOutcomeMapper withValuePointer(String pointer) {
    return new HttpOutcomeMapper(
        missing, absentIsMissing, compareFailed, failed, acknowledged, pointer, versionLocation);
  }

  /** Returns a copy for which a read fails if its JSON lacks the value. */
  HttpOutcomeMapper requiringValue() {
    return new HttpOutcomeMapper(
        missing, false, compareFailed, failed, acknowledged, valuePointer, versionLocation);
  }

  static boolean isMethodPreservingRedirect(int status) {
    return status == 307 || status == 308;
  }

  /**
   * Returns the outcome of {@code operation} for a response. A non-numeric value is read as a
   * string.
   */
  Outcome outcome(Operation operation, HttpReply response) {
    boolean wantsList =
        operation instanceof NamedOperation.RuleQuery question && question.expectsList();
    if (missing.contains(response) && operation.isReadOnly() && !wantsList) {
      return new Outcome.Ok(Json.NULL, null);
    }

    if (operation instanceof Operation.CompareAndSet
        && (compareFailed.containsForChange(response) || missing.contains(response))) {
      // A key with another version may have been set to the expected value again.
      String code = versionLocation.isEmpty() ? OperationError.COMPARE_FAILED : "version-changed";
      return new Outcome.Fail(new OperationError(code, errorOf(response).message(), true));
    }
    if (!acknowledges(response, !operation.isReadOnly())
        || (operation.isReadOnly() && !response.isSuccess())) {
      return BlockingClients.errorOutcome(operation, errorOf(response));
    }
    if (!operation.isReadOnly()) {
      return new Outcome.Ok(operation.value(), null);
    }
    if (operation instanceof ListOperation) {
      return readStoredList(response);
    }
    return wantsList ? readList(response) : readValue(response);
  }

  /** Extracts a JSON array, or else numbers that are separated by commas or white space. */
  private Outcome readStoredList(HttpReply response) {
    Outcome array = readList(response);
    if (array instanceof Outcome.Ok || EVERY_ELEMENT.matcher(valuePointer).find()) {
      return array;
    }
    if (valuePointer.isEmpty() && mayBeTruncated(response.headers())) {
      return unreadable("(text without Content-Length, possibly truncated)");
    }
    Outcome value = readValue(response);
    if (!(value instanceof Outcome.Ok ok) || ok.value() instanceof Json.Null) {
      return value;
    }
    return new Outcome.Ok(
        ok.value() instanceof Json.Text(String text)
            ? ListOperation.ReadAll.parse(text)
            : Json.array(ok.value()),
        null);
  }

  /**
   * Returns whether {@code response} is a success: for a change, that it was made or will be made.
   */
  boolean acknowledges(HttpReply response, boolean isChange) {
    return (response.isSuccess() || acknowledged.contains(response))
        && !(isChange ? failed.containsForChange(response) : failed.contains(response));
  }

  /** Describes a response that is not a success. */
  OperationError errorOf(HttpReply response) {
    return new OperationError(
        "http-" + response.statusCode(),
        ("HTTP " + response.statusCode() + " " + firstLine(response.body())).strip(),
        failed.containsForChange(response));
  }

  /** Returns the version in the response to a read, if it has one. */
  Optional<String> versionIn(HttpReply response) {
    if (!versionLocation.startsWith("/")) {
      return response.headers().firstValue(versionLocation);
    }
    try {
      return Optional.of(JSON.readTree(response.body()).at(versionLocation))
          .filter(found -> found.isValueNode() && !found.isNull())
          .map(JsonNode::asString);
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /** Extracts a JSON array of numbers or strings. The read fails if the response has none. */
  private Outcome readList(HttpReply response) {
    List<Json> values = new ArrayList<>();
    String[] steps = EVERY_ELEMENT.split(valuePointer, 2);
    try {
      JsonNode list = JSON.readTree(response.body()).at(steps[0]);
      boolean isEmpty =
          response.statusCode() == NO_CONTENT
              || list.isNull()
              || (list.isMissingNode() && absentIsMissing && !response.body().isBlank());
      if (!list.isArray() && !isEmpty) {
        return missingListFailure(response);
      }
      for (JsonNode element : list) {
        JsonNode found = steps.length > 1 ? element.at(steps[1]) : element;
        if (!found.isValueNode() || found.isMissingNode()) {
          return missingListFailure(response);
        }
        values.add(found.isNull() ? Json.NULL : StringStoreExecutor.parseNumber(found.asString()));
      }
    } catch (JacksonException _) {
      return missingListFailure(response);
    }
    return new Outcome.Ok(new Json.Array(values), null);
  }

  private Outcome missingListFailure(HttpReply response) {
    return new Outcome.Fail(
        new OperationError(
            isGarbled(response) ? OperationError.GARBLED : "unreadable",
            "the response has no JSON array of numbers or strings%s: %s"
                .formatted(
                    valuePointer.isEmpty() ? "" : " at " + valuePointer,
                    Ascii.truncate(firstLine(response.body()), 200, "...")),
            false));
  }

  private static String firstLine(String body) {
    return body.strip().lines().findFirst().orElse("");
  }

  /**
   * Extracts the value from a successful read. The read fails if the response lacks the value or
   * may be truncated.
   */
  private Outcome readValue(HttpReply response) {
    String text = response.body().strip();
    if (response.statusCode() == NO_CONTENT) {
      return new Outcome.Ok(Json.NULL, null);
    }
    if (text.isEmpty() && mayBeTruncated(response.headers())) {
      return unreadable("(empty body without Content-Length, possibly truncated)");
    }
    if (text.startsWith("<") || (valuePointer.isEmpty() && text.startsWith("{"))) {
      // An HTML page or an object instead of the value.
      return lacksValue(isGarbled(response) ? OperationError.GARBLED : "unreadable", text);
    }
    if (!valuePointer.isEmpty()) {
      JsonNode found;
      try {
        found = JSON.readTree(text).at(valuePointer);
      } catch (JacksonException _) {
        return mayBeTruncated(response.headers())
            ? unreadable(text)
            : new Outcome.Ok(Json.of(text), null);
      }
      if (found.isMissingNode() && !absentIsMissing) {
        return unreadable(text);
      }
      text = found.isValueNode() ? found.asString() : found.isMissingNode() ? "" : "" + found;
    }
    return new Outcome.Ok(
        text.isEmpty() || text.equals("null") ? Json.NULL : StringStoreExecutor.parseNumber(text),
        null);
  }

  /**
   * Returns whether the body may be truncated. Without a declared length it ends when the
   * connection closes, which also happens if the server is killed.
   */
  private static boolean mayBeTruncated(HttpHeaders headers) {
    return headers.firstValue("Content-Length").isEmpty()
        && headers.firstValue("Transfer-Encoding").isEmpty();
  }

  /**
   * Returns whether the body is complete, but is malformed JSON or binary garbage. Other unexpected
   * bodies, such as an error object or a maintenance page, may be a server's way to refuse.
   */
  static boolean isGarbled(HttpReply response) {
    if (mayBeTruncated(response.headers()) || !JSON_OR_BINARY.matcher(response.body()).find()) {
      return false;
    }
    try {
      JSON.readTree(response.body());
      return false;
    } catch (JacksonException _) {
      return true;
    }
  }

  /** Returns the failed outcome of a read whose {@code body} does not contain a value. */
  static Outcome unreadable(String body) {
    return lacksValue("unreadable", body);
  }

  private static Outcome lacksValue(String code, String body) {
    return new Outcome.Fail(
        new OperationError(
            code, "the response does not contain a value: " + firstLine(body), false));
  }
}
