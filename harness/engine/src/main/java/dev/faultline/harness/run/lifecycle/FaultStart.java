package dev.faultline.harness.run.lifecycle;

import com.google.common.collect.Comparators;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunEvent.ClientEvent;
import dev.faultline.harness.run.events.RunEvent.LoadReduced;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import dev.faultline.harness.run.health.ProgressMonitor;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.load.FillerWrites;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.harness.system.model.RoleDescription;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Starts a run's faults, with the extra writes and the progress check that accompany them. They
 * wait until the system serves, because breaking a system that never worked proves nothing.
 * Confined to the scheduler's thread.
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
  private final RunContext run;
  private final FillerWrites filler;
  private final ProgressMonitor progress;

  /** The types of the events that writes have had so far. */
  private final Set<EventType> writeEvents = EnumSet.noneOf(EventType.class);

  private final Set<String> servingNodes = new LinkedHashSet<>();
  private final Multiset<String> writesByNode = LinkedHashMultiset.create();
  private long successes;
  private long startNanos;
  private long firstDueNanos = Long.MAX_VALUE;
  private boolean hasGivenUp;

  FaultStart(RunContext run) {
    this.run = run;
    this.request = run.request;
    this.scheduler = run.scheduler;
    this.filler =
        new FillerWrites(
            scheduler,
            run.clients,
            run.nemesis,
            run.cluster.roles().clientNodes(),
            () -> run.watch.leader().map(StatusPoll.Status::node));
    RoleDescription role = request.system().clientRole();
    ProgressMonitor.Settings settings =
        new ProgressMonitor.Settings(
            run.cluster.nodes(),
            run.scenario.cluster().options().electionTimeout(),
            ClientLoad.longTimeout(run.scenario),
            run.scenario.recoveryTimeout(),
            Replication.of(role).requires(StateCheck.CATCH_UP)
                && Replication.missingFields(role, StateCheck.CATCH_UP).isEmpty());
    this.progress =
        new ProgressMonitor(
            settings,
            run.log,
            run.nemesis,
            run.longTimeoutClients,
            run.members,
            run.trickle,
            run.environment::stopBackgroundFaults);
    run.log.on(ClientEvent.class, client -> observe(client.event()));
    run.log.on(LoadReduced.class, load -> filler.setSuspended(load.isReduced()));
  }

  private void observe(Event event) {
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
   * Starts the plan after the first success, or after a timeout, unless {@code clients} end first.
   * Completes when the plan's time has elapsed.
   */
  CompletableFuture<?> afterFirstSuccess(Future<?> clients) {
    startNanos = scheduler.nowNanos();
    CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
    poll(clients, () -> begin(elapsed));
    return elapsed;
  }

  private void begin(CompletableFuture<Boolean> elapsed) {
    postpone();
    var _ = run.nemesis.begin();
    if (request.plan().waitsForWrites()) {
      filler.start();
    }
    if (request.checksProgress()) {
      progress.start();
    }
    run.nemesis.scheduleEnd(run.scenario.load().duration(), () -> elapsed.complete(true));
  }

  /** Begins to record the evidence of progress, if the run checks that. */
  void watchProgress() {
    if (request.checksProgress()) {
      progress.watch();
    }
  }

  void stopProgressCheck() {
    progress.stop();
  }

  void stop() {
    filler.stop();
    progress.stop();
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
  private void postpone() {
    Duration limit =
        request.checksProgress()
            ? ORDINARY_WAIT
            : Comparators.min(ORDINARY_WAIT, request.scenario().load().duration());
    run.nemesis.postponeWhile(
        () -> {
          firstDueNanos = Math.min(firstDueNanos, scheduler.nowNanos());
          return (servesOnlyReads() && keepWaitingForService())
              || (scheduler.nowNanos() - firstDueNanos < limit.toNanos()
                  && (isWarmingUp() || progress.awaitsPreconditions()));
        },
        MAX_WAIT.plus(ORDINARY_WAIT));
  }

  /** Escalates a wait for service, and returns whether it continues. */
  private boolean keepWaitingForService() {
    Duration waited = Duration.ofNanos(scheduler.nowNanos() - startNanos);
    if (waited.compareTo(ORDINARY_WAIT) >= 0) {
      run.environment.stopBackgroundFaults();
    }
    if (!hasGivenUp
        && waited.compareTo(
                Comparators.min(MAX_WAIT, ORDINARY_WAIT.plus(request.scenario().recoveryTimeout())))
            >= 0) {
      hasGivenUp = true;
      // Otherwise the leader's clients may happen to be the ones that only read.
      if (servingNodes.stream().allMatch(node -> writesByNode.count(node) >= MIN_WRITES_PER_NODE)) {
        run.log.append(new PhaseBegan(StatsChecker.NOT_SERVING_PHASE));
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
