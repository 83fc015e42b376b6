package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.Limits;
import java.util.List;

/** A built-in model, which also knows the parts of a call that it uses. */
interface BuiltInModel<S> extends Model<S> {

  /** The parameter that declares an unknown initial value, which may differ between keys. */
  String FOUND = "found";

  /** Returns the name with the parameters that a verdict shows, such as {@code cas-register=0}. */
  default String description() {
    return initial() instanceof Json value && !(value instanceof Json.Null)
        ? name() + "=" + JsonWriter.toString(value)
        : name();
  }

  /**
   * Returns one model for each initial state that {@code key} may have had, or just this model if
   * its initial state is known. The key is linearizable if it is so for any of them.
   */
  default List<? extends Model<?>> possibleStarts(KeyHistory key, Limits limits) {
    return List.of(this);
  }

  /** Returns whether a call that failed because its key was absent counts as a read of null. */
  default boolean readsAbsentKeyAsNull() {
    return false;
  }

  /** Returns whether the result of a successful call, as it was recorded, can make it illegal. */
  default boolean usesResult(Call call) {
    return !isBlind(KeyHistory.normalize(this, call, 0));
  }

  /**
   * Returns whether the argument of a call, as it was recorded, can change its effect or its
   * result.
   */
  default boolean usesArgument(Call call) {
    return !List.of("read", "delete", "dequeue", "pop", "drain", "generate")
        .contains(Synonyms.canonical(call.f()));
  }
}
