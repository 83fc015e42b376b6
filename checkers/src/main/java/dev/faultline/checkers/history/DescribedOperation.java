package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An operation parsed from the description that a Porcupine model prints. The descriptions of
 * Porcupine's own models and of MIT's are supported, with any style of quotes:
 *
 * <pre>{@code
 * get('x') -> 'a'          put('x', 'a')              append('x', 'b')
 * read() -> 3              write(3)                   cas(3, 4) -> ok
 * get('x') -> ('a', '1', 'OK')                        put('x', 'b', '1') -> ('ErrVersion')
 * }</pre>
 *
 * <p>The last two come from a store whose puts specify the version that they replace. They are
 * converted to etcd operations, which use the same versioning.
 *
 * @param f the function name, in lower case
 */
record DescribedOperation(String f, List<String> arguments, List<String> result) {

  private static final Pattern DESCRIPTION =
      Pattern.compile(
          "\\s*(?<f>[A-Za-z]\\w*)\\s*\\((?<arguments>.*?)\\)"
              + "(\\s*(->|=>|=|→)\\s*(?<result>\\S.*?))?\\s*",
          Pattern.DOTALL);

  private static final Pattern VALUE =
      Pattern.compile(
          "\\s*('(?<single>.*?)'|\"(?<twice>.*?)\"|(?<bare>[^'\",]*?))\\s*(,|$)", Pattern.DOTALL);

  private static final String CAS = "cas";
  private static final Pattern NUMBER = Pattern.compile("0|-?[1-9]\\d{0,17}");

  /** Without quotes, these mean no value. So does the empty string. */
  private static final List<String> NULL_LITERALS = List.of("nil", "null", "<nil>");

  private static final List<String> SUCCESS_RESULTS = List.of("ok", "true");
  private static final List<String> FAILURE_RESULTS =
      List.of("fail", "false", "errversion", "errnokey");

  /** Parses {@code description}, or returns null if it is not a supported operation. */
  static @Nullable DescribedOperation of(String description) {
    Matcher matcher = DESCRIPTION.matcher(description);
    if (!matcher.matches()) {
      return null;
    }
    String resultText = matcher.group("result") == null ? "" : matcher.group("result");
    boolean isTuple = resultText.startsWith("(") && resultText.endsWith(")");
    List<String> arguments = values(matcher.group("arguments"));
    List<String> result =
        values(isTuple ? resultText.substring(1, resultText.length() - 1) : resultText);
    if (arguments == null || result == null) {
      return null;
    }
    DescribedOperation operation =
        new DescribedOperation(matcher.group("f").toLowerCase(Locale.ROOT), arguments, result);
    return operation.isSupported() ? operation : null;
  }

  private boolean isSupported() {
    int argumentCount = arguments.size();
    return switch (f) {
      case "get", "read" ->
          argumentCount <= 1
              && (result.size() == 1
                  || (result.size() == 3
                      && argumentCount == 1
                      && NUMBER.matcher(result.get(1)).matches()));
      case "put", "set", "write" ->
          isVersioned()
              ? result.size() == 1 && NUMBER.matcher(arguments.getLast()).matches()
              : (argumentCount == 1 || argumentCount == 2)
                  && (result.isEmpty() || resultIsOneOf(SUCCESS_RESULTS));
      case "append" ->
          (argumentCount == 1 || argumentCount == 2)
              && (result.isEmpty() || resultIsOneOf(SUCCESS_RESULTS));
      case CAS ->
          (argumentCount == 2 || argumentCount == 3)
              && result.size() == 1
              && (resultIsOneOf(SUCCESS_RESULTS)
                  || resultIsOneOf(FAILURE_RESULTS)
                  || !NUMBER.matcher(result.getFirst()).matches());
      default -> false;
    };
  }

  /**
   * Splits a comma-separated list of optionally quoted values, or returns null if it is malformed.
   */
  private static @Nullable List<String> values(String text) {
    List<String> values = new ArrayList<>();
    Matcher value = VALUE.matcher(text);
    for (int end = 0; end < text.length(); end = value.end()) {
      if (!value.region(end, text.length()).lookingAt()) {
        return null;
      }
      String quoted = value.group("single") == null ? value.group("twice") : value.group("single");
      String bare = value.group("bare");
      values.add(quoted != null ? quoted : NULL_LITERALS.contains(bare) ? "" : bare);
    }
    return values;
  }

  boolean appends() {
    return f.equals("append");
  }

  private boolean reads() {
    return f.equals("get") || f.equals("read");
  }

  private boolean isVersioned() {
    return reads() ? result.size() == 3 : arguments.size() == 3 && !f.equals(CAS);
  }

  private boolean resultIsOneOf(List<String> outcomes) {
    return outcomes.contains(result.getLast().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the invocation, and the completion to use if the operation returned.
   *
   * @param allValuesAreStrings whether the history has appends, in which case all values are
   *     strings. Otherwise a quoted number is read as a number and an empty string as null, since
   *     models use either as the initial value.
   */
  EventPair toEvents(boolean allValuesAreStrings) {
    String key = arguments.size() > valueCount() ? arguments.getFirst() : null;
    if (isVersioned()) {
      return versioned(Json.of(arguments.getFirst()));
    }
    String name = reads() ? "read" : f.equals(CAS) ? f : "write";
    if (allValuesAreStrings && !f.equals(CAS)) {
      name = reads() ? "get" : appends() ? f : "put";
    }
    List<Json> values =
        arguments.subList(arguments.size() - valueCount(), arguments.size()).stream()
            .map(value -> parseValue(value, allValuesAreStrings))
            .toList();
    Json argument =
        reads() ? Json.NULL : f.equals(CAS) ? new Json.Array(values) : values.getFirst();
    Event invocation = Event.invoke(0, name, key, argument);
    Json returned = reads() ? parseValue(result.getFirst(), allValuesAreStrings) : argument;
    return new EventPair(
        invocation,
        f.equals(CAS) ? conditionalCompletion(invocation, argument) : invocation.ok(returned));
  }

  /** Returns how many trailing arguments are values. A key may precede them. */
  private int valueCount() {
    return reads() ? 0 : f.equals(CAS) ? 2 : 1;
  }

  /** Returns the equivalent etcd transaction. */
  private EventPair versioned(Json key) {
    if (reads()) {
      boolean exists = !resultIsOneOf(List.of("errnokey"));
      Json found = exists ? Json.of(result.getFirst()) : Json.NULL;
      Json version = Json.array(Json.of("if-version"), key, Json.of(Long.parseLong(result.get(1))));
      Event get = transactionInvocation(key, version, Json.array(Json.of("get"), key, Json.NULL));
      String status = result.getLast();
      return new EventPair(
          get,
          exists && !resultIsOneOf(SUCCESS_RESULTS) && !status.isEmpty()
              ? get.info(new OperationError(status, status, false))
              : get.ok(Json.array(version, Json.array(Json.of("get"), key, found))));
    }
    Event put =
        transactionInvocation(
            key,
            Json.array(Json.of("if-version"), key, Json.of(Long.parseLong(arguments.getLast()))),
            Json.array(Json.of("put"), key, Json.of(arguments.get(1))));
    return new EventPair(put, conditionalCompletion(put, put.value()));
  }

  private static Event transactionInvocation(Json key, Json... steps) {
    return Event.invoke(0, "txn", IndependentKeys.name(key), Json.array(steps));
  }

  /**
   * Returns the completion of a conditional operation: ok, fail if the condition was false, or info
   * for any other result.
   */
  private Event conditionalCompletion(Event invocation, Json okValue) {
    if (resultIsOneOf(SUCCESS_RESULTS)) {
      return invocation.ok(okValue);
    }
    String status = result.getLast();
    return resultIsOneOf(FAILURE_RESULTS)
        ? invocation.fail(new OperationError(OperationError.COMPARE_FAILED, status, true))
        : invocation.info(new OperationError(status, status, false));
  }

  private static Json parseValue(String text, boolean allValuesAreStrings) {
    if (!allValuesAreStrings && NUMBER.matcher(text).matches()) {
      return Json.of(Long.parseLong(text));
    }
    return text.isEmpty() && !allValuesAreStrings ? Json.NULL : Json.of(text);
  }
}
