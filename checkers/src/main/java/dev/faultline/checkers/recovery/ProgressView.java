package dev.faultline.checkers.recovery;

import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.history.EventType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Defines progress during the main phase: a healthy majority acknowledges writes, and if no fault
 * is active, every node applies them. The first failure ends the check. Not thread-safe.
 */
public final class ProgressView {

  /** The election timeouts in which a healthy majority usually replaces its leader. */
  public static final int FAILOVER_TIMEOUTS = 2;

  private final WaitFact.ProgressBegan settings;
  private final LivenessJudge judge;
  private final DriverErrors driverErrors = new DriverErrors();

  /** Null until the fault plan begins. */
  private WaitFact.@Nullable Majority majority;

  private List<StatusPoll.Status> statuses = List.of();
  private boolean isPaused;
  private boolean hasProbeSucceeded;
  private long requiredWrites;
  private long lastWriteNanos;

  // The last suspicious time between two writes.
  private long gapStartNanos;
  private long gapEndNanos;

  /** Why the first suspicious stall that lasted until the faults changed was not awaited. */
  private Optional<Excuse> uncheckedStall = Optional.empty();

  private @Nullable StalledMajority stall;
  private @Nullable ReplicaLag lag;
  private boolean isOver;

  /** The index of the last event that was evaluated. */
  private int lastEvent;

  ProgressView(long nowNanos, WaitFact.ProgressBegan settings) {
    this.settings = settings;
    this.judge = new LivenessJudge(nowNanos, Duration.ofNanos(settings.limitNanos()));
  }

  /** Adds a write of the workload, or a probe. */
  void addWrite(long now, Reply reply) {
    driverErrors.observe(now, reply, /* isReadOnly= */ false);
    if (reply.isOk()) {
      if (isSuspicious(now - lastWriteNanos)) {
        gapStartNanos = lastWriteNanos;
        gapEndNanos = now;
      }
      lastWriteNanos = now;
      judge.served(now);
      requiredWrites += !isOver && required().isPresent() ? 1 : 0;
    } else if (reply.outcome() == EventType.INFO) {
      judge.writeUnanswered();
    }
  }

  void add(int event, long now, Fact fact) {
    if (fact instanceof WaitFact.StallDiagnosis(String error) && stall != null) {
      stall = stall.excusedBy(Excuse.Kind.CLIENT_BUG.because(error));
    }
    if (isOver) {
      return;
    }
    switch (fact) {
      case WaitFact.Majority next -> {
        if (majority != null && next.changedNanos() != majority.changedNanos()) {
          noteUnawaitedStall(next.changedNanos());
        }
        majority = next;
        next.requiredNanos().ifPresent(judge::disturbed);
      }
      case WaitFact.PlanPaused pause -> isPaused = pause.isPaused();
      case WaitFact.ProgressPoll(StatusPoll poll, List<String> witnesses) -> {
        statuses = poll.answers();
        poll.positions().without(witnesses).reportTo(judge, now);
        judge.countPoll();
      }
      case WaitFact.ProgressProbe(Reply reply) -> {
        hasProbeSucceeded |= reply.isOk();
        addWrite(now, reply);
        judge.countPoll();
      }
      case WaitFact.ProgressEnded() -> isOver = true;
      default -> {
        return;
      }
    }
    lastEvent = event;
    stall = stallAt(now).orElse(null);
    lag = stuckReplicaAt(now).orElse(null);
    if (isOver && lag == null) {
      noteUnawaitedStall(now);
    }
    isOver |= stall != null || lag != null;
  }

  /** Notes an excuse if writes had stopped at {@code nanos}, and the run did not wait for them. */
  private void noteUnawaitedStall(long nanos) {
    if (majority == null || uncheckedStall.isPresent() || !hasStalled(majority, nanos)) {
      return;
    }
    if (isUnsettledStall(nanos)) {
      uncheckedStall =
          Optional.of(
              Excuse.Kind.UNSETTLED.because(
                  "writes stopped during a fault, but progress was not required yet: "
                      + (hasProbeSucceeded
                          ? "some node had not applied new entries since the start or a membership change"
                          : "no write to the key " + Liveness.PROBE_KEY + " had succeeded")));
    } else if (required().isPresent() && !isPaused) {
      uncheckedStall =
          Optional.of(
              Excuse.Kind.PLAN_CONTINUED.because(
                  "the fault plan had used up its time to wait for progress, so a later fault may have repaired a stuck cluster"));
    }
  }

  /** Returns whether writes have stopped during a fault, while progress is not required yet. */
  public boolean isUnsettledStall(long nanos) {
    return majority != null
        && required().isEmpty()
        && !majority.unreachable().isEmpty()
        && hasStalled(majority, nanos);
  }

  /** A change of the faults is stored a little later, so writes may have followed {@code nanos}. */
  private boolean hasStalled(WaitFact.Majority healthy, long nanos) {
    long since = healthy.requiredNanos().orElse(healthy.changedNanos());
    return nanos > lastWriteNanos
        ? isSuspicious(nanos - Math.max(since, lastWriteNanos))
        : nanos <= gapEndNanos && isSuspicious(nanos - Math.max(since, gapStartNanos));
  }

  /** Returns whether a time without writes is longer than two failovers. */
  private boolean isSuspicious(long stalledNanos) {
    return stalledNanos > 2 * FAILOVER_TIMEOUTS * settings.electionTimeoutNanos();
  }

  private Optional<WaitFact.Majority> required() {
    return Optional.ofNullable(majority).filter(each -> each.requiredNanos().isPresent());
  }

  public boolean hasProbeSucceeded() {
    return hasProbeSucceeded;
  }

  /** Returns whether the majority has stalled, or a node is stuck. */
  public boolean hasFailed(long now) {
    return stall != null
        || lag != null
        || stallAt(now).isPresent()
        || stuckReplicaAt(now).isPresent();
  }

  /** Returns how long a write has been awaited; 0 until that exceeds the time of an election. */
  public long stallNanos(long now) {
    return beyondElection(judge.serviceAt(now).waitedNanos());
  }

  /** Like {@link #stallNanos}, for the node that has lagged for the longest time. */
  public long lagNanos(long now) {
    return beyondElection(
        replicas()
            .map(node -> judge.judgeReplica(node, now))
            .mapToLong(each -> each.excuse().isEmpty() ? each.waitedNanos() : 0)
            .reduce(0, Math::max));
  }

  /** The time between two faults is often shorter than a failover. */
  private long beyondElection(long waitedNanos) {
    return required()
        .map(each -> each.unreachable().isEmpty() ? 1 : FAILOVER_TIMEOUTS)
        .filter(timeouts -> waitedNanos >= timeouts * settings.electionTimeoutNanos())
        .map(_ -> waitedNanos)
        .orElse(0L);
  }

  /** Returns the nodes that must apply new entries now. */
  private Stream<String> replicas() {
    return required().stream()
        .filter(each -> settings.checksCatchUp() && each.unreachable().isEmpty())
        .flatMap(each -> each.nodes().stream());
  }

  private Optional<ReplicaLag> stuckReplicaAt(long now) {
    return replicas()
        .filter(node -> judge.judgeReplica(node, now).state() == Judgment.State.STUCK)
        .filter(_ -> judge.serviceAt(now).waitedNanos() < settings.probeTimeoutNanos())
        .findFirst()
        .map(node -> ReplicaLag.judged(node, judge, judge.judgeReplica(node, now)));
  }

  private Optional<StalledMajority> stallAt(long now) {
    Judgment judgment = judge.serviceAt(now);
    WaitFact.Majority healthy = required().orElse(null);
    if (healthy == null || judgment.isConverging()) {
      return Optional.empty();
    }
    List<String> nodes = healthy.nodes();
    List<String> states =
        statuses.stream()
            .filter(status -> nodes.contains(status.node()))
            .map(StatusPoll.Status::describe)
            .toList();
    Optional<Excuse> excuse =
        healthy.unreachable().isEmpty() || states.size() == nodes.size()
            ? judgment.excuse().or(() -> driverErrors.excuse(nodes)).or(() -> excuseVoters(healthy))
            : Optional.of(
                Excuse.Kind.UNSETTLED.because(
                    "a node did not report its status, and may need all of its peers in order to start"));
    return Optional.of(
        new StalledMajority(
            nodes, healthy.unreachable(), now - judgment.waitedNanos(), states, excuse));
  }

  /** Returns an excuse for a stall of {@code healthy}, unless it is certainly a quorum. */
  static Optional<Excuse> excuseVoters(WaitFact.Majority healthy) {
    Predicate<String> mayVote = node -> !healthy.nonVoters().contains(node);
    return healthy.unreachable().isEmpty()
            || healthy.nodes().stream().filter(mayVote.and(healthy.voters()::contains)).count()
                > healthy.unreachable().stream().filter(mayVote).count()
        ? Optional.empty()
        : Optional.of(
            Excuse.Kind.UNKNOWN_VOTERS.because(
                "some of these nodes may not vote; add 'replication: consensus' and any 'non-voters' to the system file"));
  }

  /** Returns the nodes for which the driver should be diagnosed, after the check has ended. */
  public List<String> driverSuspects(long now) {
    return stall == null || stall.excuse().isPresent()
        ? List.of()
        : driverErrors.suspects(stall.nodes(), stall.sinceNanos(), now);
  }

  /** Returns the stall, or else any stuck node and the result of the check. */
  Stream<Liveness.Conclusion> conclude() {
    Stream<Record> values =
        stall != null
            ? Stream.of(stall)
            : Stream.concat(
                Stream.ofNullable(lag),
                Stream.of(new ProgressCheck(requiredWrites, uncheckedStall)));
    return values
        .filter(_ -> majority != null)
        .map(value -> new Liveness.Conclusion(lastEvent, value));
  }
}
