package dev.faultline.harness.series;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.results.series.Extent;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Night;
import dev.faultline.results.series.Observations;
import dev.faultline.results.series.Signature;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Chooses the experiments of a night, within a quarter of its runs and of its time limit: naming
 * new failures, examining those that seem known, and testing fixes. Not thread-safe.
 */
final class FollowUps {
  private static final int BUDGET_PARTS = 4;

  /** A new finding must get its name, so even a small night allows this many replays for that. */
  private static final int MIN_NAMING_RUNS = 40;

  /** Naming may exceed the time limit by one such part of it. */
  private static final int GRACE_PARTS = 10;

  /** An examination usually takes up to this many runs. */
  private static final int RUNS_PER_EXAMINATION = 3;

  /** A failure with this many times the usual violations is examined even without a budget. */
  static final double ALARMING_EXCESS = 1.5;

  /** A failure that cannot be compared with earlier ones precedes the usual ones. */
  private static final double UNKNOWN_EXCESS = 1.25;

  private static final double UNCHANGED_WEIGHT = 0.01;
  private static final int MAX_ALARMS = 2;

  /** A long hunt is better spent on new runs than on more failures with the same faults. */
  private static final int MAX_EXAMINED_OF_CLASS = 8;

  private static final Comparator<Signature> FEWEST_NEEDS_FIRST =
      Comparator.comparingInt(each -> each.needs().names().size());

  private final Series series;
  private final Observations observed;
  private final Replays replays;
  private final long maxNanos;

  /** Those before an interruption. Their experiments begin again, so they use no budget. */
  private final int earlierReplays;

  private final CompletableFuture<Boolean> namingStop;
  private final Set<Integer> examined = new HashSet<>();

  /** The failures that the kept build has too. They are examined only after all others. */
  private final Map<Integer, Attribution> unchanged = new HashMap<>();

  private final Multiset<List<Object>> unchangedClasses = HashMultiset.create();
  private final Set<Signature> examinedFindings = new HashSet<>();
  private final Multiset<List<Object>> examinedClasses = HashMultiset.create();
  private final Multiset<List<String>> examinedCheckers = HashMultiset.create();
  private final Multiset<Signature> disputes = HashMultiset.create();
  private final Set<Signature> seen = new HashSet<>();
  private int checkedFailures;
  private int namingRuns;
  private long elapsedNanos;
  private long startNanos;

  FollowUps(Series series, Replays replays, Duration limit, CompletableFuture<?> interruption) {
    this.series = series;
    this.observed = series.observed;
    this.replays = replays;
    this.earlierReplays = observed.replays();
    observed.clearUndecided();
    this.maxNanos = shareOf(limit).toNanos();
    this.namingStop = interruption.thenApply(_ -> true);
    namingStop.completeOnTimeout(
        true, limit.plus(limit.dividedBy(GRACE_PARTS)).toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns the part of the time limit of a night that its experiments may take. */
  static Duration shareOf(Duration limit) {
    return limit.dividedBy(BUDGET_PARTS);
  }

  /** Returns the time that they have taken. */
  Duration elapsed() {
    return Duration.ofNanos(elapsedNanos);
  }

  /** Names the failures that no finding explains. Returns whether there were any. */
  boolean nameNewFailures() throws IOException, EnvironmentException {
    boolean hasNew = false;
    startNanos = System.nanoTime();
    while (checkedFailures < observed.failures().size()) {
      Failure failure = observed.failures().get(checkedFailures++);
      if (explaining(failure).isEmpty()) {
        hasNew |= seen.add(failure.signature().with(failure.kinds()));
        int before = observed.replays();
        boolean isFirst = shown().noneMatch(failure.signature()::hasSameHarm);
        if (configurations().simulates(failure.reproducer()) && (isFirst || mayName(before))) {
          new Attribution(failure, replays, observed, () -> mayName(before), namingStop).name();
          namingRuns += observed.replays() - before;
          hasNew = true;
        }
      }
    }
    elapsedNanos += System.nanoTime() - startNanos;
    return hasNew;
  }

  private boolean mayName(int replaysBefore) {
    return hasTime()
        && namingRuns + observed.replays() - replaysBefore < Math.max(MIN_NAMING_RUNS, maxRuns());
  }

  /** Examines failures and tests fixes, until the budget is spent or {@code stop} completes. */
  void execute(CompletableFuture<?> stop) throws IOException, EnvironmentException {
    Retests retests = new Retests(series, replays, () -> hasTime() ? maxRuns() - usedRuns() : 0);
    examine(() -> retests.awaitFix() ? maxRuns() / 2 : maxRuns(), stop);
    startNanos = System.nanoTime();
    if (series.isFirstShard()) {
      retests.execute(stop);
    }
    elapsedNanos += System.nanoTime() - startNanos;
    // A fixed finding no longer explains the failures that remain.
    checkedFailures = 0;
    examine(this::maxRuns, stop);
  }

  private long maxRuns() {
    return Math.ceilDiv(observed.runs(), BUDGET_PARTS - 1);
  }

  private long usedRuns() {
    return (long) observed.replays()
        - earlierReplays
        - Math.min(namingRuns, MIN_NAMING_RUNS)
        + observed.retestRuns();
  }

  private boolean hasTime() {
    return elapsedNanos + System.nanoTime() - startNanos < maxNanos;
  }

  private Configurations configurations() {
    return replays.configurations();
  }

  /** Returns the findings that tonight's experiments have named. */
  private Stream<Signature> shown() {
    return observed.failures().stream()
        .filter(each -> each.basis() != null)
        .map(each -> each.signature().with(each.kinds()));
  }

  private List<Signature> explaining(Failure failure) {
    Stream<Signature> earlier = series.earlier().unfixed().map(Ledger.Entry::signature);
    return Stream.concat(
            Stream.concat(earlier, failure.signature().acceptedAs(series.acceptedIds()).stream())
                .filter(each ->
                    series.earlier().entry(each).stream()
                        .noneMatch(it -> observed.retestsOf(it).showFix())),
            shown())
        .filter(each -> each.explains(failure.signature()))
        .distinct()
        .toList();
  }

  /** Leaves out a finding that is gone since an earlier night, and would only hide another. */
  private List<Signature> suspectsOf(Failure failure) {
    Ledger earlier = series.earlier();
    List<Signature> all = explaining(failure);
    return all.stream()
        .filter(each ->
            all.stream().noneMatch(each::hides)
                || observed.shows(each)
                || earlier.entry(each).stream()
                    .allMatch(it -> it.lastBad().equals(earlier.nights().getLast())))
        .toList();
  }

  /**
   * Returns a finding that may have caused {@code failure}, although one with fewer needs explains
   * it too. The verdict depends on that, unless both are accepted or a replay has shown it tonight.
   */
  private Optional<Signature> disputed(Failure failure) {
    List<Signature> suspects = suspectsOf(failure);
    return suspects.stream()
        .filter(
            each -> disputes.count(each) < MAX_EXAMINED_OF_CLASS && shown().noneMatch(each::equals))
        .filter(each ->
            suspects.stream()
                .anyMatch(other ->
                    other.hides(each)
                        && !series.acceptedIds().containsAll(List.of(each.id(), other.id()))))
        .findFirst();
  }

  /** No finding gets failures without an experiment on one of them, however small the night is. */
  private boolean isUrgent(Failure failure) {
    return !examinedFindings.containsAll(suspectsOf(failure)) || disputed(failure).isPresent();
  }

  /**
   * The most suspicious failure comes first, but each mixture of faults and each checker has its
   * turn.
   */
  private void examine(LongSupplier maxRuns, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    nameNewFailures();
    List<Failure> failures = observed.failures();
    Map<Integer, Double> suspicions = new TreeMap<>();
    for (int i = 0; i < failures.size(); i++) {
      Failure failure = failures.get(i);
      if (failure.runs() > 0
          && configurations().has(failure.reproducer())
          && !examined.contains(i)) {
        suspicions.put(i, suspicionOf(failure));
      }
    }
    ToDoubleFunction<Integer> priority =
        i ->
            suspicions.getOrDefault(i, 0.0)
                * (unchanged.containsKey(i) ? UNCHANGED_WEIGHT : 1)
                / (1
                    + examinedClasses.count(classOf(failures.get(i)))
                    + unchangedClasses.count(classOf(failures.get(i))));
    Predicate<Integer> isInDoubt = i -> isInDoubt(failures.get(i), suspicions.getOrDefault(i, 0.0));
    while (!stop.isDone()) {
      startNanos = System.nanoTime();
      if (!hasTime()) {
        suspicions.keySet().removeIf(isInDoubt.negate());
      }
      if (suspicions.isEmpty()) {
        return;
      }
      List<Integer> urgent =
          suspicions.keySet().stream().filter(i -> isUrgent(failures.get(i))).toList();
      int next =
          Collections.max(
              urgent.isEmpty() ? suspicions.keySet() : urgent,
              Comparator.comparingDouble((Integer i) ->
                      priority.applyAsDouble(i)
                          / (1 + examinedCheckers.count(checkersOf(failures.get(i)))))
                  .thenComparingDouble(i -> failures.get(i).extent().share()));
      Failure failure = failures.get(next);
      boolean mayBeUnchanged =
          disputed(failure).isEmpty()
              && !unchanged.containsKey(next)
              && unchangedClasses.count(classOf(failure)) < MAX_EXAMINED_OF_CLASS;
      disputed(failure).ifPresent(disputes::add);
      boolean isAlarming =
          !urgent.isEmpty()
              || (priority.applyAsDouble(next) >= ALARMING_EXCESS
                  && examined.size() + unchanged.size()
                      < MAX_ALARMS + disputes.size() + examinedFindings.size());
      int runs = mayBeUnchanged && !unchanged.isEmpty() ? 1 : RUNS_PER_EXAMINATION;
      if (!isAlarming && usedRuns() + runs > maxRuns.getAsLong()) {
        return;
      }
      if (examinedClasses.count(classOf(failure)) == MAX_EXAMINED_OF_CLASS) {
        suspicions.keySet().removeIf(i -> classOf(failures.get(i)).equals(classOf(failure)));
        continue;
      }
      List<Signature> suspects = suspectsOf(failure);
      examinedCheckers.add(checkersOf(failure));
      Attribution attribution =
          unchanged.containsKey(next)
              ? unchanged.get(next)
              : new Attribution(
                  failure, replays, observed, () -> hasTime() && usedRuns() < maxRuns(), stop);
      if (mayBeUnchanged && isUnchanged(failure, attribution)) {
        showPresence(simplestSuspectOf(failure).orElseThrow(), attribution);
        unchanged.put(next, attribution);
        unchangedClasses.add(classOf(failure));
      } else {
        examine(failure, attribution);
        if (stop.isDone()) {
          break;
        }
        suspicions.remove(next);
        examined.add(next);
        examinedClasses.add(classOf(failure));
      }
      examinedFindings.addAll(suspects);
      elapsedNanos += System.nanoTime() - startNanos;
      nameNewFailures();
    }
    nameNewFailures();
    suspicions.keySet().stream()
        .filter(isInDoubt)
        .forEach(i -> observed.addUndecided(failures.get(i).signature()));
  }

  /**
   * Returns whether only an examination could let the night pass, because an open finding may have
   * caused {@code failure}, or a new build has clearly more violations than the first nights had.
   */
  private boolean isInDoubt(Failure failure, double suspicion) {
    Extent extent = failure.extent();
    Extent usual = new Extent(Math.round(extent.violations() / suspicion), extent.operations());
    return !examinedFindings.containsAll(suspectsOf(failure))
        && (disputed(failure).isPresent()
            || (extent.clearlyExceeds(usual)
                && simplestSuspectOf(failure).flatMap(it -> oldBuild(it, failure)).isPresent()));
  }

  /** Returns 1 for a failure that harms as much as the worst in its finding's first nights. */
  private double suspicionOf(Failure failure) {
    List<Ledger.Entry> known =
        suspectsOf(failure).stream().flatMap(it -> series.earlier().entry(it).stream()).toList();
    // Either of two findings can have caused such a failure.
    if (known.stream()
        .anyMatch(one -> known.stream().anyMatch(it -> one.signature().hides(it.signature())))) {
      return UNKNOWN_EXCESS;
    }
    if (failure.signature().harm().namesCause()) {
      return 0.5; // Its message identifies it.
    }
    return known.stream()
        .flatMap(it -> it.excessOf(failure).stream())
        .min(Double::compare)
        .orElse(UNKNOWN_EXCESS);
  }

  /** Checkers count violations differently. Cycles, for example, hardly grow with lost writes. */
  private static List<String> checkersOf(Failure failure) {
    return failure.symptoms().stream()
        .map(each -> each.kind().checker())
        .distinct()
        .sorted()
        .toList();
  }

  private static List<Object> classOf(Failure failure) {
    return List.of(failure.signature().harm(), failure.kinds(), failure.stratum());
  }

  /**
   * Most rebuilds leave a run as it was. One replay on the kept build then shows that the failure
   * has nothing new, so that a short night can test many.
   */
  private boolean isUnchanged(Failure failure, Attribution attribution)
      throws IOException, EnvironmentException {
    Optional<UnaryOperator<Candidate>> oldBuild =
        simplestSuspectOf(failure).filter(this::isNamed).flatMap(each -> oldBuild(each, failure));
    return oldBuild.isPresent()
        && configurations().simulates(failure.reproducer())
        && attribution.isUnchangedSince(oldBuild.get());
  }

  private Optional<Signature> simplestSuspectOf(Failure failure) {
    return suspectsOf(failure).stream().min(FEWEST_NEEDS_FIRST);
  }

  /** A finding that tonight's runs have not shown on its own would need retests. */
  private void showPresence(Signature finding, Attribution attribution)
      throws IOException, EnvironmentException {
    if (!observed.shows(finding)) {
      attribution.replayWithOnly(finding.needs().kinds());
    }
  }

  private boolean isNamed(Signature finding) {
    return series.earlier().entry(finding).filter(Ledger.Entry::isReplayed).isPresent()
        || shown().anyMatch(finding::equals);
  }

  private void examine(Failure failure, Attribution attribution)
      throws IOException, EnvironmentException {
    Signature finding = simplestSuspectOf(failure).orElse(null);
    if (finding == null) {
      return;
    }
    Optional<Ledger.Entry> entry = series.earlier().entry(finding);
    attribution.checkNeedsOf(finding, isNamed(finding));
    showPresence(finding, attribution);
    // A finding from that replay may explain the other violations.
    elapsedNanos += System.nanoTime() - startNanos;
    nameNewFailures();
    startNanos = System.nanoTime();
    Optional<UnaryOperator<Candidate>> oldBuild = oldBuild(finding, failure);
    attribution.checkOtherFaults(
        suspectsOf(failure),
        oldBuild,
        /* isOnlyListed= */ entry.isEmpty() && !observed.shows(finding));
    List<Signature> known = suspectsOf(failure);
    for (Signature each : known.stream().sorted(FEWEST_NEEDS_FIRST).toList()) {
      Optional<UnaryOperator<Candidate>> kept =
          each.equals(finding) ? oldBuild : oldBuild(each, failure);
      if (kept.isPresent() && known.stream().noneMatch(observed::isWorse)) {
        // The violations of other findings must not make this one worse.
        Optional<Attribution> alone =
            known.size() == 1 ? Optional.of(attribution) : attribution.reducedTo(each.needs());
        if (alone.isPresent()) {
          alone.get().compareBuilds(series.earlier().entry(each).orElseThrow(), kept.get());
        }
      }
    }
  }

  /**
   * Returns what moves {@code failure} to the build with which {@code finding} is compared. Its
   * runs also have the accepted or present findings that need fewer faults, so that is the latest
   * of their kept builds, provided that it had this finding.
   */
  private Optional<UnaryOperator<Candidate>> oldBuild(Signature finding, Failure failure) {
    List<Signature> involved =
        Stream.concat(
                Stream.of(finding),
                suspectsOf(failure).stream()
                    .filter(it -> it.hides(finding))
                    .filter(it -> series.acceptedIds().contains(it.id()) || observed.shows(it)))
            .toList();
    List<Ledger.Entry> entries =
        involved.stream().flatMap(each -> series.earlier().entry(each).stream()).toList();
    // An error occurs once in a run, and a finding of this night is in no kept build.
    if (finding.harm().namesCause() || entries.size() < involved.size()) {
      return Optional.empty();
    }
    List<String> builds = series.earlier().nights().stream().map(Night::build).toList();
    List<String> buildsWithFinding = entries.getFirst().fix().badBuilds();
    return entries.stream()
        .max(Comparator.comparingInt(each -> builds.lastIndexOf(String.valueOf(each.keptBuild()))))
        .filter(each ->
            each.signature().equals(finding)
                || buildsWithFinding.contains(String.valueOf(each.keptBuild())))
        .filter(each -> !series.night.build().equals(each.keptBuild()))
        .flatMap(series::kept)
        .flatMap(kept -> kept.buildFor(failure, configurations()));
  }
}
