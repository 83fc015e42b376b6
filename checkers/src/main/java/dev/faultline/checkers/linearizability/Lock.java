package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.operations.Refusals;
import org.jspecify.annotations.Nullable;

/**
 * The common interface of lock models, whose operations are {@code acquire} and {@code release}.
 * Neither is read-only.
 */
interface Lock<S> extends BuiltInModel<S>, ObjectAlgorithm {

  String ACQUIRE = "acquire";
  String RELEASE = "release";

  /**
   * Returns whether the result is negative, as for a failed try-lock. Such a result does not reveal
   * whether the lock was held or the attempt timed out.
   */
  @Override
  default boolean isRefused(Call call) {
    return Refusals.isRefusal(call.result());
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
