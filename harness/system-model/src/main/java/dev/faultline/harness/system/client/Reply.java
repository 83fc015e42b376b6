package dev.faultline.harness.system.client;

import com.google.common.base.Ascii;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The body of a client program's reply. Its methods throw {@link InvalidReplyException} if a field
 * is missing or has the wrong type.
 */
record Reply(Map<String, Json> fields) {

  private static final int MAX_ERROR_CHARACTERS = 500;

  /** Parses one line of output. */
  static Reply parse(String line) {
    try {
      if (JsonReader.parse(line) instanceof Json.Obj(Map<String, Json> message)
          && message.get("body") instanceof Json.Obj(Map<String, Json> body)) {
        return new Reply(body);
      }
    } catch (SyntaxException _) {
      throw new InvalidReplyException(
          "printed a line that is not JSON (logs belong on standard error)");
    }
    throw new InvalidReplyException("printed a message without a 'body' object");
  }

  /** Requires that this is a valid error or success for the request with this ID and type. */
  void requireAnswerTo(long messageId, String requestType) {
    if (!field("in_reply_to").equals(Json.of(messageId))) {
      throw new InvalidReplyException("sent a reply whose 'in_reply_to' is not " + messageId);
    }
    if (hasCode(ErrorCode.NOT_SUPPORTED)) {
      throw new InvalidReplyException(
          "does not support '%s' (implement it, or %s)"
              .formatted(
                  requestType,
                  requestType.equals("cas") ? "use --cas 0" : "change the system file"));
    }
    if (!isError() && !field("type").equals(Json.of(requestType + "_ok"))) {
      throw new InvalidReplyException(
          "sent a reply whose 'type' is neither '" + requestType + "_ok' nor 'error'");
    }
  }

  Json field(String name) {
    Json value = fields.get(name);
    if (value == null) {
      throw new InvalidReplyException("sent a reply without '" + name + "'");
    }
    return value;
  }

  Json nonNullField(String name) {
    if (field(name).equals(Json.NULL)) {
      throw mismatch(Json.NULL, "a value for '" + name + "'");
    }
    return field(name);
  }

  boolean isError() {
    return field("type").equals(Json.of("error"));
  }

  /** Returns the error code; empty after a success, or if the program has defined the code. */
  Optional<ErrorCode> code() {
    return isError() ? ErrorCode.of(codeNumber()) : Optional.empty();
  }

  /** Maelstrom's Go library omits the code 0, a timeout, as it does any zero value. */
  private long codeNumber() {
    return integer(fields.getOrDefault("code", Json.of(0)));
  }

  boolean hasCode(ErrorCode expected) {
    return code().equals(Optional.of(expected));
  }

  /** Returns the error of an error reply. */
  OperationError error() {
    String label = code().map(ErrorCode::label).orElse("error-" + codeNumber());
    return new OperationError(
        label,
        fields.get("text") instanceof Json.Text(String text)
            ? Ascii.truncate(text, MAX_ERROR_CHARACTERS, "...")
            : label,
        code().filter(ErrorCode::isDefinite).isPresent());
  }

  /** Converts an integer, which may be quoted because many stores return only strings. */
  static long integer(Json value) {
    if (scalarOrSelf(value) instanceof Json.Int(long number)) {
      return number;
    }
    throw mismatch(value, "an integer");
  }

  static Json integerOrNull(Json value) {
    return value.equals(Json.NULL) ? value : Json.of(integer(value));
  }

  static Json integers(Json value) {
    return new Json.Array(elements(value).stream().map(each -> Json.of(integer(each))).toList());
  }

  /** Converts a single value to null, an integer or a string, as the other drivers record it. */
  static Json scalar(Json value) {
    if (value instanceof Json.Array || value instanceof Json.Obj) {
      throw mismatch(value, "a number or a string");
    }
    return scalarOrSelf(value);
  }

  private static Json scalarOrSelf(Json value) {
    if (value instanceof Json.Text(String text)) {
      return StringStoreExecutor.parseNumber(text);
    }
    return value instanceof Json.Bool || value instanceof Json.Real || value instanceof Json.Decimal
        ? StringStoreExecutor.parseNumber(JsonWriter.toString(value))
        : value;
  }

  /** Returns the elements of an array. Null counts as empty, since Go encodes a nil slice so. */
  static List<Json> elements(Json value) {
    if (value instanceof Json.Array(List<Json> elements)) {
      return elements;
    }
    if (value.equals(Json.NULL)) {
      return List.of();
    }
    throw mismatch(value, "an array");
  }

  /** Returns the elements of an array that must have {@code size} of them. */
  static List<Json> elements(Json value, int size) {
    if (elements(value).size() != size) {
      throw mismatch(value, "an array of length " + size);
    }
    return elements(value);
  }

  /** Returns the members of an object. Null counts as empty. */
  static Map<String, Json> members(Json value) {
    if (value instanceof Json.Obj(Map<String, Json> members)) {
      return members;
    }
    if (value.equals(Json.NULL)) {
      return Map.of();
    }
    throw mismatch(value, "an object");
  }

  static InvalidReplyException mismatch(Json found, String expected) {
    return new InvalidReplyException(
        "sent %s instead of %s"
            .formatted(Ascii.truncate(JsonWriter.toString(found), 40, "..."), expected));
  }
}
