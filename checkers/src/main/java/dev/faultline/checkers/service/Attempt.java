package dev.faultline.checkers.service;

import dev.faultline.checkers.Observations;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.service.Subject.Scope;
import dev.faultline.checkers.stats.Rejections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A completed request.
 *
 * @param kind as defined by {@link OutcomeCounts#kindOf}
 * @param node the node to which the client sent it
 * @param error null if it succeeded
 */
public record Attempt(
    Event invocation,
    String kind,
    boolean isReadOnly,
    String node,
    Json result,
    @Nullable OperationError error,
    long completedNanos) {

  /** Conflicts and held locks, which the load itself causes. */
  private static final Set<String> CONTENTION_CODES =
      Set.of("conflict", "40001", "40P01", LockFunctions.TAKEN);

  private static final Set<String> READ_ONLY_KINDS =
      Set.of("read-only txn", LockFunctions.RENEW, LockFunctions.OBSERVE);

  /** Returns the attempt that began with {@code invocation}. */
  public static Attempt of(
      Event invocation, Json result, @Nullable OperationError error, long completedNanos) {
    String kind = OutcomeCounts.kindOf(invocation.f(), invocation.value());
    return new Attempt(
        invocation,
        kind,
        READ_ONLY_KINDS.contains(kind) || Observations.isRead(kind),
        Objects.requireNonNullElse(invocation.node(), ""),
        result,
        error,
        completedNanos);
  }

  /** Returns an attempt that a follow-up has made. */
  public static Attempt retry(
      String f,
      @Nullable String key,
      Json value,
      String node,
      long invokedNanos,
      @Nullable OperationError error,
      long completedNanos) {
    Event request =
        new Event(invokedNanos, Event.NEMESIS, EventType.INVOKE, f, key, value, node, null, null);
    return of(request, Json.NULL, error, completedNanos);
  }

  public long invokedNanos() {
    return invocation.timeNanos();
  }

  public long latencyNanos() {
    return completedNanos - invokedNanos();
  }

  /** Returns the code of the error; empty if it succeeded. */
  String code() {
    return error == null ? "" : error.code();
  }

  /** Returns whether it ended with an error that is not a legitimate rejection. */
  boolean isFailure() {
    // An application's own operation has named arguments and no key.
    return error != null
        && !Rejections.includes(
            error, invocation.key() == null && invocation.value() instanceof Json.Obj);
  }

  /** A failed comparison does not show whether a matching one would succeed. */
  public boolean isFailedComparison() {
    return code().equals(OperationError.COMPARE_FAILED);
  }

  boolean metContention() {
    return CONTENTION_CODES.contains(code());
  }

  boolean foundLockHeld() {
    return code().equals(LockFunctions.TAKEN);
  }

  boolean blamesClient() {
    return error != null && ClientErrors.blamesClient(error);
  }

  /** Returns whether the node did not respond, although the client worked. */
  public boolean isUnanswered() {
    return error != null && ClientErrors.isUnanswered(error);
  }

  boolean isTransaction() {
    return invocation.f().equals("txn");
  }

  /** Returns its key or, for a transaction, the keys that it writes. */
  List<String> keys() {
    return isTransaction() ? stepKeys(invocation, true) : listOf(invocation.key());
  }

  List<Trait> keyTraits() {
    return traitsOf(keys());
  }

  private static List<Trait> traitsOf(List<String> keys) {
    return keys.stream().map(key -> new Trait(Scope.KEY, DivisionOfWork.KEY, "of " + key)).toList();
  }

  /**
   * Returns the keys that it reads or writes and the arguments, if they have one of these names.
   */
  List<Trait> traitsNamed(List<String> names) {
    return Stream.concat(traitsOf(stepKeys(invocation, false)).stream(), valueTraits().stream())
        .filter(trait -> names.contains(trait.names()))
        .toList();
  }

  private List<Trait> valueTraits() {
    Json value = isTransaction() ? Json.NULL : invocation.value();
    Map<String, Json> arguments =
        value instanceof Json.Obj named ? named.members() : Map.of("value", value);
    return arguments.entrySet().stream()
        .filter(each -> !each.getValue().equals(Json.NULL))
        .map(each ->
            new Trait(
                Scope.VALUE,
                each.getKey(),
                "with " + each.getKey() + "=" + JsonWriter.toString(each.getValue())))
        .toList();
  }

  /** Returns each argument, each pair of arguments or of its key and one, and all together. */
  private List<Trait> argumentTraits() {
    List<Trait> traits = new ArrayList<>(valueTraits());
    List<Trait> parts = new ArrayList<>(traits);
    if (invocation.key() != null) {
      parts.addAll(0, keyTraits());
    }
    for (int second = 1; second < parts.size(); second++) {
      for (int first = 0; first < second; first++) {
        traits.add(parts.get(first).and(parts.get(second)));
      }
    }
    if (parts.size() > 2) {
      parts.stream().reduce(Trait::and).ifPresent(traits::add);
    }
    return traits;
  }

  /** Returns the traits of its keys and arguments, each alone and together with its node. */
  List<Trait> traits() {
    List<Trait> traits = new ArrayList<>(keyTraits());
    traits.addAll(argumentTraits());
    Trait through = new Trait(Scope.ON_NODE, "", "through " + node);
    traits.addAll(traits.stream().map(through::and).toList());
    return traits;
  }

  /** Describes its keys, its values and its node, as in "of k1", "with value=5", "through n1". */
  List<String> describe() {
    return Stream.concat(
            Stream.concat(keyTraits().stream(), valueTraits().stream()).map(Trait::text),
            Stream.of("through " + node))
        .toList();
  }

  /** Returns the keys in the steps of {@code invocation}, or else its own key. */
  static List<String> stepKeys(Event invocation, boolean isWrittenOnly) {
    List<String> keys = new ArrayList<>(listOf(invocation.key()));
    for (Json step : Members.elements(invocation.value())) {
      List<Json> parts = Members.elements(step);
      if (parts.size() > 1
          && parts.get(0) instanceof Json.Text(String verb)
          && parts.get(1) instanceof Json.Text(String key)
          && !(isWrittenOnly && (verb.equals("r") || verb.equals("range")))
          && !keys.contains(key)) {
        keys.add(key);
      }
    }
    return keys;
  }

  private static List<String> listOf(@Nullable String key) {
    return key == null ? List.of() : List.of(key);
  }
}
