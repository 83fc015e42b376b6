package dev.faultline.harness.run.lifecycle;

import com.google.common.collect.Comparators;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.LoadSettings;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Holds back a run's faults until the system serves, because breaking a system that never worked
 * proves nothing. Confined to the scheduler's thread.
 */
final class FaultStart {
  /** The longest wait for a warm-up, and for service while background faults continue. */
  private static final Duration ORDINARY_WAIT = Duration.ofSeconds(10);

  /** A system that does not serve for this long, without any fault, is not merely slow to start. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(40);

  /** The share of the planned operations that real nodes must serve before the first fault. */
  private static final double WARM_UP_FRACTION = 0.025;

  private static final int MAX_WARM_UP_OPERATIONS = 100;
  private static final int MIN_WRITES_PER_NODE = 20;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final RunRequest request;
  private final Scheduler scheduler;
  private final RunEnvironment environment;
  private final Recorder recorder;

  /** The types of the events that writes have had so far. */
  private final Set<EventType> writeEvents = EnumSet.noneOf(EventType.class);

  private final Set<String> servingNodes = new LinkedHashSet<>();
  private final Multiset<String> writesByNode = LinkedHashMultiset.create();
  private long successes;
  private long startNanos;
  private long firstDueNanos = Long.MAX_VALUE;
  private boolean hasGivenUp;

  FaultStart(
      RunRequest request, Scheduler scheduler, RunEnvironment environment, Recorder recorder) {
    this.request = request;
    this.scheduler = scheduler;
    this.environment = environment;
    this.recorder = recorder;
  }

  /** Takes an event of a client into account. */
  void observe(Event event) {
    successes += event.type() == EventType.OK ? 1 : 0;
    if (writeEvents.contains(EventType.OK)) {
      return;
    }
    if (OutcomeCounts.isWrite(event.f(), event.value())) {
      writeEvents.add(event.type());
      writesByNode.add(String.valueOf(event.node()), event.type() == EventType.INVOKE ? 1 : 0);
    } else if (event.type() == EventType.OK) {
      servingNodes.add(String.valueOf(event.node()));
    }
  }

  /**
   * Runs {@code begin} after the first success, or after a timeout, unless {@code clients} end
   * first.
   */
  void afterFirstSuccess(Future<?> clients, Runnable begin) {
    startNanos = scheduler.nowNanos();
    poll(clients, begin);
  }

  private void poll(Future<?> clients, Runnable begin) {
    if (clients.isDone()) {
      return;
    }
    if (successes == 0 && keepWaitingForService()) {
      scheduler.after(POLL_INTERVAL.toNanos(), () -> poll(clients, begin));
    } else {
      begin.run();
    }
  }

  /** Postpones the plan while writes fail and, for a shorter time, while the run is not ready. */
  void postpone(PlanRunner nemesis, BooleanSupplier awaitsPreconditions) {
    Duration limit =
        request.checksProgress()
            ? ORDINARY_WAIT
            : Comparators.min(ORDINARY_WAIT, request.scenario().load().duration());
    nemesis.postponeWhile(
        () -> {
          firstDueNanos = Math.min(firstDueNanos, scheduler.nowNanos());
          return (servesOnlyReads() && keepWaitingForService())
              || (scheduler.nowNanos() - firstDueNanos < limit.toNanos()
                  && (isWarmingUp() || awaitsPreconditions.getAsBoolean()));
        },
        MAX_WAIT.plus(ORDINARY_WAIT));
  }

  /** Escalates a wait for service, and returns whether it continues. */
  private boolean keepWaitingForService() {
    Duration waited = Duration.ofNanos(scheduler.nowNanos() - startNanos);
    if (waited.compareTo(ORDINARY_WAIT) >= 0) {
      environment.stopBackgroundFaults();
    }
    if (!hasGivenUp
        && waited.compareTo(
                Comparators.min(MAX_WAIT, ORDINARY_WAIT.plus(request.scenario().recoveryTimeout())))
            >= 0) {
      hasGivenUp = true;
      // Otherwise the leader's clients may happen to be the ones that only read.
      if (servingNodes.stream().allMatch(node -> writesByNode.count(node) >= MIN_WRITES_PER_NODE)) {
        recorder.record(NemesisEvents.phase(scheduler.nowNanos(), StatsChecker.NOT_SERVING_PHASE));
      }
    }
    return !hasGivenUp;
  }

  /**
   * In a simulation, a write that is still pending does not count: stored seeds and minimized plans
   * may need a fault during the very first write.
   */
  private boolean servesOnlyReads() {
    boolean hasTriedToWrite =
        request.simulator().isEmpty()
            ? !writeEvents.isEmpty()
            : writeEvents.contains(EventType.FAIL) || writeEvents.contains(EventType.INFO);
    return hasTriedToWrite && !writeEvents.contains(EventType.OK) && successes > 0;
  }

  /**
   * On a busy machine, a server that has just started can answer once and then stall for seconds.
   */
  private boolean isWarmingUp() {
    LoadSettings planned = request.scenario().load();

    return request.simulator().isEmpty()
        && successes > 0
        && successes
            < Math.min(
                MAX_WARM_UP_OPERATIONS,
                WARM_UP_FRACTION * planned.rate() * planned.duration().toSeconds());
  }
}
