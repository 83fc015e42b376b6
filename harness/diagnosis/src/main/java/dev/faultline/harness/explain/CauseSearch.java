package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.run.FaultSuppressor;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.Experiment;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.harness.vary.Variation;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.FailureRate;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the fault that caused a {@link Damage}, with as few replays as possible.
 *
 * <p>Removing one fault from the middle of a run shows little: later faults then hit other calls,
 * which can remove the damage or do it again. A replay that keeps only a <em>prefix</em> of the
 * faults has neither problem.
 *
 * <ol>
 *   <li>A binary search, weighted by {@link FaultOdds}, finds a prefix that has the damage, and
 *       loses it with its last fault.
 *   <li>That fault may only have shifted the timing. Both replays are therefore repeated with other
 *       random choices from the fault on, until they differ significantly or the damage occurs
 *       without it.
 * </ol>
 */
final class CauseSearch implements Experiment<CauseSearch.Trial> {
  private static final int MAX_PAIRS = 6;
  private static final int MAX_INCONCLUSIVE = 4;
  private static final int UNREACHED_CALL = 1_000_000;

  /** The time for which the clients of a shortened run continue after its last fault. */
  private static final Duration TIME_AFTER_FAULTS = Duration.ofSeconds(2);

  /**
   * The first pair was selected for its outcome, so the search goes on to 4 of 4 against 0 of 4 if
   * it has time.
   */
  private static final int ENOUGH_FAILURES = 4;

  /** One replay with the first {@code size} faults. Branch 0 keeps the original random choices. */
  record Trial(int size, int branch, Candidate candidate, NodeWatch watch) implements Variation {
    @Override
    public Candidate run(int number) {
      return candidate;
    }
  }

  private record Key(int size, int branch) {}

  private record Result(Optional<Damage> damage, List<LoggedException> exceptions) {}

  private final Replay replay;
  private final Damage damage;
  private final List<TimedFault> faults;
  private final double[] weights;
  private final LogAnalysis logs;
  private final IntConsumer progress;
  private final Map<Key, Trial> trials = new LinkedHashMap<>();
  private final Map<Key, Result> results = new LinkedHashMap<>();
  private final Set<Key> inconclusive = new LinkedHashSet<>();

  // The longest prefix that is known to lack the damage, and the shortest that has it.
  private int intact = -1;
  private int damaged;

  /** Creates a search. {@code progress} receives the number of runs after each. */
  CauseSearch(
      Replay replay,
      Damage damage,
      Optional<OperationPath> path,
      LogAnalysis logs,
      IntConsumer progress) {
    this.replay = replay;
    this.damage = damage;
    this.faults = TimedFault.allIn(replay);
    this.weights = FaultOdds.of(faults, path);
    this.logs = logs;
    this.progress = progress;
    this.damaged = faults.size();
  }

  @Override
  public Optional<Trial> next() {
    return upcoming().stream().findFirst().map(this::trial);
  }

  /**
   * Plans no more runs than there are workers, because a wrong forecast would delay the next useful
   * run.
   */
  @Override
  public List<Trial> forecast(int count) {
    return upcoming().stream().limit((count + 1) / 2).map(this::trial).toList();
  }

  @Override
  public int minRemainingRuns() {
    return 2 * ENOUGH_FAILURES;
  }

  /** Returns the next run, and those that most likely follow it. */
  private List<Key> upcoming() {
    List<Key> keys = new ArrayList<>();
    if (inconclusive.size() >= MAX_INCONCLUSIVE || damaged == 0) {
      return keys;
    }
    if (damaged - intact > 1) {
      split(intact, damaged)
          .ifPresent(first -> {
            keys.add(first);
            Optional<Key> below = split(intact, first.size);
            Optional<Key> above = split(first.size, damaged);
            (weight(intact, first.size) > weight(first.size, damaged)
                    ? below.or(() -> above)
                    : above.or(() -> below))
                .ifPresent(keys::add);
          });
    } else if (!isRefuted()
        && Math.min(rate(damaged).failures(), rate(intact).runs()) < ENOUGH_FAILURES) {
      for (int branch = 0; branch < MAX_PAIRS; branch++) {
        keys.addAll(List.of(new Key(damaged, branch), new Key(intact, branch)));
      }
      keys.removeIf(key -> results.containsKey(key) || inconclusive.contains(key));
    }
    return keys;
  }

  /** Returns the prefix between two others that divides their weight most evenly. */
  private Optional<Key> split(int shorter, int longer) {
    Optional<Key> best = Optional.empty();
    double smallest = Double.MAX_VALUE;
    double excess = -weight(shorter, longer) / 2;
    for (int size = shorter + 1; size < longer; size++) {
      excess += weights[size];
      if (Math.abs(excess) < smallest && !inconclusive.contains(new Key(size, 0))) {
        smallest = Math.abs(excess);
        best = Optional.of(new Key(size, 0));
      }
    }
    return best;
  }

  private double weight(int shorter, int longer) {
    return Arrays.stream(weights, shorter + 1, longer + 1).sum();
  }

  private Trial trial(Key key) {
    return trials.computeIfAbsent(
        key,
        _ -> {
          Candidate prefix = without(stepsAfter(key.size));
          return new Trial(
              key.size,
              key.branch,
              key.branch == 0
                  ? prefix
                  : Branches.at(
                          prefix, replay.offsetNanos() + faults.get(damaged - 1).inPlaceNanos() + 1)
                      .run(key.branch),
              new FaultSuppressor(null, null, replay.offsetNanos() + lastNanos(key.size) + 1));
        });
  }

  /** Removes steps, or makes them harmless. */
  private Candidate without(List<String> ids) {
    List<FaultStep> steps = new ArrayList<>();
    List<String> removed = new ArrayList<>(ids);
    for (FaultStep step : replay.candidate().plan().steps()) {
      Optional<Fault> idle = neverHitting(step);
      steps.add(
          idle.isPresent() && removed.remove(step.id())
              ? new FaultStep(step.id(), step.trigger(), step.duration(), idle.get())
              : step);
    }
    return replay.candidate().with(new FaultPlan(steps)).withoutStepsInSameSetup(removed);
  }

  /**
   * Returns a fault that waits for its call in vain, if removing the step would change the run
   * before that call. Arming a call fault can send probes, and failpoints that take turns end the
   * run when none is left.
   */
  private static Optional<Fault> neverHitting(FaultStep step) {
    Fault fault = step.fault();
    if (fault.action() instanceof FaultAction.HitCall hit) {
      return Optional.of(
          new Fault(
              new FaultAction.HitCall(hit.kind(), UNREACHED_CALL, hit.delay()),
              fault.variant(),
              fault.nodes(),
              fault.target()));
    }
    return Optional.ofNullable(fault.failpoint())
        .filter(_ -> step.hasCrashCheck())
        .map(failpoint -> Fault.of(failpoint.at(failpoint.site(), UNREACHED_CALL), fault.nodes()));
  }

  /** Returns the time of a prefix's last fault, on the run's clock. */
  private long lastNanos(int size) {
    return size == 0
        ? replay.mainPhaseNanos() - replay.offsetNanos() - 1
        : faults.get(size - 1).nanos();
  }

  /**
   * Returns the steps that a prefix lacks. They include those that were skipped later, which could
   * now take effect.
   */
  private List<String> stepsAfter(int size) {
    long nanos = size == faults.size() ? replay.violation().nanos() : faults.get(size).nanos();
    return Stream.concat(
            faults.stream().skip(size).flatMap(fault -> fault.planned().stream()),
            FaultWindows.of(replay.history()).windows().stream()
                .filter(each ->
                    each.effect() == FaultWindow.Effect.SKIPPED && each.stopNanos() >= nanos))
        .map(FaultWindow::id)
        .toList();
  }

  @Override
  public void record(Trial trial, RunOutcome outcome) throws IOException {
    Key key = new Key(trial.size, trial.branch);
    long sharedNanos = lastNanos(trial.size);
    boolean isFaithful =
        clientEventTimes(outcome.history(), sharedNanos)
            .equals(clientEventTimes(replay.history(), sharedNanos));
    Optional<Damage> found = damage.in(outcome);
    if (!isFaithful || (found.isEmpty() && !damage.isCheckedBy(outcome))) {
      inconclusive.add(key);
    } else {
      results.put(key, new Result(found, logs.exceptionsIn(outcome.logs().orElseThrow())));
      if (damaged - intact > 1 && found.isPresent()) {
        damaged = trial.size;
      } else if (damaged - intact > 1) {
        intact = trial.size;
      }
    }
    progress.accept(runs());
  }

  private static List<Long> clientEventTimes(History history, long beforeNanos) {
    return IntStream.range(0, history.size())
        .filter(event -> history.process(event) >= 0)
        .mapToObj(history::timeNanos)
        .filter(nanos -> nanos < beforeNanos)
        .toList();
  }

  @Override
  public void recordLoss(Trial trial, WorkerLostException error) {
    inconclusive.add(new Key(trial.size, trial.branch));
  }

  int runs() {
    return results.size() + inconclusive.size();
  }

  private FailureRate rate(int size) {
    return results.entrySet().stream()
        .filter(each -> each.getKey().size == size)
        .map(each -> FailureRate.of(each.getValue().damage.isPresent() ? 1 : 0, 1))
        .reduce(FailureRate.of(0, 0), FailureRate::plus);
  }

  private boolean isRefuted() {
    FailureRate with = rate(damaged);
    return rate(intact).failures() > 0
        || with.runs() - with.failures() > MAX_PAIRS - ENOUGH_FAILURES;
  }

  /** Returns the fault that the search arrived at, unless further replays contradicted it. */
  Optional<DecisiveFault> result() {
    Result with = results.get(new Key(damaged, 0));
    Result without = results.get(new Key(damaged - 1, 0));
    if (with == null || without == null || isRefuted()) {
      return Optional.empty();
    }
    TimedFault fault = faults.get(damaged - 1);
    Explanation.Cause cause =
        Explanation.Cause.of(fault.description(), rate(damaged), rate(intact), 0);
    return with.damage.map(found ->
        new DecisiveFault(
            fault,
            damaged < faults.size() ? cause.withoutLaterFaults() : cause,
            found,
            LoggedException.surplus(with.exceptions, without.exceptions)));
  }

  /**
   * Returns smaller runs that probably have the damage, the smallest first. They lack the faults
   * that replays have ruled out.
   */
  List<Candidate> reductions() {
    if (!results.containsKey(new Key(damaged, 0))) {
      return List.of();
    }
    Candidate prefix = replay.candidate().withoutStepsInSameSetup(stepsAfter(damaged));
    long startNanos = replay.mainPhaseNanos() - replay.offsetNanos();
    long endNanos =
        faults.stream().limit(damaged).mapToLong(TimedFault::endNanos).max().orElse(startNanos);
    Duration duration =
        TIME_AFTER_FAULTS.plusNanos(endNanos - startNanos).truncatedTo(ChronoUnit.MILLIS);
    return duration.compareTo(prefix.scenario().load().duration()) < 0
        ? List.of(prefix.shortenedTo(duration), prefix)
        : List.of(prefix);
  }

  /** Returns whether a replay had the damage although it lacked {@code fault}. */
  boolean hasRuledOut(FaultWindow fault) {
    return faults.stream().skip(damaged).anyMatch(each -> each.is(fault));
  }

  /** Returns the time after which only faults that were ruled out are in effect. */
  long endOfSuspectsNanos() {
    return damaged == faults.size()
        ? Long.MAX_VALUE
        : faults.stream()
            .limit(damaged)
            .mapToLong(TimedFault::endNanos)
            .reduce(faults.get(damaged).nanos() - 1, Math::max);
  }
}
