package dev.faultline.harness.run.health;

import com.google.common.collect.Comparators;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.recovery.Liveness;
import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.recovery.ProgressView;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.checkers.recovery.WaitFact;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.events.RunEvent.LoadReduced;
import dev.faultline.harness.run.events.RunEvent.Polled;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.nemeses.fault.HealthyMajority;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Steers the main phase so that the {@link ProgressView} can check it. The next fault, or the end
 * of the current one, often causes an election that repairs a stuck cluster. So if a {@link
 * HealthyMajority} acknowledges no write, or a node applies nothing although no fault is active,
 * this class escalates in steps:
 *
 * <ol>
 *   <li>It pauses the fault plan, and writes through each node of the majority.
 *   <li>It reduces the load to a trickle, and stops the simulator's background faults.
 *   <li>When the view ends the wait, it lets the plan continue.
 * </ol>
 *
 * <p>Any progress resumes the plan at once. Confined to the scheduler's thread.
 */
public final class ProgressMonitor {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(250);

  /**
   * Longer than common RPC timeouts and backoffs, so that few runs lose their background faults.
   */
  private static final Duration BACKGROUND_FAULT_TIME = Duration.ofSeconds(15);

  /**
   * How long to wait before a node at log position 0 may count as a witness, which stores no data.
   * Every node starts at that position.
   */
  private static final Duration WITNESS_TIME = Duration.ofSeconds(5);

  /**
   * The settings of a monitor.
   *
   * @param checksCatchUp whether every node must apply new entries
   */
  public record Settings(
      List<String> nodes,
      Duration electionTimeout,
      Duration probeTimeout,
      Duration recoveryTimeout,
      boolean checksCatchUp) {}

  private final Settings settings;
  private final Scheduler scheduler;
  private final PlanRunner nemesis;
  private final ClientFactory clients;
  private final RunLog log;
  private final Runnable stopBackgroundFaults;
  private final MembershipAgreement membership;
  private final MemberKinds members;
  private final Trickle trickle;
  private final Duration limit;

  private final Set<String> nodesBeingProbed = new HashSet<>();

  // Separate, so that followers that apply lazily do not use up the time for stalls.
  private final PauseBudget stallPauses;
  private final PauseBudget lagPauses;

  /** The last conditions that were recorded. */
  private WaitFact.@Nullable Majority majority;

  /** The last poll at which progress was not required. */
  private long exemptNanos;

  private boolean isPaused;
  private boolean isWatching;
  private boolean isStarted;

  private boolean isStopped;
  private long probeValue;

  public ProgressMonitor(
      Settings settings,
      RunLog log,
      PlanRunner nemesis,
      ClientFactory clients,
      MemberKinds members,
      Trickle trickle,
      Runnable stopBackgroundFaults) {
    this.settings = settings;
    this.scheduler = log.scheduler();
    this.nemesis = nemesis;
    this.clients = clients;
    this.log = log;
    this.stopBackgroundFaults = stopBackgroundFaults;
    this.stallPauses = pauseBudget(settings.recoveryTimeout());
    this.lagPauses = pauseBudget(settings.recoveryTimeout());
    this.members = members;
    this.trickle = trickle;

    this.limit =
        Comparators.max(
                BACKGROUND_FAULT_TIME,
                settings.electionTimeout().multipliedBy(ProgressView.FAILOVER_TIMEOUTS))
            .plus(settings.recoveryTimeout());
    this.exemptNanos = scheduler.nowNanos();
    long witnessNanos = scheduler.nowNanos() + WITNESS_TIME.toNanos();
    this.membership =
        new MembershipAgreement(
            settings.nodes(),
            node -> scheduler.nowNanos() > witnessNanos && members.mayBeWitness(node));
    log.on(Polled.class, polled -> observe(polled.poll()));
  }

  /** Returns the longest time by which a monitor prolongs a run. */
  public static Duration maxDelay(Duration recoveryTimeout) {
    return pauseBudget(recoveryTimeout).limit().multipliedBy(2);
  }

  private static PauseBudget pauseBudget(Duration recoveryTimeout) {
    return new PauseBudget(POLL_INTERVAL, BACKGROUND_FAULT_TIME, recoveryTimeout);
  }

  /** Begins to record the polls, unless the system has no plain writes. */
  public void watch() {
    isWatching =
        clients.supports().stream().anyMatch(type -> type.isAssignableFrom(Operation.Write.class));
    record(
        new WaitFact.ProgressBegan(
            limit.toNanos(),
            settings.electionTimeout().toNanos(),
            settings.probeTimeout().toNanos(),
            settings.checksCatchUp()));
  }

  /** Starts to require progress, if it is being watched. The plan must have begun. */
  public void start() {
    isStarted = isWatching;
    poll();
  }

  /**
   * Returns whether the check still waits for its first successful probe, or for the nodes to agree
   * on the membership. A fault injected now could prevent both.
   */
  public boolean awaitsPreconditions() {
    return isStarted && !(log.liveness().progress().hasProbeSucceeded() && membership.isReached());
  }

  /** Ends the check, and lets the plan continue. Idempotent. */
  public void stop() {
    end();
    isStopped = true;
    nemesis.setPaused(false);
    trickle.endWait();
    log.append(new LoadReduced(false));
  }

  private void end() {
    record(new WaitFact.ProgressEnded());
    isWatching = false;
  }

  private void record(Fact fact) {
    if (isWatching) {
      log.record(fact);
    }
  }

  private void observe(StatusPoll poll) {
    record(new WaitFact.ProgressPoll(poll, members.witnessesAmong(poll.positions())));
    membership.observe(poll);
  }

  private void poll() {
    if (!isWatching) {
      return;
    }
    if (nemesis.isChangingMembers()) {
      membership.membersChanging();
    }
    long now = scheduler.nowNanos();
    Optional<HealthyMajority> healthy =
        nemesis
            .healthyMajority()
            .filter(each -> members.mayBeQuorum(each.nodes(), each.unreachable()));
    recordMajority(healthy.filter(_ -> log.state().excuse().isEmpty()), now);
    ProgressView view = log.liveness().progress();
    if (view.hasFailed(now)) {
      end();
      diagnoseAndStop(view.driverSuspects(now));
      return;
    }
    long stallNanos = view.stallNanos(now);
    long lagNanos = view.lagNanos(now);
    if (stallNanos > 0 || lagNanos > 0 || !view.hasProbeSucceeded() || view.isUnsettledStall(now)) {
      healthy.ifPresent(each -> each.nodes().forEach(this::probe));
    }
    steer(stallNanos, lagNanos, now);
    scheduler.after(POLL_INTERVAL.toNanos(), this::poll);
  }

  private void recordMajority(Optional<HealthyMajority> healthy, long now) {
    boolean isRequired = healthy.isPresent() && !awaitsPreconditions();
    exemptNanos = isRequired ? exemptNanos : now;
    long changedNanos = nemesis.lastChangeNanos();
    WaitFact.Majority current =
        new WaitFact.Majority(
            healthy.map(HealthyMajority::nodes).orElse(List.of()),
            healthy.map(HealthyMajority::unreachable).orElse(List.of()),
            members.voters(),
            members.nonVoters(),
            changedNanos,
            isRequired ? Optional.of(Math.max(changedNanos, exemptNanos)) : Optional.empty());
    if (!current.equals(majority)) {
      majority = current;
      record(current);
    }
  }

  private void steer(long stallNanos, long lagNanos, long now) {
    boolean pausesForStall = stallPauses.tryPause(stallNanos);
    boolean pausesForLag = lagPauses.tryPause(lagNanos);
    if (pausesForStall != isPaused) {
      isPaused = pausesForStall;
      record(new WaitFact.PlanPaused(isPaused));
    }
    nemesis.setPaused(pausesForStall || pausesForLag);
    if (stallNanos > 0) {
      trickle.awaitService(now - stallNanos, limit);
    } else if (lagNanos > 0) {
      trickle.awaitReplica(now - lagNanos, limit);
    } else {
      trickle.endWait();
    }
    log.append(new LoadReduced(trickle.isActive()));
    if (Math.max(stallNanos, lagNanos) >= BACKGROUND_FAULT_TIME.toNanos()) {
      stopBackgroundFaults.run();
    }
  }

  private void diagnoseAndStop(List<String> suspects) {
    var _ =
        Probe.diagnose(scheduler, clients, suspects, nextWrite())
            .thenAccept(error -> {
              if (!isStopped) {
                error.map(WaitFact.StallDiagnosis::new).ifPresent(log::record);
                stop();
              }
            });
  }

  private Operation nextWrite() {
    return new Operation.Write(Liveness.PROBE_KEY, ++probeValue);
  }

  /** Writes over a new connection, because the workload's clients may be idle or waiting. */
  private void probe(String node) {
    if (!nodesBeingProbed.add(node)) {
      return;
    }
    Operation write = nextWrite();
    TimedCall.start(
        scheduler,
        settings.probeTimeout(),
        "no response within ",
        () -> Probe.invoke(clients, node, write),
        (outcome, _) -> {
          record(
              new WaitFact.ProgressProbe(
                  outcome == null ? Probe.unanswered(node, "") : Probe.reply(node, outcome)));
          scheduler.after(PROBE_INTERVAL.toNanos(), () -> nodesBeingProbed.remove(node));
        });
  }
}
