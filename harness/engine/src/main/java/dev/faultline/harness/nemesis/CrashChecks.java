package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the failpoints that have a {@link CrashCheck} take turns, so that one run can try many crash
 * points. All are armed together, and the first call that triggers one starts a turn:
 *
 * <ol>
 *   <li>The others are withdrawn, except those for the recovery.
 *   <li>The node restarts. Clients only read, because a write could cover the damage.
 *   <li>Clients write, so that the next crash has something to lose.
 *   <li>The remaining failpoints are armed again.
 * </ol>
 *
 * <p>With a bare majority, a minority is always cut off, and so lacks the latest writes. At each
 * crash it changes places with the peers of the crashed node, whose disk then has the only
 * reachable copy. Confined to the event loop.
 */
public final class CrashChecks {
  private static final int READS = 6;

  /** Peers refill the node after its turn, so the final reads would not show what these miss. */
  private static final int READS_WITH_BARE_MAJORITY = 12;

  private static final int WRITES = 4;
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  private static final Duration RETRANSMISSION_WAIT = Duration.ofMillis(500);

  /** How long a turn lasts if no client reports its operations, as with test commands. */
  private static final Duration BLIND_WAIT = Duration.ofSeconds(2);

  /** If the system does not serve for this long, the run goes on to its verdict on recovery. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(30);

  /** How long the main phase is extended for the next failpoint. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(2);

  /** The length of a fault that this class ends itself. */
  private static final Duration UNLIMITED = Duration.ofHours(1);

  private final StepContext context;
  private final Scheduler loop;

  /** Starts a step that is not part of the plan. */
  private final Function<FaultStep, Step> launcher;

  private final List<FailpointInjector> waiting = new ArrayList<>();
  private List<String> minority = List.of();
  private @Nullable Step partition;

  /** The failpoint whose turn it is; null before the first and between turns. */
  private @Nullable FailpointInjector current;

  private boolean hasBegun;
  private boolean isArmed;
  private boolean holdsWrites;
  private boolean hasGivenUp;
  private boolean needsAllNodes;
  private long reads;
  private long lastTurnEndNanos = Long.MIN_VALUE;

  CrashChecks(StepContext context, Function<FaultStep, Step> launcher) {
    this.context = context;
    this.loop = context.access.loop;
    this.launcher = launcher;
  }

  /** Returns whether clients are to skip their writes now. */
  public boolean holdsWrites() {
    return holdsWrites;
  }

  /** Counts a read that the system has answered. */
  public void readServed() {
    reads++;
  }

  /** Ends the turns, because the run already has its finding or is over. */
  public void stop() {
    hasGivenUp = true;
    holdsWrites = false;
    current = null;
  }

  boolean hasGivenUp() {
    return hasGivenUp;
  }

  /** Returns whether no turn is in progress, and no failpoint is left for another. */
  boolean isFinished() {
    return hasGivenUp || (isArmed && waiting.isEmpty());
  }

  /** Returns whether a turn is in progress, or has ended so recently that another may follow. */
  boolean isBusy() {
    return !isFinished()
        && (current != null || lastTurnEndNanos > loop.nowNanos() - MAX_IDLE.toNanos());
  }

  /** Adds a failpoint that is due. */
  void add(FailpointInjector failpoint) {
    waiting.add(failpoint);
    if (isArmed || failpoint.check().inRecovery()) {
      failpoint.arm();
    }
    if (!hasBegun) {
      hasBegun = true;
      if (failpoint.check().withBareMajority()) {
        replaceMinority("start", "");
      }
      await(afterWrites(), BLIND_WAIT.multipliedBy(2), this::armAll, this::armAll);
    }
  }

  /** Forgets a failpoint that has ended without a turn. */
  void remove(FailpointInjector failpoint) {
    waiting.remove(failpoint);
  }

  private void armAll() {
    current = null;
    isArmed = true;
    waiting.stream().filter(each -> !each.isArmed()).forEach(FailpointInjector::arm);
  }

  /** Starts the turn of a failpoint that has acted on {@code node}. */
  void begin(FailpointInjector failpoint, String node) {
    waiting.remove(failpoint);
    if (hasGivenUp) {
      return;
    }
    // A crash in the recovery would take the place of the power loss that is to follow. And it may
    // repair the damage, so if the first crash is to be repeated, the next one waits for that.
    Failpoint interrupted = current == null ? null : current.failpoint;
    boolean sparesRecovery =
        failpoint.check().cutsPower()
            || waiting.stream().anyMatch(each -> each.failpoint.equals(interrupted));
    current = failpoint;
    isArmed = false;
    waiting.stream()
        .filter(each -> !each.check().inRecovery() || sparesRecovery)
        .forEach(FailpointInjector::withdraw);
    // Until clients have written again, the peers that are cut off must not refill the last node.
    boolean keepsMinority = holdsWrites || awaitsRetransmission(failpoint);
    if (failpoint.check().withBareMajority() && (!keepsMinority || minority.contains(node))) {
      replaceMinority(failpoint.definition.id(), node);
    }
    // After an error, the node must get the chance to acknowledge what it could not write.
    holdsWrites = reads > 0 && failpoint.definition.fault().action().killsTargets();
  }

  /**
   * Returns whether the restarted node keeps its peers until its power fails. They repeat the
   * interrupted write, which it may then acknowledge without a sync.
   */
  private static boolean awaitsRetransmission(FailpointInjector failpoint) {
    return failpoint.check().withBareMajority()
        && failpoint.check().kind() == CrashCheck.Kind.POWER_LOSS;
  }

  /** Cuts off as many nodes as possible, other than {@code spared}: first those that were not. */
  private void replaceMinority(String id, String spared) {
    List<String> nodes = context.access.cluster.nodes();
    List<String> next =
        nodes.reversed().stream()
            .filter(node -> !node.equals(spared))
            .sorted(Comparator.comparing(minority::contains))
            .limit((nodes.size() - 1) / 2)
            .toList();
    if (next.isEmpty() || needsAllNodes) {
      return;
    }
    Step previous = partition;
    minority = next;
    PartitionShape shape =
        next.size() == 1 ? PartitionShape.ISOLATE_ONE : PartitionShape.MAJORITY_MINORITY;
    partition =
        launch(id + "-minority", UNLIMITED, new Fault(StandardFault.PARTITION, shape, next));
    if (previous != null) {
      heal(previous, "ended to cut off another minority");
    }
  }

  private void heal(Step step, String reason) {
    loop.post(() -> {
      if (step.isActive() && step.injector() instanceof StateInjector injector) {
        injector.stopEarly(reason);
      } else {
        step.abort();
      }
    });
  }

  private Step launch(String id, Duration duration, Fault fault) {
    return launcher.apply(new FaultStep(id, new Trigger.At(Duration.ZERO), duration, fault));
  }

  /** Continues the turn of a failpoint whose node has been restarted. */
  void check(FailpointInjector failpoint, String node) {
    if (current != failpoint) {
      return;
    }
    holdsWrites = reads > 0;
    boolean[] isUp = {false};
    new HealCheck(context, List.of(), List.of(node), Set.of(), MAX_OUTAGE, _ -> isUp[0] = true)
        .poll();
    await(() -> isUp[0], MAX_OUTAGE, () -> read(failpoint, node), this::stop);
  }

  private void read(FailpointInjector failpoint, String node) {
    int count = failpoint.check().withBareMajority() ? READS_WITH_BARE_MAJORITY : READS;
    long enough = reads > 0 ? reads + count : 0;
    long startNanos = loop.nowNanos();
    long earliestEndNanos =
        startNanos + (awaitsRetransmission(failpoint) ? RETRANSMISSION_WAIT.toNanos() : 0);
    // Some workloads read only after they have written, so the wait must end without reads too.
    await(
        () ->
            (reads >= enough && loop.nowNanos() >= earliestEndNanos)
                || loop.nowNanos() - startNanos > 2 * BLIND_WAIT.toNanos(),
        MAX_OUTAGE,
        () -> {
          holdsWrites = false;
          switch (failpoint.check().kind()) {
            case CHECK -> write(this::endTurn);
            case POWER_LOSS -> cutPower(failpoint, node);
            case LATE_POWER_LOSS -> write(() -> cutPower(failpoint, node));
          }
        },
        this::stop);
  }

  private void write(Runnable next) {
    if (context.acknowledgedWrites == 0) {
      long endNanos = loop.nowNanos() + BLIND_WAIT.toNanos();
      await(() -> loop.nowNanos() >= endNanos, MAX_OUTAGE, next, next);
    } else {
      await(afterWrites(), MAX_OUTAGE, next, this::stop);
    }
  }

  private BooleanSupplier afterWrites() {
    long enough = context.acknowledgedWrites + WRITES;
    return () -> context.acknowledgedWrites >= enough;
  }

  /** Cuts the power at the node's next write. If that happens, it starts a turn of its own. */
  private void cutPower(FailpointInjector cause, String node) {
    Optional<CrashState> unsynced =
        cause.failpoint.action() == Failpoint.Action.CRASH
            ? cause.failpoint.state()
            : Optional.empty();
    Failpoint powerLoss =
        new Failpoint(
            Failpoint.Action.POWER_LOSS,
            Failpoint.Timing.AFTER,
            SitePattern.any(SiteCall.WRITE),
            1,
            /* isOptional= */ true,
            unsynced.or(() -> Optional.of(CrashState.OLD_DATA)),
            Optional.of(
                new CrashCheck(
                    CrashCheck.Kind.CHECK,
                    /* inRecovery= */ true,
                    cause.check().withBareMajority())));
    Step step =
        launch(
            cause.definition.id() + "-power-loss",
            cause.definition.duration(),
            Fault.of(powerLoss, List.of(node)));
    write(() -> {
      if (((FailpointInjector) step.injector()).withdraw()) {
        step.abort();
      }
      endTurn();
    });
  }

  private void endTurn() {
    lastTurnEndNanos = loop.nowNanos();
    armAll();
  }

  /** Polls until {@code condition} holds or the time is up, unless another turn begins first. */
  private void await(BooleanSupplier condition, Duration limit, Runnable next, Runnable timeout) {
    poll(current, condition, loop.nowNanos() + limit.toNanos(), next, timeout);
  }

  private void poll(
      @Nullable FailpointInjector turn,
      BooleanSupplier condition,
      long deadlineNanos,
      Runnable next,
      Runnable timeout) {
    if (current != turn || hasGivenUp) {
      return;
    }
    if (condition.getAsBoolean()) {
      next.run();
    } else if (loop.nowNanos() >= deadlineNanos && turn != null && partition != null) {
      // Not every replicated system can serve without a minority.
      heal(partition, "ended because the other nodes did not serve");
      partition = null;
      needsAllNodes = true;
      await(condition, MAX_OUTAGE, next, timeout);
    } else if (loop.nowNanos() >= deadlineNanos) {
      timeout.run();
    } else {
      loop.after(POLL_NANOS, () -> poll(turn, condition, deadlineNanos, next, timeout));
    }
  }
}
