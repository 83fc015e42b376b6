package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Synonyms;
import java.util.List;

/** A built-in model, which also knows the parts of a call that it uses. */
interface BuiltInModel<S> extends Model<S> {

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
