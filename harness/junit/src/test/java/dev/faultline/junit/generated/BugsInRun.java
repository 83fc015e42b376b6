package dev.faultline.junit.generated;

import dev.faultline.junit.generated.Behavior.What;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Activates each {@link Bug} whose trigger occurs in a run. For a key, the first of them acts. */
final class BugsInRun {
  private record Tick(long nanos, long wallNanos) {}

  final Truth truth = new Truth();
  private final List<Bug> armed;
  private final Set<Bug.Event> events = EnumSet.noneOf(Bug.Event.class);
  private final Set<Bug> active = new LinkedHashSet<>();
  private final Map<String, Tick> lastTicks = new HashMap<>();
  private final Map<String, Bug> actingByKey = new HashMap<>();
  private int requests;

  /** The simulator has paused a minority to test the rest. That is not a fault of the plan. */
  private boolean isMajorityTested;

  BugsInRun(List<Bug> bugs, RandomGenerator random) {
    armed = bugs.stream().filter(bug -> random.nextDouble() < bug.chance()).toList();
  }

  void restarted(String node, boolean hasLostWrites) {
    events.add(Bug.Event.RESTART);
    if (hasLostWrites) {
      events.add(Bug.Event.POWER_LOSS);
    }
    lastTicks.remove(node);
  }

  /** Called every 250 ms while {@code node} runs. */
  void tick(String node, long nowNanos, long wallNanos) {
    Tick last = lastTicks.put(node, new Tick(nowNanos, wallNanos));
    if (last != null) {
      long gapNanos = nowNanos - last.nanos;
      if (gapNanos > 400_000_000 && !isMajorityTested) {
        events.add(Bug.Event.PAUSE);
      }
      if (Math.abs(wallNanos - last.wallNanos - gapNanos) > gapNanos / 20) {
        events.add(Bug.Event.CLOCK_CHANGE);
      }
    }
    armed.stream()
        .filter(bug -> events.containsAll(bug.trigger()) && requests >= bug.minRequests())
        .forEach(active::add);
  }

  /** Returns how the store is to treat {@code request}. */
  What behavior(Store.Request request) {
    isMajorityTested |= request.key().equals("faultline-majority");
    requests += request.isOfWorkload() ? 1 : 0;
    Optional<Bug> acting = active.stream().filter(bug -> bug.harms(request.key())).findFirst();
    acting.ifPresent(bug -> actingByKey.putIfAbsent(request.key(), bug));
    return acting.map(Bug::harm).orElse(What.NOTHING);
  }

  /** Returns the bugs that have crashed a node or given a provably wrong answer. */
  List<Bug> met() {
    return truth.harmedKeys().stream()
        .filter(actingByKey::containsKey)
        .map(actingByKey::get)
        .toList();
  }
}
