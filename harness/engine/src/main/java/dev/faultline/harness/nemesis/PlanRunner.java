package dev.faultline.harness.nemesis;

import static java.util.Objects.requireNonNull;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.MemberRequest;
import dev.faultline.nemeses.fault.ActiveFaults;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultAction.ArmFailpoint;
import dev.faultline.nemeses.fault.FaultAction.ChangeAndRestart;
import dev.faultline.nemeses.fault.FaultAction.Custom;
import dev.faultline.nemeses.fault.FaultAction.HitCall;
import dev.faultline.nemeses.fault.HealthyMajority;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes a fault plan against a cluster, on a run's event loop.
 *
 * <p>Call {@link #begin} once on the loop when the main phase begins, and {@link #healAll} when it
 * ends for any reason. No method blocks, throws into the loop or waits indefinitely.
 */
public final class PlanRunner {

  private static final long EFFECT_POLL_NANOS = Duration.ofMillis(20).toNanos();

  /** A timed restart does not wait for reads, so they begin this much earlier. */
  private static final Duration READ_LEAD_TIME = Duration.ofSeconds(1);

  private final Scheduler loop;
  private final Cluster cluster;
  private final StepContext context;
  private final RestartScheduler restarts;
  private final PlanSuspender suspender;
  private final CrashChecks crashChecks;

  private final FaultPlan plan;
  private final LeaderFinder.ChangeWatcher leaderWatcher;
  private final Map<String, Step> stepsById = new LinkedHashMap<>();
  private final CompletableFuture<List<FaultRecord>> finished = new CompletableFuture<>();
  private final Set<String> heldSteps = new HashSet<>();
  private List<String> failedActions = List.of();
  private String finalRestartId = "";
  private @Nullable Runnable readsBeforeEachRestart;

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
    plan.check(
        cluster.nodes(),
        new SupportedFaults(cluster.roles(), cluster.capabilities(), customFaults.offers()));
    this.loop = loop;
    this.cluster = cluster;
    this.plan = plan;
    this.context =
        new StepContext(
            new ClusterAccess(loop, cluster, customFaults), log, settings, this::finishIfAllEnded);
    this.suspender = new PlanSuspender(context, this::faultsInProgress);
    this.crashChecks = new CrashChecks(context, this::launch);
    this.restarts = new RestartScheduler(context, settings, suspender);
    this.leaderWatcher =
        new LeaderFinder.ChangeWatcher(
            loop,
            context.leaderFinder,
            () -> context.triggers.onEvent(new Trigger.LeaderChanged()));
  }

  /** Returns the state of the plan's upgrade and corruptions. */
  public RestartScheduler restarts() {
    return restarts;
  }

  /** Returns the state of the failpoints that take turns. */
  public CrashChecks crashChecks() {
    return crashChecks;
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
      registerStepAndTrigger(
          step.fault().action() instanceof ChangeAndRestart
              ? new Step(step, context, restarts::createInjector)
              : createStep(step));
    }
    if (plan.steps().stream().anyMatch(FaultStep::waitsForMemberRequest)) {
      cluster.observeMemberRequests(this::onMemberRequest);
    }
    if (plan.waitsForLeaderChange()) {
      leaderWatcher.pollLeader();
    }
    finishIfAllEnded();
    return finished.minimalCompletionStage();
  }

  /**
   * Immediately starts a step that is not part of the plan. Must be called on the loop.
   *
   * @param step the step to start; its trigger is ignored
   * @return a stage that completes on the loop once the fault's effect is known or {@code timeout}
   *     has elapsed
   */
  public CompletionStage<FaultRecord> injectNow(FaultStep step, Duration timeout) {
    Step run = launch(step);
    CompletableFuture<FaultRecord> result = new CompletableFuture<>();
    awaitEffect(run, loop.nowNanos() + timeout.toNanos(), result);
    return result.minimalCompletionStage();
  }

  private Step launch(FaultStep definition) {
    Step step = createStep(definition);
    stepsById.put(definition.id(), step);
    step.begin();
    return step;
  }

  /** Makes the step {@code id} ignore its trigger. Must be called before {@link #begin}. */
  public void hold(String id) {
    heldSteps.add(id);
  }

  /**
   * Starts a step that is {@linkplain #hold held}, if the plan has begun, and then calls {@code
   * onReleased}. Must be called on the loop.
   */
  public void release(String id, Runnable onReleased) {
    passGate(
        id,
        () -> {
          Optional.ofNullable(stepsById.get(id)).ifPresent(Step::begin);
          onReleased.run();
        });
  }

  private void passGate(String id, Runnable fault) {
    // Waiting as the last restart cuts other steps short, which an upgrade must not be.
    boolean isLast = id.equals(finalRestartId) && restarts.isIdle();
    suspender.passGate(
        isLast,
        Duration.ZERO,
        isLast ? () -> suspender.checkData(true, Duration.ZERO, fault) : fault);
  }

  /** Like {@link #release}, but records the step as skipped for {@code reason}. */
  public void skip(String id, String reason) {
    Optional.ofNullable(stepsById.get(id)).ifPresent(step -> step.skip(List.of(), reason));
  }

  private void registerStepAndTrigger(Step step) {
    stepsById.put(step.definition().id(), step);
    if (heldSteps.contains(step.definition().id())) {
      return;
    }
    if (readsBeforeEachRestart != null
        && step.definition().trigger() instanceof Trigger.At(Duration at)
        && at.compareTo(READ_LEAD_TIME) > 0
        && step.definition().fault().action().mayRestartTargets()) {
      context.schedule(at.minus(READ_LEAD_TIME), readsBeforeEachRestart);
    }
    if (step.definition().trigger()
        instanceof Trigger.After(Trigger.Observed event, Duration delay)) {
      String predecessor = event.step();
      context.triggers.add(
          predecessor == null
              ? new Trigger.At(Duration.ZERO)
              : new Trigger.After(new Trigger.FaultStarted(predecessor), Duration.ZERO),
          () -> step.beginAfter(event, delay));
    } else if (step.definition().trigger() instanceof Trigger.At
        && !(step.injector() instanceof RestartInjector)) {
      context.triggers.add(
          step.definition().trigger(), () -> passGate(step.definition().id(), step::begin));
    } else {
      context.triggers.add(step.definition().trigger(), step::begin);
    }
  }

  private void onMemberRequest(String node, MemberRequest request) {
    for (Step step : stepsById.values()) {
      if (!step.ended() && step.record().targets().contains(node)) {
        context.triggers.onEvent(new Trigger.MemberRequested(request, step.definition().id()));
      }
    }
  }

  private Step createStep(FaultStep definition) {
    return new Step(definition, context, this::createInjector);
  }

  private Injector createInjector(Step step) {
    return switch (step.definition().fault().action()) {
      case ArmFailpoint(Failpoint failpoint) -> new FailpointInjector(step, failpoint, crashChecks);
      case HitCall hit -> new CallFaultInjector(step, hit.call());

      case Custom(CustomFault kind) when context.access.customFaults.isMaintenance(kind) ->
          new MaintenanceInjector(step, kind);
      default -> new StateInjector(step);
    };
  }

  private void awaitEffect(Step step, long deadlineNanos, CompletableFuture<FaultRecord> result) {
    boolean isEffective = step.record().effect() == Effect.EFFECTIVE;
    if (isEffective || step.ended() || loop.nowNanos() >= deadlineNanos) {
      result.complete(step.record());
    } else {
      loop.after(EFFECT_POLL_NANOS, () -> awaitEffect(step, deadlineNanos, result));
    }
  }

  /** Returns the faults that are active. Must be called on the loop. */
  public ActiveFaults activeFaults() {
    return context.reconciler.faults();
  }

  /** Returns the majority that the active faults spare, if any. Must be called on the loop. */
  public Optional<HealthyMajority> healthyMajority() {
    return isChangingMembers()
            || stepsById.values().stream()
                .filter(Step::isActive)
                .anyMatch(PlanRunner::hasUnknownReach)
        ? Optional.empty()
        : HealthyMajority.of(cluster.nodes(), activeFaults());
  }

  /** Returns whether {@link #activeFaults} may not describe every effect of {@code step}. */
  private static boolean hasUnknownReach(Step step) {
    return step.injector() instanceof StateInjector
        ? step.definition().fault().kind() instanceof CustomFault
        : !step.definition().fault().action().killsTargets();
  }

  /** Returns whether a node is leaving, absent or joining. Must be called on the loop. */
  public boolean isChangingMembers() {
    return stepsById.values().stream()
        .anyMatch(step ->
            (step.isActive() || step.isHealing())
                && step.definition().fault().kind() == StandardFault.MEMBER);
  }

  /** Returns when a fault last started or stopped. Must be called on the loop. */
  public long lastChangeNanos() {
    return context.lastChangeNanos;
  }

  /**
   * Stops or restarts the plan's time. A fault that an event starts or stops also restarts it. Must
   * be called on the loop.
   */
  public void setPaused(boolean isPaused) {
    if (isPaused) {
      context.clock.pause();
    } else {
      context.clock.resume();
    }
  }

  /**
   * Makes a full rollback wait for {@code check}, which runs while the plan is suspended and no
   * fault is active. The rollback is called off unless its result is true.
   *
   * @param maxWait how long to wait for a gap between the faults, before they are cut short
   * @param isNeeded tested when the rollback is due; if it is false, the plan just continues
   */
  public void checkBeforeFullRollback(
      Duration maxWait, BooleanSupplier isNeeded, Supplier<CompletionStage<Boolean>> check) {
    restarts.checkBeforeFullRollback(() -> {
      if (!isNeeded.getAsBoolean()) {
        return CompletableFuture.completedFuture(true);
      }
      return suspender
          .suspend(maxWait)
          .thenCompose(_ -> check.get())
          .whenComplete((_, failure) -> suspender.resume());
    });
  }

  private List<Step> faultsInProgress() {
    return stepsById.values().stream()
        .filter(step -> step.isInProgress() && !restarts.isRollbackOrWaiting(step))
        .toList();
  }

  /**
   * Makes timed faults and rollbacks wait for {@code gate}.
   *
   * @param finalRestartId the ID of the step that restarts all nodes at the end, if the plan has it
   */
  public void gateFaults(FaultGate gate, String finalRestartId) {
    suspender.setGate(gate);
    this.finalRestartId = finalRestartId;
  }

  /** Makes changes of version and the final restart wait for {@code check}. */
  public void checkDataBeforeRestarts(DataCheck check) {
    suspender.dataCheck = check;
  }

  /** Runs {@code startReads} shortly before each timed fault that can restart a node. */
  public void announceRestarts(Runnable startReads) {
    readsBeforeEachRestart = startReads;
  }

  /**
   * Counts an operation of the workload for the steps that wait for it. Must be called on the loop.
   */
  public void observe(FinishedOperation finished) {
    boolean isRead = finished.operation().isReadOnly();
    if (isRead && finished.wasServed()) {
      crashChecks.readServed();
    }
    if (finished.outcome() instanceof Outcome.Ok && !isRead) {
      writeAcknowledged();
    } else if (finished.outcome() instanceof Outcome.Ok read && !Json.NULL.equals(read.value())) {
      restarts.valueRead();
    }
  }

  /** Counts a client write that the system has acknowledged. Must be called on the loop. */
  public void writeAcknowledged() {
    context.acknowledgedWrites++;
  }

  /** Returns how many more writes the active faults wait for. Must be called on the loop. */
  public long missingWrites() {
    return stepsById.values().stream()
        .map(Step::injector)
        .mapToLong(Injector::missingWrites)
        .max()
        .orElse(0);
  }

  /** Returns the nodes that active faults hold in some state. Must be called on the loop. */
  public List<String> activeTargets() {
    return stepsById.values().stream()
        .filter(run -> run.isActive() && run.injector() instanceof StateInjector)
        .flatMap(run -> run.record().targets().stream())
        .toList();
  }

  /** Returns the current record of every step, in plan order. Must be called on the loop. */
  public List<FaultRecord> records() {
    return stepsById.values().stream().map(Step::record).toList();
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
  public List<String> failedActions() {
    return failedActions;
  }

  private void heal(CompletableFuture<List<String>> remainingProblems) {
    awaitingHeal.add(remainingProblems);
    if (awaitingHeal.size() > 1) {
      return; // Healing is in progress, and all callers share its outcome.
    }

    leaderWatcher.stop();
    context.protocol.stop();
    context.clock.stop();
    crashChecks.stop();
    List.copyOf(stepsById.values()).forEach(Step::abort);
    context.reconciler.clear(reconciled -> verifyHealed(reconciled.errors()));
  }

  /**
   * Returns the links to verify after healing. There are none if nodes connect directly, since they
   * then need no port that answers probes.
   */
  private List<Link> linksToVerify() {
    return cluster.capabilities().contains(Capability.CUT)
        ? context.access.roles.links()
        : List.of();
  }

  private void verifyHealed(List<String> actionErrors) {
    failedActions = List.copyOf(actionErrors);
    new HealCheck(
            context,
            linksToVerify(),
            cluster.nodes(),
            Set.of(),
            ClusterAccess.HEAL_TIMEOUT,
            unhealed -> {
              List<String> problems = new ArrayList<>(actionErrors);
              problems.addAll(unhealed);
              context.nodes.exited.stream()
                  .filter(node -> !context.nodes.mayRefuseToRun(node))
                  .sorted()
                  .forEach(node -> problems.add(node + " has exited"));
              List<CompletableFuture<List<String>>> waiters = List.copyOf(awaitingHeal);
              awaitingHeal.clear();
              waiters.forEach(waiter -> waiter.complete(List.copyOf(problems)));
            })
        .poll();
  }

  /**
   * Runs {@code end} when the main phase is over. That is after {@code duration}, unless failpoints
   * take turns. They prolong it while they keep acting, and shorten it if no other step is left.
   */
  public void scheduleEnd(Duration duration, Runnable end) {
    if (plan.steps().stream().noneMatch(FaultStep::hasCrashCheck)) {
      context.schedule(duration, end);
      return;
    }
    CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
    context.schedule(duration, () -> elapsed.complete(true));
    pollForEnd(elapsed, end);
  }

  private void pollForEnd(Future<?> elapsed, Runnable end) {
    boolean isOver =
        elapsed.isDone()
            ? !crashChecks.isBusy()
            : crashChecks.isFinished()
                && plan.steps().stream()
                    .filter(step -> !step.hasCrashCheck() || !crashChecks.hasGivenUp())
                    .allMatch(step -> requireNonNull(stepsById.get(step.id())).ended());
    if (isOver) {
      end.run();
    } else if (!context.clock.isStopped()) {
      loop.after(EFFECT_POLL_NANOS, () -> pollForEnd(elapsed, end));
    }
  }

  /** Runs {@code task} after {@code delay}, unless all faults are healed first. */
  private void schedule(Duration delay, Runnable task) {
    context.schedule(delay, task);
  }

  /**
   * Postpones the plan, by at most {@code max}, if {@code condition} holds when its first fault is
   * due.
   */
  public void postponeWhile(BooleanSupplier condition, Duration max) {
    context.clock.postponeWhile(condition, max);
  }

  /**
   * Repeats the plan's timed faults every {@code period} until all are healed, so that they
   * accompany an upgrade that outlasts the plan. Must be called on the loop.
   */
  public void repeatFaults(Duration period) {
    repeatFaults(period, 2);
  }

  private void repeatFaults(Duration period, int repetitionNumber) {
    for (FaultStep step : plan.steps()) {
      Step original = stepsById.get(step.id());
      if (original != null
          && !original.injector().isOneShot()
          && !heldSteps.contains(step.id())
          && step.trigger() instanceof Trigger.At) {
        FaultStep copy =
            new FaultStep(
                step.id() + "#" + repetitionNumber,
                step.trigger(),
                step.duration(),
                step.fault(),
                step.until());
        registerStepAndTrigger(createStep(copy));
      }
    }
    schedule(period, () -> repeatFaults(period, repetitionNumber + 1));
  }

  private void finishIfAllEnded() {
    if (stepsById.values().stream().allMatch(Step::ended)) {
      finished.complete(records());
    }
  }
}
