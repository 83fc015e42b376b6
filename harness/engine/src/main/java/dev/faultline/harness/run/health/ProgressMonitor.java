package dev.faultline.harness.run.health;

import com.google.common.collect.Comparators;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.recovery.Judgment;
import dev.faultline.checkers.recovery.LivenessJudge;
import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.recovery.ProgressCheck;
import dev.faultline.checkers.recovery.StalledMajority;
import dev.faultline.checkers.replicas.ReplicaLag;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.events.RunEvent.LoadReduced;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.Polled;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.fault.HealthyMajority;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Steers the main phase so that the {@link LivenessJudge} can judge it. The next fault, or the end
 * of the current one, often causes an election that repairs a stuck cluster. So if a {@link
 * HealthyMajority} acknowledges no write, or a node applies nothing although no fault is active,
 * this class escalates in steps:
 *
 * <ol>
 *   <li>It pauses the fault plan, and writes through each node of the majority.
 *   <li>It reduces the load to a trickle, and stops the simulator's background faults.
 *   <li>When the judge ends the wait, it records the result and lets the plan continue.
 * </ol>
 *
 * <p>Any progress resumes the plan at once. Confined to the scheduler's thread.
 */
public final class ProgressMonitor {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(250);

  /** The election timeouts in which a healthy majority usually replaces its leader. */
  private static final int FAILOVER_TIMEOUTS = 2;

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

  /**
   * How long a write and a lagging node have been awaited; 0 until the wait exceeds the usual time
   * of an election.
   */
  private record Waits(long stallNanos, long lagNanos) {
    static final Waits NONE = new Waits(0, 0);
  }

  private final Settings settings;
  private final Scheduler scheduler;
  private final PlanRunner nemesis;
  private final ClientFactory clients;
  private final RunLog log;
  private final Runnable stopBackgroundFaults;
  private final MembershipAgreement membership;
  private final MemberKinds members;
  private final Trickle trickle;
  private final DriverStalls driverStalls = new DriverStalls();
  private final DriverDiagnosis diagnosis;
  private final Duration limit;
  private final LivenessJudge judge;
  private final Set<String> nodesBeingProbed = new HashSet<>();

  // Separate, so that followers that apply lazily do not use up the time for stalls.
  private final PauseBudget stallPauses;
  private final PauseBudget lagPauses;

  private List<NodeStatus> statuses = List.of();
  private long lastWriteNanos;

  /** The last change of faults, as of the last poll. */
  private long lastChangeNanos;

  /** Why the plan does not wait for the current, suspicious stall; empty if there is none. */
  private Optional<Excuse> unawaitedStall = Optional.empty();

  /** The first such stall that lasted until the faults changed. */
  private Optional<Excuse> uncheckedStall = Optional.empty();

  /** The stall that ends the check once the driver has been diagnosed. */
  private @Nullable StalledMajority pendingStall;

  private boolean isStarted;
  private long probeValue;
  private boolean hasProbeSucceeded;

  private boolean isStopped;
  private boolean isRequired;
  private long requiredWrites;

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
    this.diagnosis = new DriverDiagnosis(scheduler);
    this.limit =
        Comparators.max(
                BACKGROUND_FAULT_TIME, settings.electionTimeout().multipliedBy(FAILOVER_TIMEOUTS))
            .plus(settings.recoveryTimeout());
    this.judge = new LivenessJudge(scheduler.nowNanos(), limit);
    long witnessNanos = scheduler.nowNanos() + WITNESS_TIME.toNanos();
    this.membership =
        new MembershipAgreement(
            settings.nodes(),
            node -> scheduler.nowNanos() > witnessNanos && members.mayBeWitness(node));
    log.on(Polled.class, this::observe);
    log.onCompleted(finished -> {
      if (!finished.operation().isReadOnly()) {
        writeFinished(finished.node(), finished.outcome());
      }
    });
  }

  /** Returns the longest time by which a monitor prolongs a run. */
  public static Duration maxDelay(Duration recoveryTimeout) {
    return pauseBudget(recoveryTimeout).limit().multipliedBy(2);
  }

  private static PauseBudget pauseBudget(Duration recoveryTimeout) {
    return new PauseBudget(POLL_INTERVAL, BACKGROUND_FAULT_TIME, recoveryTimeout);
  }

  /** Starts monitoring, unless the system has no plain writes. The plan must have begun. */
  public void start() {
    if (clients.supports().stream()
        .anyMatch(type -> type.isAssignableFrom(Operation.Write.class))) {
      isStarted = true;
      poll();
    }
  }

  /**
   * Returns whether the check still waits for its first successful probe, or for the nodes to agree
   * on the membership. A fault injected now could prevent both.
   */
  public boolean awaitsPreconditions() {
    return isStarted && !(hasProbeSucceeded && membership.isReached());
  }

  /** Ends the check, and records its result. Idempotent. */
  public void stop() {
    if (pendingStall != null) {
      finish(StalledMajority.FUNCTION, pendingStall.json());
      return;
    }
    finish(
        ProgressCheck.FUNCTION,
        new ProgressCheck(requiredWrites, uncheckedStall.or(() -> unawaitedStall)).json());
  }

  private void finish(String function, Json result) {
    if (isStarted && !isStopped) {
      log.append(new Observed(function, result));
    }
    isStopped = true;
    nemesis.setPaused(false);
    trickle.endWait();
    log.append(new LoadReduced(false));
  }

  private void observe(Polled poll) {
    statuses = poll.statuses();
    Positions.of(statuses).withoutWitnesses(members).reportTo(judge, scheduler.nowNanos());
    membership.observe(poll);
  }

  /** Records the outcome of a write, which is null if the write timed out. */
  private void writeFinished(String node, @Nullable Outcome outcome) {
    if (outcome != null) {
      driverStalls.observe(node, /* isReadOnly= */ false, outcome);
      diagnosis.observe(node, outcome);
    }
    if (outcome instanceof Outcome.Ok) {
      lastWriteNanos = scheduler.nowNanos();
      judge.served(lastWriteNanos);
      requiredWrites += isRequired ? 1 : 0;
      endUnawaitedStall();
    } else if (!(outcome instanceof Outcome.Fail)) {
      judge.writeUnanswered();
    }
  }

  private void endUnawaitedStall() {
    if (nemesis.lastChangeNanos() != lastChangeNanos && uncheckedStall.isEmpty()) {
      uncheckedStall = unawaitedStall;
    }
    unawaitedStall = Optional.empty();
  }

  private void poll() {
    if (isStopped) {
      return;
    }
    if (nemesis.isChangingMembers()) {
      membership.membersChanging();
    }
    long now = scheduler.nowNanos();
    endUnawaitedStall();
    lastChangeNanos = nemesis.lastChangeNanos();
    Optional<HealthyMajority> majority =
        nemesis
            .healthyMajority()
            .filter(each -> members.mayBeQuorum(each.nodes(), each.unreachable()));
    boolean isHealthy = majority.isPresent() && log.state().excuse().isEmpty();
    isRequired = isHealthy && !awaitsPreconditions();
    judge.disturbed(isRequired ? lastChangeNanos : now);
    Waits waits = isRequired ? consultJudge(majority.orElseThrow(), now) : Waits.NONE;
    if (isStopped || pendingStall != null) {
      return;
    }
    if (isHealthy
        && !isRequired
        && !majority.orElseThrow().unreachable().isEmpty()
        && isSuspicious(now - Math.max(lastChangeNanos, lastWriteNanos))) {
      unawaitedStall =
          Optional.of(
              Excuse.Kind.UNSETTLED.because(
                  "writes stopped during a fault, but progress was not required yet: "
                      + (hasProbeSucceeded
                          ? "some node had not applied new entries since the start or a membership change"
                          : "no write to the key " + RecoveryWait.PROBE_KEY + " had succeeded")));
    }
    if (!waits.equals(Waits.NONE) || !hasProbeSucceeded || unawaitedStall.isPresent()) {
      majority.ifPresent(healthy -> healthy.nodes().forEach(this::probe));
    }
    steer(waits, now);
    scheduler.after(POLL_INTERVAL.toNanos(), this::poll);
  }

  private void steer(Waits waits, long now) {
    boolean pausesForStall = stallPauses.tryPause(waits.stallNanos());
    boolean pausesForLag = lagPauses.tryPause(waits.lagNanos());
    if (isSuspicious(waits.stallNanos()) && !pausesForStall) {
      unawaitedStall =
          Optional.of(
              Excuse.Kind.PLAN_CONTINUED.because(
                  "the fault plan had used up its time to wait for progress, so a later fault may have repaired a stuck cluster"));
    }
    nemesis.setPaused(pausesForStall || pausesForLag);
    if (waits.stallNanos() > 0) {
      trickle.awaitService(now - waits.stallNanos(), limit);
    } else if (waits.lagNanos() > 0) {
      trickle.awaitReplica(now - waits.lagNanos(), limit);
    } else {
      trickle.endWait();
    }
    log.append(new LoadReduced(trickle.isActive()));
    if (Math.max(waits.stallNanos(), waits.lagNanos()) >= BACKGROUND_FAULT_TIME.toNanos()) {
      stopBackgroundFaults.run();
    }
  }

  /** Returns whether a time without writes is longer than two failovers. */
  private boolean isSuspicious(long stalledNanos) {
    return stalledNanos > 2 * FAILOVER_TIMEOUTS * settings.electionTimeout().toNanos();
  }

  /** Returns the current waits, and ends the check if one of them has failed. */
  private Waits consultJudge(HealthyMajority majority, long now) {
    Judgment service = judge.judgeService(now);
    if (!service.isConverging()) {
      diagnoseAndStop(stallOf(majority, service, now));
      return Waits.NONE;
    }
    boolean isWholeCluster = majority.unreachable().isEmpty();
    long stallNanos = service.waitedNanos();
    long lagNanos = 0;
    for (String node :
        isWholeCluster && settings.checksCatchUp() ? majority.nodes() : List.<String>of()) {
      Judgment replica = judge.judgeReplica(node, now);
      if (replica.state() == Judgment.State.STUCK
          && stallNanos < settings.probeTimeout().toNanos()) {
        log.append(
            new Observed(ReplicaLag.FUNCTION, ReplicaLag.judged(node, judge, replica).json()));
        stop();
        return Waits.NONE;
      }
      lagNanos = Math.max(lagNanos, replica.excuse().isEmpty() ? replica.waitedNanos() : 0);
    }
    // The time between two faults is often shorter than a failover.
    long ordinaryNanos =
        settings.electionTimeout().toNanos() * (isWholeCluster ? 1 : FAILOVER_TIMEOUTS);
    return new Waits(
        stallNanos < ordinaryNanos ? 0 : stallNanos, lagNanos < ordinaryNanos ? 0 : lagNanos);
  }

  private void diagnoseAndStop(StalledMajority stall) {
    pendingStall = stall;
    if (stall.excuse().isPresent()) {
      stop();
      return;
    }
    Operation write = new Operation.Write(RecoveryWait.PROBE_KEY, ++probeValue);
    var unused =
        diagnosis
            .excuse(clients, stall.nodes(), write, stall.sinceNanos())
            .thenAccept(excuse -> {
              if (!isStopped) {
                pendingStall =
                    new StalledMajority(
                        stall.nodes(),
                        stall.unreachable(),
                        stall.sinceNanos(),
                        stall.states(),
                        excuse);
                stop();
              }
            });
  }

  private StalledMajority stallOf(HealthyMajority majority, Judgment judgment, long now) {
    List<String> states =
        statuses.stream()
            .filter(status -> majority.nodes().contains(status.node()))
            .map(ProgressMonitor::describe)
            .toList();
    Optional<Excuse> excuse =
        majority.unreachable().isEmpty() || states.size() == majority.nodes().size()
            ? judgment
                .excuse()
                .or(() -> driverStalls.excuse(majority.nodes()))
                .or(() -> members.excuseStall(majority.nodes(), majority.unreachable()))
            : Optional.of(
                Excuse.Kind.UNSETTLED.because(
                    "a node did not report its status, and may need all of its peers in order to start"));
    return new StalledMajority(
        majority.nodes(), majority.unreachable(), now - judgment.waitedNanos(), states, excuse);
  }

  private static String describe(NodeStatus status) {
    String role =
        status
            .state()
            .role()
            .map(each -> each.name().toLowerCase(Locale.ROOT))
            .orElse(status.claimsLeadership() ? "leader" : "not the leader");
    return status.node()
        + ": "
        + role
        + (status.reportsTerm() ? " in term " + status.term() : "")
        + (status.reportsAppliedIndex() ? ", at position " + status.appliedIndex() : "");
  }

  /** Writes over a new connection, because the workload's clients may be idle or waiting. */
  private void probe(String node) {
    if (!nodesBeingProbed.add(node)) {
      return;
    }
    Operation write = new Operation.Write(RecoveryWait.PROBE_KEY, ++probeValue);
    TimedCall.start(
        scheduler,
        settings.probeTimeout(),
        "no response within ",
        () ->
            clients
                .open(node)
                .thenCompose(client ->
                    client.invoke(write).whenComplete((unused, unused2) -> client.close())),
        (outcome, unused) -> {
          hasProbeSucceeded |= outcome instanceof Outcome.Ok;
          writeFinished(node, outcome);
          scheduler.after(PROBE_INTERVAL.toNanos(), () -> nodesBeingProbed.remove(node));
        });
  }
}
