package dev.faultline.harness.run.health;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.StalledMajority;
import dev.faultline.checkers.replicas.ReplicaLag;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.health.ClusterWatch.ClusterView;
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
import java.util.concurrent.CompletionStage;

/**
 * Checks liveness during the main phase. The next fault, or the end of the current one, often
 * causes an election that repairs a stuck cluster. So if a {@link HealthyMajority} acknowledges no
 * write, or a node applies nothing although no fault is active, this class escalates in steps:
 *
 * <ol>
 *   <li>It pauses the fault plan, and writes through each node of the majority.
 *   <li>It stops the simulator's background faults, which could be the cause. So could overload, so
 *       if no write succeeds, it also suspends all requests but its own.
 *   <li>After the recovery timeout, it records a violation and lets the plan continue.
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

  /** The run that is monitored. */
  public interface Host {
    /** Returns whether something else explains a lack of progress, such as a crashed node. */
    boolean excusesStall();

    void stopBackgroundFaults();

    /** Suspends or resumes the requests of the workload and the filler writes. */
    void setLoadSuspended(boolean isSuspended);

    /** Adds a nemesis event to the history. */
    void record(String function, Json value);
  }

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

  /** How long a write and a lagging node have been awaited; 0 for a wait that is still ordinary. */
  private record Waits(long stallNanos, long lagNanos) {
    static final Waits NONE = new Waits(0, 0);
  }

  private final Settings settings;
  private final Scheduler scheduler;
  private final PlanRunner nemesis;
  private final ClientFactory clients;
  private final Host host;
  private final MembershipAgreement membership;
  private final LagTracker lags = new LagTracker();
  private final Set<String> nodesBeingProbed = new HashSet<>();

  // Separate, so that followers that apply lazily do not use up the time for stalls.
  private final PauseBudget stallPauses;
  private final PauseBudget lagPauses;

  private List<NodeStatus> statuses = List.of();
  private long lastWriteNanos;

  /** When progress was last not required. */
  private long lastExcusedNanos;

  /** The entries that were applied since the load was suspended. */
  private Backlog backlog = new Backlog();

  /** The probes in that time that may have added an entry, because no node refused them. */
  private long unansweredProbes;

  private boolean isStarted;
  private long probeValue;
  private boolean hasProbeSucceeded;

  private boolean isStopped;
  private boolean hasWarned;
  private boolean hasChecked;

  public ProgressMonitor(
      Settings settings,
      Scheduler scheduler,
      PlanRunner nemesis,
      ClientFactory clients,
      Host host) {
    this.settings = settings;
    this.scheduler = scheduler;
    this.nemesis = nemesis;
    this.clients = clients;
    this.host = host;
    this.stallPauses = pauseBudget(settings.recoveryTimeout());
    this.lagPauses = pauseBudget(settings.recoveryTimeout());
    this.membership = new MembershipAgreement(settings.nodes());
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

  /** Returns whether a fault that began now could keep the check from ever taking effect. */
  public boolean awaitsPreconditions() {
    return isStarted && !(hasProbeSucceeded && membership.isReached());
  }

  public void stop() {
    isStopped = true;
    nemesis.setPaused(false);
    host.setLoadSuspended(false);
  }

  /**
   * Suspends the load in the middle half of the recovery timeout, unless {@code recovery} has
   * completed, so that an overloaded cluster can drain its queues. The last quarter has load again,
   * because followers may need new entries to catch up.
   */
  public void drainDuring(CompletionStage<?> recovery) {
    long quarterNanos = settings.recoveryTimeout().toNanos() / 4;
    Scheduler.Timer suspension = scheduler.after(quarterNanos, () -> host.setLoadSuspended(true));
    Scheduler.Timer resumption =
        scheduler.after(3 * quarterNanos, () -> host.setLoadSuspended(false));
    var unused =
        recovery.whenComplete((unused2, unused3) -> {
          suspension.cancel();
          resumption.cancel();
          host.setLoadSuspended(false);
        });
  }

  /** Takes a poll of the nodes' statuses into account. */
  public void observe(ClusterView view) {
    statuses = view.statuses();
    membership.observe(view);
    backlog.observe(statuses);
    lags.observe(Positions.of(statuses), scheduler.nowNanos());
  }

  public void writeAcknowledged() {
    lastWriteNanos = scheduler.nowNanos();
  }

  private void poll() {
    if (isStopped) {
      return;
    }
    if (nemesis.isChangingMembers()) {
      membership.membersChanging();
    }
    Optional<HealthyMajority> majority = nemesis.healthyMajority();
    Waits waits = Waits.NONE;
    if (majority.isPresent() && mustMakeProgress()) {
      hasChecked = true;
      waits = check(majority.get());
    } else {
      lastExcusedNanos = scheduler.nowNanos();
      if (majority.isPresent() && !host.excusesStall()) {
        warnOfUncheckedStall(majority.get());
      }
    }
    if (!waits.equals(Waits.NONE) || !hasProbeSucceeded) {
      majority.ifPresent(healthy -> healthy.nodes().forEach(this::probe));
    }
    boolean pausesForStall = stallPauses.tryPause(waits.stallNanos());
    boolean pausesForLag = lagPauses.tryPause(waits.lagNanos());
    if (!isStopped && isSuspicious(waits.stallNanos()) && !pausesForStall) {
      warnOnce(
          "the fault plan had used up its time to wait for progress, so a later fault may have repaired a stuck cluster");
    }
    nemesis.setPaused(!isStopped && (pausesForStall || pausesForLag));
    boolean suspendsLoad = !isStopped && waits.stallNanos() >= BACKGROUND_FAULT_TIME.toNanos();
    host.setLoadSuspended(suspendsLoad);
    if (!suspendsLoad) {
      backlog = new Backlog();
      unansweredProbes = 0;
    }
    scheduler.after(POLL_INTERVAL.toNanos(), this::poll);
  }

  /** Warns of a fault that precedes the first check, or during which writes stop unchecked. */
  private void warnOfUncheckedStall(HealthyMajority majority) {
    long stalledNanos = scheduler.nowNanos() - Math.max(nemesis.lastChangeNanos(), lastWriteNanos);
    if (!majority.unreachable().isEmpty() && (!hasChecked || isSuspicious(stalledNanos))) {
      warnOnce(
          "a fault was active, but progress was not required yet: "
              + (hasProbeSucceeded
                  ? "some node had not applied new entries since the start or a membership change"
                  : "no write to the key " + RecoveryWait.PROBE_KEY + " had succeeded"));
    }
  }

  /** Returns whether a time without writes is longer than two failovers. */
  private boolean isSuspicious(long stalledNanos) {
    return stalledNanos > 2 * FAILOVER_TIMEOUTS * settings.electionTimeout().toNanos();
  }

  private void warnOnce(String text) {
    if (!hasWarned) {
      hasWarned = true;
      host.record(StatsChecker.INCOMPLETE_CHECK_FUNCTION, Json.of(text));
    }
  }

  /** A probe that has never worked proves nothing. */
  private boolean mustMakeProgress() {
    return !awaitsPreconditions() && !host.excusesStall();
  }

  private Waits check(HealthyMajority majority) {
    long now = scheduler.nowNanos();
    boolean isWholeCluster = majority.unreachable().isEmpty();
    long healthySinceNanos = Math.max(lastExcusedNanos, nemesis.lastChangeNanos());
    long stalledNanos = now - Math.max(healthySinceNanos, lastWriteNanos);
    Optional<ReplicaLag> lag =
        isWholeCluster && settings.checksCatchUp()
            ? lags.longestLag(healthySinceNanos, now)
            : Optional.empty();
    long lagNanos = lag.map(ReplicaLag::stuckNanos).orElse(0L);
    long waitedNanos = Math.max(stalledNanos, lagNanos);

    // The time between two faults is often shorter than a failover.
    long ordinaryNanos =
        settings.electionTimeout().toNanos() * (isWholeCluster ? 1 : FAILOVER_TIMEOUTS);
    Waits waits =
        new Waits(
            stalledNanos < ordinaryNanos ? 0 : stalledNanos,
            lagNanos < ordinaryNanos ? 0 : lagNanos);
    if (waits.equals(Waits.NONE) || waitedNanos < BACKGROUND_FAULT_TIME.toNanos()) {
      return waits;
    }
    host.stopBackgroundFaults();

    long limitNanos =
        Math.max(
                BACKGROUND_FAULT_TIME.toNanos(),
                settings.electionTimeout().toNanos() * FAILOVER_TIMEOUTS)
            + settings.recoveryTimeout().toNanos();
    if (stalledNanos >= limitNanos) {
      reportStall(majority, now - stalledNanos);
      stop();
    } else if (waitedNanos >= limitNanos && stalledNanos < settings.probeTimeout().toNanos()) {
      host.record(ReplicaLag.FUNCTION, lag.orElseThrow().json());
      stop();
    }
    return waits;
  }

  private void reportStall(HealthyMajority majority, long sinceNanos) {
    List<String> states =
        statuses.stream()
            .filter(status -> majority.nodes().contains(status.node()))
            .map(ProgressMonitor::describe)
            .toList();
    // A node that does not answer may need all of its peers in order to start.
    if (majority.unreachable().isEmpty() || states.size() == majority.nodes().size()) {
      host.record(
          StalledMajority.FUNCTION,
          new StalledMajority(
                  majority.nodes(),
                  majority.unreachable(),
                  sinceNanos,
                  states,
                  backlog.evidence(unansweredProbes).orElse(""))
              .json());
    }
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
          if (outcome instanceof Outcome.Ok) {
            hasProbeSucceeded = true;
            writeAcknowledged();
          } else if (!(outcome instanceof Outcome.Fail)) {
            unansweredProbes++;
          }
          scheduler.after(PROBE_INTERVAL.toNanos(), () -> nodesBeingProbed.remove(node));
        });
  }
}
