package dev.faultline.harness.explain;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.run.FaultSuppressor;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.vary.Experiment;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.results.explain.Explanation.BranchPoint;
import dev.faultline.results.explain.Explanation.Cause;
import dev.faultline.results.explain.FailureRate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Chooses variations of a replay, to find out which faults its violation needs and when the
 * violation became inevitable.
 *
 * <p>Removing a fault changes the timing of everything after it, so one passing run proves little.
 * Each {@link SuspectedFault} is therefore compared with a control: runs that keep the fault, but
 * make other random choices from the same moment on. The controls are also points of the curve that
 * shows the failure rate over time. Further points bisect the steepest rise of that curve.
 *
 * <p>The next run always goes to the variation that has had the fewest, so the results are balanced
 * whenever the time limit ends the experiments.
 *
 * <p>All variations have the same seed, so those of Linux programs can run in parallel only in
 * separate scratch directories. Each run has a fixed one, whatever the number of workers. The
 * controls verify that the programs do not depend on its path.
 */
final class Experiments implements Experiment<Branches> {

  private static final int MAX_BISECTIONS = 4;

  /** The number of runs that each end of an interval needs before the interval is bisected. */
  private static final int MIN_RUNS_TO_BISECT = 4;

  private static final double MIN_RISE_TO_BISECT = 0.4;
  private static final long MIN_INTERVAL_NANOS = 4_000_000;

  /** Branches that are closer than this are shown as one point. */
  private static final long SAME_TIME_NANOS = 500_000;

  /** How much less often a variation runs once its suspect has proved unnecessary. */
  private static final int REFUTED_WEIGHT = 3;

  private final Replay replay;
  private final FindingMatcher matcher;
  private final LogAnalysis logs;
  private final IntConsumer progress;
  private final List<SuspectedFault> suspects;

  /** The variations that keep all faults, by the simulator's time at which they branch. */
  private final NavigableMap<Long, Branches> branches = new TreeMap<>();

  /** The times of the branches that are not only controls. */
  private final SortedSet<Long> curveTimes = new TreeSet<>();

  /** All variations, in the order in which they were created. */
  private final List<Branches> variations = new ArrayList<>();

  private int bisections;
  private int runs;

  /** Creates the experiments. {@code progress} receives the number of runs after each. */
  Experiments(
      Replay replay,
      FindingMatcher matcher,
      List<SuspectedFault> suspects,
      LogAnalysis logs,
      IntConsumer progress) {
    this.replay = replay;
    this.matcher = matcher;
    this.logs = logs;
    this.progress = progress;
    this.suspects = suspects;
    suspects.forEach(suspect -> variations.add(suspect.without()));
    suspects.forEach(suspect -> addBranch(suspect.without().branchNanos()));
    Violation violation = replay.violation();
    long lastNanos =
        violation
            .impossibleInvocation()
            .map(violation.history()::timeNanos)
            .orElse(violation.nanos() - MIN_INTERVAL_NANOS);
    addFailureCurvePoint(replay.mainPhaseNanos());
    addFailureCurvePoint(Math.max(replay.mainPhaseNanos(), replay.offsetNanos() + lastNanos));
  }

  private void addBranch(long branchNanos) {
    Branches added = Branches.at(replay.candidate(), branchNanos);
    if (branches.putIfAbsent(branchNanos, added) == null) {
      variations.add(added);
    }
  }

  private void addFailureCurvePoint(long branchNanos) {
    addBranch(branchNanos);
    curveTimes.add(branchNanos);
  }

  int runs() {
    return runs;
  }

  @Override
  public Optional<Branches> next() {
    return nextAfter(List.of());
  }

  @Override
  public int minRemainingRuns() {
    return variations.stream().mapToInt(Branches::minRemainingRuns).sum();
  }

  @Override
  public List<Branches> forecast(int count) {
    List<Branches> planned = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      nextAfter(planned).ifPresent(planned::add);
    }
    return planned;
  }

  @Override
  public void recordLoss(Branches variation, WorkerLostException error) {
    variation.countLoss();
  }

  private Optional<Branches> nextAfter(List<Branches> planned) {
    return Stream.concat(suspects.stream().map(SuspectedFault::without), branches.values().stream())
        .filter(each -> each.minRemainingRuns() > Collections.frequency(planned, each))
        .min(
            Comparator.comparingInt(
                each -> weightedRunCount(each, Collections.frequency(planned, each))));
  }

  private int weightedRunCount(Branches variation, int planned) {
    int done = variation.rate().runs() + planned;
    boolean isRefuted =
        variation.removesFault()
            ? variation.rate().failures() > 0
            : !curveTimes.contains(variation.branchNanos())
                && suspects.stream()
                    .map(SuspectedFault::without)
                    .filter(without -> without.branchNanos() == variation.branchNanos())
                    .allMatch(without -> without.rate().failures() > 0);
    return isRefuted ? REFUTED_WEIGHT * (done + 1) : done;
  }

  @Override
  public void record(Branches variation, RunOutcome outcome) throws IOException {
    boolean hasFailed = matcher.hasSymptom(outcome.results());
    if (!hasFailed
        && outcome.results().stream()
            .anyMatch(each ->
                each.checker().equals(replay.violation().kind().checker())
                    && each.verdict() instanceof Verdict.Unknown)) {
      variation.countLoss(); // It does not show that the violation is gone.
      progress.accept(++runs);
      return;
    }
    variation.recordOutcome(hasFailed, outcome);
    if (hasFailed || !(outcome.verdict() instanceof Verdict.Invalid)) {
      logs.addRun(outcome.logs().orElseThrow(), hasFailed, variation.removesFault());
    }
    progress.accept(++runs);
    bisect();
  }

  /** Adds a branch in the middle of the steepest rise, once the previous one has had some runs. */
  private void bisect() {
    if (bisections == MAX_BISECTIONS
        || curveTimes.stream()
            .anyMatch(nanos -> controlFailureRateAt(nanos).runs() < MIN_RUNS_TO_BISECT)) {
      return;
    }
    Onset.steepest(branchPointsWithMinRuns(MIN_RUNS_TO_BISECT))
        .filter(onset -> onset.failureRateIncrease() >= MIN_RISE_TO_BISECT)
        .filter(onset -> onset.after().nanos() - onset.before().nanos() >= MIN_INTERVAL_NANOS)
        .ifPresent(onset -> {
          bisections++;
          addFailureCurvePoint(
              replay.offsetNanos() + (onset.before().nanos() + onset.after().nanos()) / 2);
        });
  }

  private FailureRate controlFailureRateAt(long branchNanos) {
    return Objects.requireNonNull(branches.get(branchNanos)).rate();
  }

  private List<BranchPoint> branchPointsWithMinRuns(int minRuns) {
    List<BranchPoint> points = new ArrayList<>();
    branches.forEach((nanos, branch) -> {
      long at = nanos - replay.offsetNanos();
      boolean isAtSameTime = !points.isEmpty() && at - points.getLast().nanos() < SAME_TIME_NANOS;
      FailureRate earlier = isAtSameTime ? points.removeLast().rate() : FailureRate.of(0, 0);
      points.add(new BranchPoint(at, earlier.plus(branch.rate())));
    });
    return points.stream().filter(point -> point.rate().runs() >= minRuns).toList();
  }

  /** Returns the branch points that have had at least one run, in time order. */
  List<BranchPoint> branchPoints() {
    return branchPointsWithMinRuns(1);
  }

  /** Returns the suspects that have had at least one run. */
  List<Cause> causes() {
    return suspects.stream()
        .filter(suspect -> suspect.without().rate().runs() > 0)
        .map(suspect ->
            Cause.of(
                suspect.description(),
                controlFailureRateAt(suspect.without().branchNanos()),
                suspect.without().rate(),
                suspect.without().otherViolations()))
        .toList();
  }

  /** Returns whether significantly fewer runs fail without {@code loss}. */
  boolean confirms(SuspectedLoss loss) {
    return suspects.stream()
        .map(SuspectedFault::without)
        .filter(each ->
            each.watch() instanceof FaultSuppressor suppressor
                && suppressor.only() != null
                && loss.is(suppressor.only(), replay.offsetNanos()))
        .anyMatch(each ->
            controlFailureRateAt(each.branchNanos()).pValueOfExceeding(each.rate())
                <= FailureRate.SIGNIFICANCE);
  }

  /** Returns whether no fault preceded the violation. */
  boolean hasNoSuspects() {
    return suspects.isEmpty();
  }
}
