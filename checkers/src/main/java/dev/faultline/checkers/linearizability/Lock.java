package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * The common interface of lock models, whose operations are {@code acquire} and {@code release}.
 * Neither is read-only.
 */
interface Lock<S> extends BuiltInModel<S>, ObjectAlgorithm {

  String ACQUIRE = "acquire";
  String RELEASE = "release";

  /** The parameter of a model whose lock may refuse any call. */
  String SPURIOUS = "spurious";

  /** Returns whether refusals are ignored. Otherwise {@link StrictLock} checks them. */
  boolean refusesSpuriously();

  /** Returns this model with {@link #refusesSpuriously} set. */
  Lock<S> withSpuriousRefusals();

  /** Returns the name that selects {@link #withSpuriousRefusals}. */
  default String nameWithSpuriousRefusals() {
    return name() + "=" + SPURIOUS;
  }

  /** Returns whether {@code state} can be the reason why {@code call} was refused. */
  boolean explainsRefusal(S state, Call call);

  /** Returns whether the result is false, as for a failed try-lock. */
  @Override
  default boolean isRefused(Call call) {
    return Json.of(false).equals(call.result());
  }

  @Override
  default boolean isReadOnly(Call call) {
    return false;
  }

  @Override
  default @Nullable String problem(Call call) {
    return switch (call.f()) {
      case ACQUIRE, RELEASE -> null;
      default -> UnsupportedCallException.unknownFunctionMessage(name(), call);
    };
  }
}
