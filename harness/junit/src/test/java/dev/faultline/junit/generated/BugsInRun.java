package dev.faultline.junit.generated;

import dev.faultline.junit.generated.Behavior.What;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Activates the first {@link Bug} whose trigger occurs in a run of one node. */
final class BugsInRun {
  final Truth truth = new Truth();
  private final List<Bug> armed;
  private final Set<Bug.Event> events = EnumSet.noneOf(Bug.Event.class);
  private Optional<Bug> active = Optional.empty();
  private long lastTickNanos = -1;
  private long lastWallNanos;

  BugsInRun(List<Bug> bugs, RandomGenerator random) {
    armed = bugs.stream().filter(bug -> random.nextDouble() < bug.chance()).toList();
  }

  void restarted() {
    events.add(Bug.Event.RESTART);
    lastTickNanos = -1;
  }

  /** Called every 250 ms while the node runs. Returns how the store is to behave from now on. */
  What tick(long nowNanos, long wallNanos) {
    long gapNanos = nowNanos - lastTickNanos;
    if (lastTickNanos >= 0 && gapNanos > 400_000_000) {
      events.add(Bug.Event.PAUSE);
    }
    if (lastTickNanos >= 0 && Math.abs(wallNanos - lastWallNanos - gapNanos) > gapNanos / 20) {
      events.add(Bug.Event.CLOCK_CHANGE);
    }
    lastTickNanos = nowNanos;
    lastWallNanos = wallNanos;
    active =
        active.or(
            () -> armed.stream().filter(bug -> events.containsAll(bug.trigger())).findFirst());
    return active.map(Bug::harm).orElse(What.NOTHING);
  }

  /** Returns the bug that has crashed the node or given a provably wrong answer, if any. */
  Optional<Bug> met() {
    return active.filter(_ -> !truth.failure().isEmpty());
  }
}
