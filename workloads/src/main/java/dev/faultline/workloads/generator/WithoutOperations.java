package dev.faultline.workloads.generator;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.function.Predicate;

/**
 * Omits some operations of a generator. They never reach a client or the history. The inner
 * generator sees each of them fail at once, so it does not wait for a result.
 */
public record WithoutOperations(Generator inner, Predicate<Operation> isOmitted)
    implements GeneratorDecorator {

  /** The outcome that the inner generator sees for an omitted operation. */
  public static final Outcome SKIPPED =
      new Outcome.Fail(new OperationError("skipped", "this run omits such operations", true));

  /**
   * The pause after an omitted operation. It prevents a busy loop if the inner generator produces
   * nothing else.
   */
  private static final long PAUSE_NANOS = 1_000_000;

  @Override
  public Generator withInner(Generator next) {
    return new WithoutOperations(next, isOmitted);
  }

  @Override
  public Step emit(Context context, Invocation invocation, Generator rest) {
    Operation operation = invocation.operation();
    if (!isOmitted.test(operation)) {
      return new Step.Emit(invocation, withInner(rest));
    }
    long now = context.nowNanos();
    int thread = invocation.thread();
    int process = context.process(thread);
    Generator updated =
        rest.update(context, new OperationEvent.Invoked(now, thread, process, operation))
            .update(
                context, new OperationEvent.Completed(now, thread, process, operation, SKIPPED));
    return new Step.Pending(withInner(updated), now + PAUSE_NANOS);
  }
}
