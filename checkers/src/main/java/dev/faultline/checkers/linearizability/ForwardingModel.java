package dev.faultline.checkers.linearizability;

import org.jspecify.annotations.Nullable;

/**
 * A model that has its own states but delegates the properties of calls to another model. It
 * receives calls that the delegate has already normalized. It is never treated as a register,
 * because {@link #access} is not forwarded.
 */
interface ForwardingModel<S> extends Model<S> {

  Model<?> delegate();

  @Override
  default String name() {
    return delegate().name();
  }

  @Override
  default boolean isReadOnly(Call call) {
    return delegate().isReadOnly(call);
  }

  @Override
  default @Nullable String problem(Call call) {
    return delegate().problem(call);
  }

  @Override
  default boolean isBlind(Call call) {
    return delegate().isBlind(call);
  }

  @Override
  default boolean overwrites(Call call) {
    return delegate().overwrites(call);
  }
}
