package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.history.EventWords;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.operations.UnsuitableCallException;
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
public record MultiRegister(Json initialValue) implements BuiltInModel<Map<Json, Json>> {

  private static final String TXN = "txn";
  private static final int PARTS = 3;
  private static final Set<String> READS = Set.of("r", "read", "get");
  private static final Set<String> WRITES = Set.of("w", "write");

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
    return call.f().equals(TXN) || !isFine(call.argument())
        ? call
        : new Call(TXN, call.argument(), call.result(), call.answer());
  }

  @Override
  public @Nullable Map<Json, Json> step(Map<Json, Json> state, Call call) {
    Map<Json, Json> after = new HashMap<>(state);
    boolean hasResult = call.answer() == Call.Answer.OK;
    for (Json part : parts(hasResult ? call.result() : call.argument())) {
      List<Json> words = ((Json.Array) part).values();
      Json key = words.get(1);
      Json value = words.get(2);
      if (isWrite(words.getFirst())) {
        after.put(key, value);
      } else if (hasResult && !after.getOrDefault(key, initialValue).equals(value)) {
        return null;
      }
    }
    return Collections.unmodifiableMap(after);
  }

  @Override
  public boolean isReadOnly(Call call) {
    return parts(call.argument()).stream()
        .noneMatch(part -> isWrite(((Json.Array) part).values().getFirst()));
  }

  @Override
  public @Nullable Object part(Call call) {
    List<Json> keys =
        parts(call.argument()).stream()
            .map(part -> ((Json.Array) part).values().get(1))
            .distinct()
            .toList();
    return keys.size() == 1 ? keys.getFirst() : null;
  }

  @Override
  public @Nullable String problem(Call call) {
    if (!call.f().equals(TXN)) {
      return UnsuitableCallException.unknownFunction(name(), call);
    }
    if (!isFine(call.argument()) || (call.answer() == Call.Answer.OK && !isFine(call.result()))) {
      return "the value of a txn must be a list of [\"r\", key, value] and [\"w\", key, value], not"
          + " "
          + JsonWriter.toString(call.argument());
    }
    return null;
  }

  private static boolean isFine(Json value) {
    return value instanceof Json.Array(List<Json> parts)
        && parts.stream()
            .allMatch(part ->
                part instanceof Json.Array(List<Json> words)
                    && words.size() == PARTS
                    && (isWrite(words.getFirst()) || isRead(words.getFirst())));
  }

  private static List<Json> parts(Json value) {
    return ((Json.Array) value).values();
  }

  private static boolean isWrite(Json word) {
    return word instanceof Json.Text(String text)
        && WRITES.contains(EventWords.microOperation(text));
  }

  private static boolean isRead(Json word) {
    return word instanceof Json.Text(String text)
        && READS.contains(EventWords.microOperation(text));
  }
}
