package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.loop.TimedCall.Answer;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.ActiveFaults;
import dev.faultline.nemeses.fault.FaultAction.ArmFailpoint;
import dev.faultline.nemeses.fault.FaultAction.ChangeAndRestart;
import dev.faultline.nemeses.fault.FaultAction.HitCall;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Executes a fault plan against a cluster, on a run's event loop.
 *
 * <p>Call {@link #begin} once on the loop when the main phase begins, and {@link #healAll} when it
 * ends for any reason. No method blocks, throws into the loop or waits indefinitely.
 */
public final class PlanRunner {

  /** The deadline of every action on nodes and links. */
  static final Duration DONE_WITHIN = Duration.ofSeconds(10);

  /** The deadline of every query to a node, and of a probe over a healthy link. */
  static final Duration ANSWERED_WITHIN = Duration.ofSeconds(1);

  /**
   * The deadline for starting or ending a custom fault, which takes several calls of up to ten
   * seconds each.
   */
  static final Duration APPLIED_WITHIN = Duration.ofSeconds(40);

  static final Duration HEALED_WITHIN = Duration.ofSeconds(10);
  static final Duration LOOK_EVERY = Duration.ofMillis(200);
  private static final long EFFECT_LOOKED_FOR_EVERY = Duration.ofMillis(20).toNanos();

  // Shared by all steps.
  final Scheduler loop;
  final Cluster cluster;
  final Roles roles;
  final CustomFaults customFaults;
  final FaultLog log;
  final LeaderFinder leaders;
  final ClusterReconciler reconciler;
  final Restarts restarts;

  /** The fault kinds that have been observed to take effect at least once. */
  final Set<FaultKind> seen = new HashSet<>();

  /** The nodes that were found to have exited unexpectedly. */
  final Set<String> exited = new HashSet<>();

  /** The nodes that were restarted and have not answered a probe since. */
  final Set<String> unheard = new HashSet<>();

  /** The state in which each node was last observed before an action changed it. */
  final Map<String, NodeCondition> found = new HashMap<>();

  /** Whether a node that a fault has crashed loses all of its data before it is restarted. */
  final boolean wipesOnRestart;

  /** The number of client writes that the system has acknowledged so far. */
  long acknowledgedWrites;

  private final FaultPlan plan;
  private final LeaderFinder.Watch watch;
  private final Map<String, Step> runs = new LinkedHashMap<>();
  private final List<FaultStep> awaitingTrigger = new ArrayList<>();
  private final PlanClock clock;
  private final CompletableFuture<List<FaultRecord>> finished = new CompletableFuture<>();
  private List<String> failedActs = List.of();

  Consumer<String> onRestart = node -> {};
  private final List<CompletableFuture<List<String>>> awaitingHeal = new ArrayList<>();

  /** Creates a runner for a plan that has only built-in faults. */
  public PlanRunner(Scheduler loop, Cluster cluster, FaultPlan plan, FaultLog log) {
    this(loop, cluster, CustomFaults.NONE, plan, log);
  }

  /** Creates a runner with the default settings for restarts. */
  public PlanRunner(
      Scheduler loop, Cluster cluster, CustomFaults customFaults, FaultPlan plan, FaultLog log) {
    this(loop, cluster, customFaults, plan, log, RestartSettings.DEFAULT);
  }

  /**
   * Creates a runner.
   *
   * @param customFaults the custom faults that the cluster's system and plugins provide
   * @throws dev.faultline.nemeses.PlanException if the cluster does not support the plan
   */
  public PlanRunner(
      Scheduler loop,
      Cluster cluster,
      CustomFaults customFaults,
      FaultPlan plan,
      FaultLog log,
      RestartSettings settings) {
    this.roles = cluster.roles();
    plan.check(
        cluster.nodes(), new SupportedFaults(roles, cluster.capabilities(), customFaults.offers()));
    this.loop = loop;
    this.clock = new PlanClock(loop);
    this.cluster = cluster;
    this.customFaults = customFaults;
    this.plan = plan;
    this.log = log;
    this.wipesOnRestart = settings.wipes();
    this.restarts = new Restarts(this, settings);
    this.leaders = new LeaderFinder(this);
    this.reconciler = new ClusterReconciler(this);
    this.watch = new LeaderFinder.Watch(loop, leaders, () -> observed(new Trigger.LeaderChanged()));
  }

  /** Returns the state of the plan's upgrade and corruptions. */
  public Restarts restarts() {
    return restarts;
  }

  /** Sets the listener that is called on the loop with each node that is about to restart. */
  public void onRestart(Consumer<String> listener) {
    onRestart = listener;
  }

  /**
   * Starts executing the plan. Its times are relative to this call.
   *
   * @return a stage that completes on the loop once all steps have ended, with their final records
   *     in plan order; never fails
   */
  public CompletionStage<List<FaultRecord>> begin() {
    restarts.begin();
    for (FaultStep step : plan.steps()) {
      runs.put(
          step.id(),
          step.fault().action() instanceof ChangeAndRestart ? restarts.create(step) : create(step));
      switch (step.trigger()) {
        case Trigger.At(Duration since) -> strikeAfter(step, since);
        case Trigger.After unused -> awaitingTrigger.add(step);
      }
    }
    if (plan.waitsForLeaderChange()) {
      watch.ask();
    }
    finishIfAllEnded();
    return finished.minimalCompletionStage();
  }

  /**
   * Immediately starts a step that is not part of the plan. Must be called on the loop.
   *
   * @param step the step to start; its trigger is ignored
   * @return a stage that completes on the loop once the fault's effect is known or {@code patience}
   *     has elapsed
   */
  public CompletionStage<FaultRecord> strike(FaultStep step, Duration patience) {
    Step run = create(step);
    runs.put(step.id(), run);
    run.strike();
    CompletableFuture<FaultRecord> known = new CompletableFuture<>();
    awaitEffect(run, loop.nowNanos() + patience.toNanos(), known);
    return known.minimalCompletionStage();
  }

  private Step create(FaultStep step) {
    return switch (step.fault().action()) {
      case ArmFailpoint(Failpoint failpoint) -> new FailpointRun(step, failpoint, this);
      case HitCall hit -> new CallFaultRun(step, hit.call(), this);
      default -> new StepRun(step, this);
    };
  }

  private void awaitEffect(Step run, long deadlineNanos, CompletableFuture<FaultRecord> known) {
    boolean seen = run.record().effect() == Effect.EFFECTIVE;
    if (seen || run.ended() || loop.nowNanos() >= deadlineNanos) {
      known.complete(run.record());
    } else {
      loop.after(EFFECT_LOOKED_FOR_EVERY, () -> awaitEffect(run, deadlineNanos, known));
    }
  }

  /** Returns the faults that are active. Must be called on the loop. */
  public ActiveFaults activeFaults() {
    return reconciler.faults();
  }

  /** Counts a client write that the system has acknowledged. Must be called on the loop. */
  public void writeAcknowledged() {
    acknowledgedWrites++;
  }

  /** Returns how many more writes the active faults wait for. Must be called on the loop. */
  public long missingWrites() {
    return faultSteps().mapToLong(StepRun::missingWrites).max().orElse(0);
  }

  /** Returns the targets of the active faults. Must be called on the loop. */
  public List<String> activeTargets() {
    return faultSteps().flatMap(run -> run.activeTargets().stream()).toList();
  }

  private Stream<StepRun> faultSteps() {
    return runs.values().stream().filter(StepRun.class::isInstance).map(StepRun.class::cast);
  }

  /** Returns the current record of every step, in plan order. Must be called on the loop. */
  public List<FaultRecord> records() {
    return runs.values().stream().map(Step::record).toList();
  }

  /**
   * Ends all steps and restores the cluster, so that links are healthy and nodes are running. Steps
   * that have not started are skipped. Idempotent: every call checks everything again. May be
   * called from any thread.
   *
   * @return a stage that completes with the problems that could not be repaired, or an empty list;
   *     never fails
   */
  public CompletionStage<List<String>> healAll() {
    CompletableFuture<List<String>> result = new CompletableFuture<>();
    loop.post(() -> heal(result));
    return result.minimalCompletionStage();
  }

  /**
   * Returns the actions of the last {@link #healAll} that failed, as opposed to those that
   * succeeded but whose effect was not observed. Must be called on the loop.
   */
  public List<String> failedActs() {
    return failedActs;
  }

  private void heal(CompletableFuture<List<String>> result) {
    awaitingHeal.add(result);
    if (awaitingHeal.size() > 1) {
      return; // Healing is in progress, and all callers share its outcome.
    }

    watch.stop();
    clock.stop();
    awaitingTrigger.clear();
    runs.values().forEach(Step::abort);
    reconciler.clear(settled -> checkEverything(settled.errors()));
  }

  /**
   * Returns the links to verify after healing. There are none if nodes connect directly, since they
   * then need no port that answers probes.
   */
  private List<Link> linksThatCanBreak() {
    return cluster.capabilities().contains(Capability.CUT) ? roles.links() : List.of();
  }

  private void checkEverything(List<String> errors) {
    failedActs = List.copyOf(errors);
    new HealCheck(
            this,
            linksThatCanBreak(),
            cluster.nodes(),
            Set.of(),
            HEALED_WITHIN,
            missing -> {
              List<String> troubles = new ArrayList<>(errors);
              troubles.addAll(missing);
              exited.stream()
                  .filter(node -> !restarts.mayRefuse(node))
                  .sorted()
                  .forEach(node -> troubles.add(node + " has exited"));
              List<CompletableFuture<List<String>>> waiters = List.copyOf(awaitingHeal);
              awaitingHeal.clear();
              waiters.forEach(waiter -> waiter.complete(List.copyOf(troubles)));
            })
        .look();
  }

  private void strikeAfter(FaultStep step, Duration delay) {
    Step run = runs.get(step.id());
    if (run != null) {
      schedule(delay, () -> clock.inject(run::strike));
    }
  }

  /** Runs {@code task} after {@code delay}, unless all faults are healed first. */
  public void schedule(Duration delay, Runnable task) {
    clock.after(delay.toNanos(), task);
  }

  /**
   * Postpones the plan, by at most {@code max}, if {@code condition} holds when its first fault is
   * due.
   */
  public void postponeWhile(BooleanSupplier condition, Duration max) {
    clock.postponeWhile(condition, max);
  }

  /**
   * Repeats the plan's timed faults every {@code period} until all are healed, so that they
   * accompany an upgrade that outlasts the plan. Must be called on the loop.
   */
  public void repeatFaults(Duration period) {
    repeatFaults(period, 2);
  }

  private void repeatFaults(Duration period, int round) {
    for (FaultStep step : plan.steps()) {
      if (runs.get(step.id()) instanceof StepRun
          && step.trigger() instanceof Trigger.At(Duration since)) {
        FaultStep copy =
            new FaultStep(
                step.id() + "#" + round,
                step.trigger(),
                step.duration(),
                step.fault(),
                step.until());
        runs.put(copy.id(), create(copy));
        strikeAfter(copy, since);
      }
    }
    schedule(period, () -> repeatFaults(period, round + 1));
  }

  /** Schedules the steps that are triggered by {@code event}. */
  void observed(Trigger.Event event) {
    for (FaultStep step : List.copyOf(awaitingTrigger)) {
      if (step.trigger() instanceof Trigger.After(Trigger.Event awaited, Duration delay)
          && matches(awaited, event)) {
        awaitingTrigger.remove(step);
        strikeAfter(step, delay);
      }
    }
  }

  private static boolean matches(Trigger.Event awaited, Trigger.Event event) {
    return awaited.equals(event)
        || (awaited instanceof Trigger.NodeRestarted(var node)
            && node == null
            && event instanceof Trigger.NodeRestarted);
  }

  void finishIfAllEnded() {
    if (runs.values().stream().allMatch(Step::ended)) {
      finished.complete(records());
    }
  }

  void exited(String node) {
    // The cluster reports a refusal itself, with its exit code.
    if (!restarts.mayRefuse(node) && exited.add(node)) {
      log.nodeExited(node);
    }
  }

  void restarted(String node) {
    unheard.add(node);
    restarts.restarted(node);

    observed(new Trigger.NodeRestarted(node));
  }

  boolean reportsStatus(String node) {
    return roles.clientNodes().contains(node)
        ? cluster.capabilities().contains(Capability.LEADER)
        : roles.of(node).reportsLeader();
  }

  /** Calls the cluster with a deadline, and passes the outcome to {@code answer} on the loop. */
  <T> void call(Supplier<CompletionStage<T>> call, Duration deadline, Answer<T> answer) {
    TimedCall.begin(loop, deadline, "no answer within ", call, answer);
  }

  CompletionStage<Long> probe(Link link, int payloadBytes) {
    return cluster
        .probe(link, payloadBytes)
        .whenComplete((roundTrip, unused) -> {
          if (roundTrip != null) {
            loop.post(() -> unheard.remove(link.to()));
          }
        });
  }
}
