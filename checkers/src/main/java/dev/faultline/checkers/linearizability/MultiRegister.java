package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.EventSyntax;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A model of several registers that are read and written in atomic transactions, each starting at
 * {@code initialValue}. A transaction has the form {@code txn [["r", k, null], ["w", k, v]]}, and
 * its completion fills in the values read. {@code read} and {@code get} are accepted for {@code r},
 * and {@code write} and {@code set} for {@code w}. The function may have any name.
 */
record MultiRegister(Json initialValue) implements BuiltInModel<Map<Json, Json>> {

  private static final String TXN = "txn";
  private static final int FIELDS_PER_STEP = 3;
  private static final Set<String> READ_FUNCTIONS = Set.of("r", "get");

  @Override
  public String name() {
    return "multi-register";
  }

  @Override
  public Map<Json, Json> initial() {
    return Map.of();
  }

  @Override
  public Call normalize(Call call, int process) {
    return call.f().equals(TXN) || !isWellFormed(call.argument())
        ? call
        : new Call(TXN, call.argument(), call.result(), call.answer());
  }

  @Override
  public @Nullable Map<Json, Json> step(Map<Json, Json> state, Call call) {
    Map<Json, Json> after = new HashMap<>(state);
    boolean hasResult = call.answer() == Call.Answer.OK;
    for (Json part : steps(hasResult ? call.result() : call.argument())) {
      List<Json> fields = ((Json.Array) part).values();
      Json key = fields.get(1);
      Json value = fields.get(2);
      if (isWrite(fields.getFirst())) {
        after.put(key, value);
      } else if (hasResult && !after.getOrDefault(key, initialValue).equals(value)) {
        return null;
      }
    }
    return Collections.unmodifiableMap(after);
  }

  @Override
  public boolean isReadOnly(Call call) {
    return steps(call.argument()).stream()
        .noneMatch(part -> isWrite(((Json.Array) part).values().getFirst()));
  }

  @Override
  public @Nullable Object part(Call call) {
    List<Json> keys =
        steps(call.argument()).stream()
            .map(part -> ((Json.Array) part).values().get(1))
            .distinct()
            .toList();
    return keys.size() == 1 ? keys.getFirst() : null;
  }

  @Override
  public @Nullable String problem(Call call) {
    if (!call.f().equals(TXN)) {
      return UnsupportedCallException.unknownFunctionMessage(name(), call);
    }
    if (!isWellFormed(call.argument())
        || (call.answer() == Call.Answer.OK && !isWellFormed(call.result()))) {
      return "the value of a txn must be a list of [\"r\", key, value] and [\"w\", key, value], not"
          + " "
          + JsonWriter.toString(call.argument());
    }
    return call.answer() != Call.Answer.OK
            || requests(call.argument()).equals(requests(call.result()))
        ? null
        : "the result " + JsonWriter.toString(call.result()) + " has other steps than its txn";
  }

  /** Returns the key of each step, with the value if it is a write. */
  private static List<List<Json>> requests(Json value) {
    return steps(value).stream()
        .map(MultiRegister::steps)
        .map(fields -> fields.subList(1, isWrite(fields.getFirst()) ? FIELDS_PER_STEP : 2))
        .toList();
  }

  private static boolean isWellFormed(Json value) {
    return value instanceof Json.Array(List<Json> steps)
        && steps.stream()
            .allMatch(part ->
                part instanceof Json.Array(List<Json> fields)
                    && fields.size() == FIELDS_PER_STEP
                    && (isWrite(fields.getFirst()) || isRead(fields.getFirst())));
  }

  private static List<Json> steps(Json value) {
    return ((Json.Array) value).values();
  }

  private static boolean isWrite(Json function) {
    return function instanceof Json.Text(String text)
        && EventSyntax.microOperation(text).equals("w");
  }

  private static boolean isRead(Json function) {
    return function instanceof Json.Text(String text)
        && READ_FUNCTIONS.contains(EventSyntax.microOperation(text));
  }
}
