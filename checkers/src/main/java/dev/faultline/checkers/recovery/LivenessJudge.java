package dev.faultline.checkers.recovery;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Defines when a cluster is stuck. As in the liveness mode of TigerBeetle's simulator, a healthy
 * majority must converge: within a time limit, it must serve, and each replica that is behind must
 * advance. Otherwise it is stuck, unless it has an {@link Excuse}.
 *
 * <p>Judgments depend only on the observations passed in. The caller polls, sends requests and
 * holds back faults. It also adds the excuses that lie outside the cluster. Not thread-safe.
 */
public final class LivenessJudge {
  /** If the harness itself was suspended, the elapsed time alone proves nothing. */
  private static final int MIN_POLLS = 10;

  /** A replica lags once it has stood still in this many polls in which others advanced. */
  private static final int MISSED_ADVANCES_TO_LAG = 3;

  private static final int MISSED_ADVANCES_TO_BE_STUCK = 5;
  private static final int DEFAULT_OWN_ENTRIES = 9;

  /** The observations of a replica since it last moved or was up to date. */
  private static final class Standstill {
    final long position;
    final long sinceNanos;
    int missedAdvances;
    int overduePolls;
    boolean hasAnswered = true;

    Standstill(long position, long sinceNanos) {
      this.position = position;
      this.sinceNanos = sinceNanos;
    }
  }

  private final long limitNanos;
  private final int ownEntries;
  private final Map<String, Standstill> replicas = new LinkedHashMap<>();
  private long healthySinceNanos;
  private long waitingSinceNanos;
  private int servicePolls;
  private long highestTerm = -1;
  private long highestApplied;
  private long highestKnown;

  /** The position up to which entries are no evidence of a backlog. */
  private long explainedPosition;

  /** Begins to judge a cluster that is healthy from {@code nowNanos}. */
  public LivenessJudge(long nowNanos, Duration limit) {
    this(nowNanos, limit, DEFAULT_OWN_ENTRIES);
  }

  /** Begins to judge a cluster whose leader adds at most {@code ownEntries} without a request. */
  public LivenessJudge(long nowNanos, Duration limit, int ownEntries) {
    this.limitNanos = limit.toNanos();
    this.ownEntries = ownEntries;
    this.healthySinceNanos = nowNanos;
    this.waitingSinceNanos = nowNanos;
  }

  /** Notes that no progress was required until {@code timeNanos}, which restarts the time limit. */
  public void disturbed(long timeNanos) {
    healthySinceNanos = Math.max(healthySinceNanos, timeNanos);
    served(timeNanos);
  }

  /** Notes that the cluster has acknowledged a write. */
  public void served(long timeNanos) {
    if (timeNanos > waitingSinceNanos) {
      waitingSinceNanos = timeNanos;
      servicePolls = 0;
    }
  }

  /** Notes a write with an unknown outcome, which may explain one new entry. */
  public void writeUnanswered() {
    explainedPosition++;
  }

  /**
   * Takes a poll into account.
   *
   * @param applied the position of each replica that answered
   * @param committed the highest commit position; 0 if unknown
   * @param term the highest term; 0 if unknown
   */
  public void observe(long nowNanos, Map<String, Long> applied, long committed, long term) {
    long highest = applied.values().stream().reduce(0L, Math::max);
    boolean hasAdvanced = highest > highestApplied;
    highestApplied = Math.max(highestApplied, highest);
    highestKnown = Math.max(highestKnown, Math.max(highest, committed));
    // A backlog must last into the second half of the wait. Elections add entries too.
    if (!applied.isEmpty()
        && (term > highestTerm || nowNanos - waitingSinceNanos <= limitNanos / 2)) {
      highestTerm = Math.max(highestTerm, term);
      explainedPosition = highestKnown;
    }
    replicas.forEach((node, still) -> {
      still.hasAnswered = applied.containsKey(node);
      still.missedAdvances += still.hasAnswered && hasAdvanced ? 1 : 0;
      still.overduePolls = waitedNanos(still, nowNanos) < limitNanos ? 0 : still.overduePolls + 1;
    });
    applied.forEach((node, position) -> {
      Standstill still = replicas.get(node);
      if (still == null || still.position != position || position >= highestKnown) {
        replicas.put(node, new Standstill(position, nowNanos));
      }
    });
  }

  /** Judges the time since the cluster last served. Each call counts as one poll. */
  public Judgment judgeService(long nowNanos) {
    countPoll();
    return serviceAt(nowNanos);
  }

  void countPoll() {
    servicePolls++;
  }

  /** Like {@link #judgeService}, but counts no poll. */
  Judgment serviceAt(long nowNanos) {
    long waitedNanos = nowNanos - waitingSinceNanos;
    if (waitedNanos < limitNanos || servicePolls < MIN_POLLS) {
      return Judgment.converging(waitedNanos);
    }
    long queued = highestApplied - explainedPosition;
    return Judgment.overdue(
        waitedNanos,
        queued <= ownEntries
            ? Optional.empty()
            : Optional.of(
                Excuse.Kind.BACKLOG.because(
                    "the cluster applied %d entries meanwhile, so it may only be overloaded; lower --rate"
                        .formatted(queued))));
  }

  /** Judges a node that holds data. A node that advances is never stuck, however slow it is. */
  public Judgment judgeReplica(String node, long nowNanos) {
    Standstill still = replicas.get(node);
    if (still == null) {
      return Judgment.converging(0);
    }
    long waitedNanos = waitedNanos(still, nowNanos);
    if (waitedNanos >= limitNanos
        && still.hasAnswered
        && still.missedAdvances >= MISSED_ADVANCES_TO_BE_STUCK) {
      return Judgment.overdue(waitedNanos, Optional.empty());
    }
    // The node may have missed only one poll, or too few polls may have fit into the limit.
    if (still.overduePolls <= MIN_POLLS) {
      return Judgment.converging(still.missedAdvances < MISSED_ADVANCES_TO_LAG ? 0 : waitedNanos);
    }
    return Judgment.overdue(
        waitedNanos,
        Optional.of(
            still.hasAnswered
                ? Excuse.Kind.IDLE.because("the other nodes hardly advanced")
                : Excuse.Kind.SILENT.because("it stopped reporting its position")));
  }

  /** Returns the last position of a node that has been observed. */
  public long position(String node) {
    return Objects.requireNonNull(replicas.get(node), node).position;
  }

  public long highestApplied() {
    return highestApplied;
  }

  private long waitedNanos(Standstill still, long nowNanos) {
    return nowNanos - Math.max(healthySinceNanos, still.sinceNanos);
  }
}
