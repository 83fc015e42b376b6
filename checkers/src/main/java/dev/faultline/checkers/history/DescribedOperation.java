package dev.faultline.checkers.history;

import dev.faultline.checkers.history.OperationRecords.Outcome;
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

  private static final Pattern WORDS =
      Pattern.compile(
          "\\s*(?<f>[A-Za-z]\\w*)\\s*\\((?<arguments>.*?)\\)"
              + "(\\s*(->|=>|=|→)\\s*(?<result>\\S.*?))?\\s*",
          Pattern.DOTALL);

  private static final Pattern VALUE =
      Pattern.compile(
          "\\s*('(?<single>.*?)'|\"(?<twice>.*?)\"|(?<bare>[^'\",]*?))\\s*(,|$)", Pattern.DOTALL);

  private static final String CAS = "cas";
  private static final Pattern NUMBER = Pattern.compile("0|-?[1-9]\\d{0,17}");
  private static final List<String> NOTHING = List.of("", "nil", "null", "<nil>");
  private static final List<String> DONE = List.of("ok", "true");
  private static final List<String> REFUSED = List.of("fail", "false", "errversion", "errnokey");

  /** Parses {@code description}, or returns null if it is not a supported operation. */
  static @Nullable DescribedOperation of(String description) {
    Matcher words = WORDS.matcher(description);
    if (!words.matches()) {
      return null;
    }
    String resultText = words.group("result") == null ? "" : words.group("result");
    boolean isTuple = resultText.startsWith("(") && resultText.endsWith(")");
    List<String> arguments = values(words.group("arguments"));
    List<String> result =
        values(isTuple ? resultText.substring(1, resultText.length() - 1) : resultText);
    if (arguments == null || result == null) {
      return null;
    }
    DescribedOperation operation =
        new DescribedOperation(words.group("f").toLowerCase(Locale.ROOT), arguments, result);
    return operation.isKnown() ? operation : null;
  }

  private boolean isKnown() {
    int given = arguments.size();
    return switch (f) {
      case "get", "read" ->
          given <= 1
              && (result.size() == 1
                  || (result.size() == 3 && given == 1 && NUMBER.matcher(result.get(1)).matches()));
      case "put", "set", "write" ->
          isVersioned()
              ? result.size() == 1 && NUMBER.matcher(arguments.getLast()).matches()
              : (given == 1 || given == 2) && (result.isEmpty() || is(DONE));
      case "append" -> (given == 1 || given == 2) && (result.isEmpty() || is(DONE));
      case CAS ->
          (given == 2 || given == 3)
              && result.size() == 1
              && (is(DONE) || is(REFUSED) || !NUMBER.matcher(result.getFirst()).matches());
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
      values.add(quoted == null ? value.group("bare") : quoted);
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

  private boolean is(List<String> outcomes) {
    return outcomes.contains(result.getLast().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the invocation, and the completion to use if the operation returned.
   *
   * @param ofTexts whether the history has appends, in which case all values are strings. Otherwise
   *     a quoted number is read as a number and an empty string as null, since models use either as
   *     the initial value.
   */
  Outcome outcome(boolean ofTexts) {
    String key = arguments.size() > written() ? arguments.getFirst() : null;
    if (isVersioned()) {
      return versioned(Json.of(arguments.getFirst()));
    }
    String name = reads() ? "read" : f.equals(CAS) ? f : "write";
    if (ofTexts && !f.equals(CAS)) {
      name = reads() ? "get" : appends() ? f : "put";
    }
    List<Json> values =
        arguments.subList(arguments.size() - written(), arguments.size()).stream()
            .map(value -> value(value, ofTexts))
            .toList();
    Json argument =
        reads() ? Json.NULL : f.equals(CAS) ? new Json.Array(values) : values.getFirst();
    Event invocation = Event.invoke(0, name, key, argument);
    Json answer = reads() ? value(result.getFirst(), ofTexts) : argument;
    return new Outcome(
        invocation, f.equals(CAS) ? condition(invocation, argument) : invocation.ok(answer));
  }

  /** Returns how many trailing arguments are values. A key may precede them. */
  private int written() {
    return reads() ? 0 : f.equals(CAS) ? 2 : 1;
  }

  /** Returns the equivalent etcd transaction. */
  private Outcome versioned(Json key) {
    if (reads()) {
      boolean isThere = !is(List.of("errnokey"));
      Json found = isThere ? Json.of(result.getFirst()) : Json.NULL;
      Json version = Json.array(Json.of("if-version"), key, Json.of(Long.parseLong(result.get(1))));
      Event get = transaction(key, version, Json.array(Json.of("get"), key, Json.NULL));
      String status = result.getLast();
      return new Outcome(
          get,
          isThere && !is(DONE) && !status.isEmpty()
              ? get.info(new OperationError(status, status, false))
              : get.ok(Json.array(version, Json.array(Json.of("get"), key, found))));
    }
    Event put =
        transaction(
            key,
            Json.array(Json.of("if-version"), key, Json.of(Long.parseLong(arguments.getLast()))),
            Json.array(Json.of("put"), key, Json.of(arguments.get(1))));
    return new Outcome(put, condition(put, put.value()));
  }

  private static Event transaction(Json key, Json... parts) {
    return Event.invoke(0, "txn", IndependentKeys.name(key), Json.array(parts));
  }

  /**
   * Returns the completion of a conditional operation: ok, fail if the condition was false, or info
   * for any other result.
   */
  private Event condition(Event invocation, Json done) {
    if (is(DONE)) {
      return invocation.ok(done);
    }
    String word = result.getLast();
    return is(REFUSED)
        ? invocation.fail(new OperationError(OperationError.COMPARE_FAILED, word, true))
        : invocation.info(new OperationError(word, word, false));
  }

  private static Json value(String text, boolean ofTexts) {
    if (!ofTexts && NUMBER.matcher(text).matches()) {
      return Json.of(Long.parseLong(text));
    }
    boolean isNothing = NOTHING.contains(text);
    return isNothing && !ofTexts ? Json.NULL : Json.of(isNothing ? "" : text);
  }
}
