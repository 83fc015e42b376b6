package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts the steps of a plan when their triggers fire. Confined to the event loop. */
final class Triggers {

  private record PendingStep(Trigger.After trigger, Runnable start) {}

  private final PlanClock clock;
  private final List<PendingStep> waiting = new ArrayList<>();

  Triggers(PlanClock clock) {
    this.clock = clock;
  }

  /** Runs {@code start} once {@code trigger} fires. A time is relative to this call. */
  void add(Trigger trigger, Runnable start) {
    switch (trigger) {
      case Trigger.At(Duration offset) -> startAfter(offset, start);
      case Trigger.After after -> waiting.add(new PendingStep(after, start));
    }
  }

  /** Schedules the steps that wait for {@code event}. */
  void onEvent(Trigger.Event event) {
    for (PendingStep step : List.copyOf(waiting)) {
      if (matches(step.trigger().event(), event)) {
        waiting.remove(step);
        startAfter(step.trigger().delay(), step.start());
      }
    }
  }

  private void startAfter(Duration delay, Runnable start) {
    clock.after(delay.toNanos(), () -> clock.inject(start));
  }

  private static boolean matches(Trigger.Event awaited, Trigger.Event event) {
    return awaited.equals(event)
        || (awaited instanceof Trigger.NodeRestarted(var node)
            && node == null
            && event instanceof Trigger.NodeRestarted);
  }
}
