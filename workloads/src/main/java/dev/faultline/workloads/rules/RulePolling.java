package dev.faultline.workloads.rules;

import dev.faultline.checkers.rules.Condition;
import dev.faultline.checkers.rules.QueryStage;
import dev.faultline.checkers.rules.RuleMonitor;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.rules.NamedOperation.RuleQuery;
import java.time.Duration;

/**
 * Repeats a rule's query until the rule holds or its time is up. The pauses grow, because the
 * history stores every result.
 *
 * @param waitsForLimit whether a rule that holds is queried again at the limit, because a retry may
 *     still cause a duplicate
 */
record RulePolling(RuleQuery query, RuleWait waiting, RuleMonitor monitor, boolean waitsForLimit)
    implements Generator {
  /** A pause is the time waited so far, divided by this. */
  private static final int PAUSE_DIVISOR = 5;

  private static final int MAX_ATTEMPTS = 5;
  private static final long RETRY_DELAY_NANOS = Duration.ofMillis(200).toNanos();

  @Override
  public Step next(Context context) {
    long now = context.nowNanos();
    return new Poll(this, now, now + waiting.idleTime().toNanos(), 0, false).next(context);
  }

  /**
   * A query that has not been sent yet.
   *
   * @param failures the number of queries that have failed in a row
   * @param hasAnswered whether the node has answered before. A standby never does, and is not
   *     waited for
   */
  private record Poll(
      RulePolling rule, long startNanos, long dueNanos, int failures, boolean hasAnswered)
      implements Generator {
    @Override
    public Step next(Context context) {
      long now = context.nowNanos();
      if (now < dueNanos) {
        return new Step.Pending(this, dueNanos);
      }
      if (context.free().isEmpty()) {
        return Step.Pending.untilEvent(this);
      }
      QueryStage lastStage =
          rule.waiting.isDeadline() ? QueryStage.DUE : QueryStage.AT_DEFAULT_LIMIT;
      boolean isLast = now >= limitNanos();
      int thread = context.free().any(context.random());
      return new Step.Emit(
          new Invocation(now, thread, rule.query.at(isLast ? lastStage : QueryStage.WAITING)),
          new InFlight(this, thread, isLast));
    }

    long limitNanos() {
      return startNanos + rule.waiting.limit().toNanos();
    }

    Generator after(Outcome outcome, long nowNanos, boolean isLast) {
      boolean continues = hasAnswered;
      if (outcome instanceof Outcome.Ok ok) {
        continues = !rule.monitor.holds(new Condition(rule.query.condition()), ok.value());
        if (!continues && !isLast && rule.waitsForLimit) {
          return new Poll(rule, startNanos, limitNanos(), 0, true);
        }
      } else if (failures + 1 < MAX_ATTEMPTS) {
        return new Poll(rule, startNanos, nowNanos + RETRY_DELAY_NANOS, failures + 1, hasAnswered);
      }
      long nextNanos = Math.min(limitNanos(), nowNanos + (nowNanos - startNanos) / PAUSE_DIVISOR);
      return continues && !isLast
          ? new Poll(rule, startNanos, nextNanos, 0, true)
          : Generators.nothing();
    }
  }

  private record InFlight(Poll poll, int thread, boolean isLast) implements Generator {
    @Override
    public Step next(Context context) {
      return Step.Pending.untilEvent(this);
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return event instanceof OperationEvent.Completed completed && completed.thread() == thread
          ? poll.after(completed.outcome(), completed.timeNanos(), isLast)
          : this;
    }
  }
}
