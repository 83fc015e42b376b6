package dev.faultline.checkers.linearizability;

import java.util.List;

/**
 * A model whose deprecated methods call their replacements, the reverse of {@link Model}'s
 * defaults. Users' models may delegate to a built-in model by either name, and both must give the
 * same answer.
 */
interface BuiltInModel<S> extends Model<S> {

  @Override
  default Call normalize(Call call, int process) {
    return call;
  }

  @Override
  default boolean dependsOnProcess() {
    return false;
  }

  @Override
  default Model<?> specializeTo(List<Call> calls) {
    return this;
  }

  @Deprecated
  @Override
  default Call understood(Call call, int process) {
    return normalize(call, process);
  }

  @Deprecated
  @Override
  default boolean asksWhoCalled() {
    return dependsOnProcess();
  }

  @Deprecated
  @Override
  default Model<?> knowing(List<Call> calls) {
    return specializeTo(calls);
  }
}
