package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.operations.Limits;
import org.jspecify.annotations.Nullable;

/**
 * A lock that refuses a call only if its state requires that.
 *
 * <p>A refusal does not show whether the lock was held, the attempt timed out, or the lock failed
 * spuriously. A history that only this model rejects is therefore UNKNOWN, unless a mapping has
 * declared that each refusal found its condition false.
 */
record StrictLock<S>(Lock<S> lock) implements Model<S> {

  @Override
  public String name() {
    return lock.name();
  }

  @Override
  public S initial() {
    return lock.initial();
  }

  @Override
  public Call normalize(Call call, int process) {
    return lock.normalize(call, process);
  }

  @Override
  public @Nullable String problem(Call call) {
    return lock.problem(call);
  }

  @Override
  public boolean isReadOnly(Call call) {
    return false;
  }

  @Override
  public boolean isRefused(Call call) {
    return lock.isRefused(call);
  }

  @Override
  public boolean observesRefusals(Call call) {
    return true;
  }

  @Override
  public @Nullable S step(S state, Call call) {
    if (call.answer() != Call.Answer.REFUSED) {
      return lock.step(state, call);
    }
    return lock.explainsRefusal(state, call) ? state : null;
  }

  @Override
  public boolean dependsOnProcess() {
    return lock.dependsOnProcess();
  }

  /** Returns whether all refusals of {@code key} are outcomes of a mapping, and not results. */
  static boolean areDeclared(KeyHistory key, Limits limits) {
    return key.history().declaredModel().isPresent()
        && key.all(limits).stream()
            .filter(operation -> operation.call().answer() == Call.Answer.REFUSED)
            .allMatch(operation -> key.history().type(operation.completion()) == EventType.FAIL);
  }

  /** Returns the reason for UNKNOWN if no order of {@code key} gets past {@code completion}. */
  String describeRefusal(KeyHistory key, int completion) {
    History history = key.history();
    FindingFactory names = new FindingFactory(history);
    int invocation = history.counterpart(completion);
    return "%s %s of %s at %s%s was refused although %s allows it; if the lock may fail spuriously or time out, use the model %s, and otherwise map its refusals to mismatch"
        .formatted(
            key.operation(invocation).call().answer() == Call.Answer.REFUSED
                ? "the"
                : "a call before the end of the",
            history.f(invocation),
            names.client(invocation),
            names.timeOf(invocation),
            history.key(invocation) == null ? "" : " (key " + history.key(invocation) + ")",
            name(),
            lock.nameWithSpuriousRefusals());
  }
}
