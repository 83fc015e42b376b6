package dev.faultline.harness.series;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.results.explain.FailureRate;
import dev.faultline.results.series.Conditions;
import dev.faultline.results.series.Extent;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Failure.Basis;
import dev.faultline.results.series.Harm;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Observations;
import dev.faultline.results.series.Reproducer;
import dev.faultline.results.series.Signature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import java.util.function.UnaryOperator;

/**
 * The experiments that decide which finding one failure belongs to. They record their results in
 * the night's observations. Not thread-safe.
 *
 * <p>If the harm recurs without a fault, the fault is not needed. The opposite proves little,
 * because leaving a fault out changes the timing of all later events. Variations of the run then
 * execute in pairs, with and without the fault, until chance is an unlikely explanation.
 */
final class Attribution {
  private static final double NAMING_SIGNIFICANCE = 0.03;

  private static final Conditions KILL = Conditions.of(Conditions.KILL);

  private static final int PENALTY = 3;
  private static final int PAIRS_PER_POINT = 4;

  /**
   * A night cannot pass if its time limit ends a sign test at this score or more, or a promising
   * one at 0.
   */
  private static final int SUSPICIOUS_SCORE = 4;

  /** Two builds share no beginning of a run, so fewer of their pairs differ. */
  private static final int PAIRS_PER_POINT_OF_BUILDS = 12;

  /**
   * A sequential sign test, in which each pair that {@code order} decides adds a point or the
   * penalty. Chance reaches a score of n in about 1 of 2^n tests.
   */
  private record SignTest(
      int provingScore, int pairsPerPoint, ToIntBiFunction<Extent, Extent> order) {
    static final SignTest KNOWN_NEED = new SignTest(5, PAIRS_PER_POINT, Extent::compareFaults);
    static final SignTest NEW_NEED = new SignTest(8, PAIRS_PER_POINT, Extent::compareFaults);
    static final SignTest NEW_FAILURE =
        new SignTest(6, PAIRS_PER_POINT_OF_BUILDS, Extent::compareFaults);
    static final SignTest WORSE_BUILD =
        new SignTest(10, PAIRS_PER_POINT_OF_BUILDS, Extent::compareBuilds);
  }

  /** One side of a pair: returns how much harm a variation has; empty if it did not run. */
  private interface Arm {
    Optional<Extent> run(int variation) throws IOException, EnvironmentException;
  }

  private final Failure failure;
  private final Replays replays;
  private final Observations observed;
  private final BooleanSupplier hasBudget;
  private final CompletableFuture<?> stop;
  private final Conditions plannedKinds;

  /** The replay of the failure on each kept build, by its options there. */
  private final Map<GivenOptions, Optional<Extent>> onKeptBuilds = new HashMap<>();

  Attribution(
      Failure failure,
      Replays replays,
      Observations observed,
      BooleanSupplier hasBudget,
      CompletableFuture<?> stop) {
    this.failure = failure;
    this.replays = replays;
    this.observed = observed;
    this.hasBudget = hasBudget;
    this.stop = stop;
    this.plannedKinds = replays.configurations().kindsOf(failure.reproducer());
  }

  /** Finds the fewest faults with which the harm occurs. The first replay has none at all. */
  void name() throws IOException, EnvironmentException {
    Optional<Failure> withoutFaults =
        sameHarm(execute(failure.reproducer().varied(Configurations.ALL_FAULTS, 0)));
    Failure smallest = withoutFaults.orElse(failure);
    int failures = 0;
    int pairs = -1;
    while (!isProven(smallest, failures, pairs)
        && (pairs < 0 || (pairs < PAIRS_PER_POINT * (failures + 1) && hasBudget.getAsBoolean()))) {
      Optional<Failure> smaller = withFewerFaults(smallest.kinds(), pairs + 1);
      if (stop.isDone()) {
        break;
      } else if (smaller.isPresent()) {
        smallest = smaller.get();
        failures = 0;
        pairs = -1;
      } else if (++pairs > 0 && withOnly(smallest.kinds(), pairs).isPresent()) {
        failures++;
      }
    }
    boolean isProven = isProven(smallest, failures, pairs);
    record(
        pairs >= 0 || isProven
            ? withoutOtherFaults(smallest).shownBy(isProven ? Basis.PROVEN : Basis.REPLAYED)
            : smallest);
  }

  /**
   * Faults that followed the violation, or that the simulator would add to a variation, could cause
   * another one when the run is minimized or a fix is tested.
   */
  private Failure withoutOtherFaults(Failure shown) throws IOException, EnvironmentException {
    Reproducer run = shown.reproducer();
    Conditions others =
        plannedKinds.plus(replays.configurations().unplannedKindsOf(run)).minus(shown.kinds());
    return run.leftOut().includes(others) || run.leftOut().equals(Configurations.ALL_FAULTS)
        ? shown
        : withOnly(shown.kinds(), reproducer(shown.kinds(), run.variation()).without(others))
            .filter(each -> each.kinds().equals(shown.kinds()))
            .orElse(shown);
  }

  /** Without any one of its faults, the replay and all {@code pairs} have passed. */
  private static boolean isProven(Failure smallest, int failures, int pairs) {
    return smallest.kinds().equals(Conditions.NONE)
        || (pairs > 0
            && FailureRate.of(failures, pairs).pValueOfExceeding(FailureRate.of(0, pairs + 1))
                <= NAMING_SIGNIFICANCE);
  }

  private Optional<Failure> withFewerFaults(Conditions kinds, int variation)
      throws IOException, EnvironmentException {
    boolean mayRestart = plannedKinds.plus(failure.kinds()).includes(KILL);
    for (String kind : kinds.independentKinds()) {
      Conditions kept = kinds.minus(Conditions.of(kind));
      // A disk error may harm only through the restart that follows it.
      Optional<Failure> smaller =
          withOnly(
              kind.equals(Conditions.IO_ERROR) && mayRestart ? kept.plus(KILL) : kept, variation);
      if (smaller.isPresent()) {
        return smaller;
      }
    }
    return Optional.empty();
  }

  /**
   * Tests whether the faults that {@code finding} needs are needed here. If not, the replay becomes
   * a failure that the finding does not explain.
   */
  void checkNeedsOf(Signature finding, boolean isReplayed)
      throws IOException, EnvironmentException {
    Conditions needs = finding.needs().kinds();
    if (isReplayed) {
      for (String kind : needs.independentKinds()) {
        withOnly(kindsWithout(Conditions.of(kind)), 0).ifPresent(this::record);
      }
    } else if (!needs.equals(Conditions.NONE) && withOnly(Conditions.NONE, 0).isEmpty()) {
      // The finding may never have needed its faults, so only a failure with others is a new one.
      withOnly(kindsWithout(needs), 0).ifPresent(this::record);
      if (needs.equals(failure.kinds())
          && replays.configurations().simulates(failure.reproducer())
          && withFewerFaults(needs, 0).isEmpty()
          && !stop.isDone()) {
        record(failure.shownBy(Basis.REPLAYED));
      }
    }
  }

  /** A run without kills must have no disk errors either, since they restart the node. */
  private Conditions kindsWithout(Conditions kinds) {
    return failure
        .kinds()
        .minus(kinds.includes(KILL) ? kinds.plus(Conditions.of(Conditions.IO_ERROR)) : kinds);
  }

  /**
   * Tests whether the violations remain with only the faults that known findings need. Those that
   * disappear are another finding. However, a fault that changes only the timing may just help the
   * known bug, so the failure must then be new in this build.
   *
   * @param known the findings that explain the failure
   * @param oldBuild turns a run into one of the build that had them; empty if there is none
   * @param isOnlyListed whether the known bug is accepted, but the series has never seen it alone
   */
  void checkOtherFaults(
      List<Signature> known, Optional<UnaryOperator<Candidate>> oldBuild, boolean isOnlyListed)
      throws IOException, EnvironmentException {
    List<Signature> hidden =
        known.stream().filter(each -> known.stream().anyMatch(it -> it.hides(each))).toList();
    Conditions needs = kindsOf(known.stream().filter(each -> !hidden.contains(each)).toList());
    Conditions all = failure.kinds();
    Conditions knownNeeds = kindsOf(hidden);
    if (needs.includes(all)) {
      return;
    }
    boolean hasChanged = oldBuild.isPresent() && hasOnlyHarmGrownSince(oldBuild.get());
    boolean mayBeNew = isOnlyListed || (oldBuild.isPresent() && mayBeWorseThan(oldBuild.get()));
    // An error message identifies its bug, so further faults make it no new finding.
    boolean namesCause = failure.signature().harm().namesCause();
    List<Conditions> others =
        all.minus(needs).names().stream()
            .map(Conditions::of)
            .filter(kind ->
                knownNeeds.includes(kind)
                    || (!namesCause && (mayBeNew || !kind.changeOnlyTiming())))
            .toList();
    if (others.isEmpty()) {
      return;
    }
    replayWithOnly(needs);
    Conditions proven = needs;
    if (exceeds(arm(needs))) {
      for (Conditions kind : others) {
        SignTest test = knownNeeds.includes(kind) ? SignTest.KNOWN_NEED : SignTest.NEW_NEED;
        Arm without = arm(all.minus(kind));
        if (exceeds(without) && dominates(arm(all), without, test, hasChanged)) {
          proven = proven.plus(kind);
        }
      }
    } else if (arm(needs).run(0).orElse(Extent.NONE).violations()
        >= failure.extent().violations()) {
      hidden.forEach(observed::addRefuted);
    }
    Conditions added = proven.minus(needs);
    if (!added.equals(Conditions.NONE)
        && (!added.changeOnlyTiming()
            || knownNeeds.includes(added)
            || isOnlyListed
            || dominates(
                ofBuild(run -> run),
                ofBuild(oldBuild.orElseThrow()),
                SignTest.NEW_FAILURE,
                true))) {
      recordNeeds(proven);
    }
  }

  /** Records whether the harm remains with only the faults of these {@code kinds}. */
  void replayWithOnly(Conditions kinds) throws IOException, EnvironmentException {
    withOnly(kinds, 0).ifPresent(this::record);
  }

  private static Conditions kindsOf(List<Signature> findings) {
    return findings.stream()
        .map(each -> each.needs().kinds())
        .reduce(Conditions.NONE, Conditions::plus);
  }

  private void recordNeeds(Conditions needs) throws IOException, EnvironmentException {
    Optional<Failure> example =
        Optional.of(failure)
            .filter(_ -> needs.includes(plannedKinds) && needs.equals(failure.kinds()));
    for (int variation = 0; example.isEmpty() && variation <= PAIRS_PER_POINT; variation++) {
      example = withOnly(needs, variation).filter(each -> each.kinds().equals(needs));
    }
    boolean isSimulated = replays.configurations().simulates(failure.reproducer());
    record(
        (isSimulated ? withoutOtherFaults(example.orElse(failure)) : example.orElse(failure))
            .shownBy(isSimulated ? Basis.PROVEN : Basis.COMPARED));
  }

  /** Returns the experiments on a replay with only these {@code needs}, if that has the harm. */
  Optional<Attribution> reducedTo(Conditions needs) throws IOException, EnvironmentException {
    return needs.includes(failure.kinds())
        ? Optional.of(this)
        : withOnly(needs.kinds(), 0)
            .map(it -> new Attribution(it, replays, observed, hasBudget, stop));
  }

  /** Tests whether this build has clearly more violations than the one kept with {@code known}. */
  void compareBuilds(Ledger.Entry known, UnaryOperator<Candidate> oldBuild)
      throws IOException, EnvironmentException {
    List<Extent> present = new ArrayList<>();
    List<Extent> old = new ArrayList<>();
    if (mayBeWorseThan(oldBuild)
        && dominates(
            collecting(ofBuild(run -> run), present),
            collecting(ofBuild(oldBuild), old),
            SignTest.WORSE_BUILD,
            hasOnlyHarmGrownSince(oldBuild)
                || known.excessOf(failure).orElse(0.0) >= FollowUps.ALARMING_EXCESS)) {
      observed.addWorse(
          known.signature(),
          "in the same runs, its violations rose from %d to %d".formatted(sum(old), sum(present)));
    } else if (hasOnlyHarmGrownSince(oldBuild) && (present.isEmpty() || old.isEmpty())) {
      // Other violations have concealed every pair, so nothing contradicts the one replay.
      observed.addUndecided(failure.signature());
    }
  }

  /** Returns whether the old build has as many violations and successes in the same run. */
  boolean isUnchangedSince(UnaryOperator<Candidate> oldBuild)
      throws IOException, EnvironmentException {
    return replayOn(oldBuild).equals(Optional.of(failure.extent()));
  }

  /** This only decides whether pairs follow. They do if another violation concealed the result. */
  private boolean mayBeWorseThan(UnaryOperator<Candidate> oldBuild)
      throws IOException, EnvironmentException {
    return replayOn(oldBuild).stream()
        .allMatch(old -> old.violations() < failure.extent().violations());
  }

  /** With equally many successes, a change of timing hardly explains the further violations. */
  private boolean hasOnlyHarmGrownSince(UnaryOperator<Candidate> oldBuild)
      throws IOException, EnvironmentException {
    return replayOn(oldBuild).stream()
        .anyMatch(old ->
            old.operations() == failure.extent().operations()
                && failure.extent().compareBuilds(old) > 0);
  }

  private Optional<Extent> replayOn(UnaryOperator<Candidate> oldBuild)
      throws IOException, EnvironmentException {
    GivenOptions build =
        oldBuild.apply(replays.configurations().candidate(failure.reproducer())).options();
    if (!onKeptBuilds.containsKey(build)) {
      onKeptBuilds.put(build, ofBuild(oldBuild).run(0));
    }
    return onKeptBuilds.getOrDefault(build, Optional.empty());
  }

  private static Arm collecting(Arm arm, List<Extent> results) {
    return variation -> {
      Optional<Extent> extent = arm.run(variation);
      extent.ifPresent(results::add);
      return extent;
    };
  }

  private static long sum(List<Extent> extents) {
    return extents.stream().mapToLong(Extent::violations).sum();
  }

  /** Returns whether the failure itself has clearly more harm than its replay in {@code arm}. */
  private boolean exceeds(Arm arm) throws IOException, EnvironmentException {
    return arm.run(0).filter(failure.extent()::clearlyExceeds).isPresent();
  }

  /** Once the test is promising, the budget no longer ends it. */
  private boolean dominates(Arm one, Arm other, SignTest test, boolean isPromising)
      throws IOException, EnvironmentException {
    int score = 0;
    for (int pair = 1; score < test.provingScore(); pair++) {
      boolean mayContinue = isPromising || score > 0 || pair == 1 || hasBudget.getAsBoolean();
      if (!mayContinue || pair > test.pairsPerPoint() * (score + 1)) {
        return false;
      }
      if (stop.isDone()) {
        if (score >= (isPromising ? 0 : SUSPICIOUS_SCORE)) {
          observed.addUndecided(failure.signature());
        }
        return false;
      }
      Optional<Extent> first = one.run(pair);
      Optional<Extent> second = other.run(pair);
      if (first.isPresent() && second.isPresent()) {
        int sign = test.order().applyAsInt(first.get(), second.get());
        score += sign < 0 ? -PENALTY : sign;
      }
    }
    return true;
  }

  private Arm arm(Conditions kept) {
    return variation -> extentOf(execute(reproducer(kept, variation)));
  }

  /** A shared beginning would favor the build that failed, so these variations have none. */
  private Arm ofBuild(UnaryOperator<Candidate> build) {
    Reproducer run = failure.reproducer();
    return variation ->
        extentOf(
            execute(
                run,
                () -> {
                  Candidate base = build.apply(replays.configurations().candidate(run));
                  return variation == 0
                      ? base
                      : new NearbyRuns(base.scenario(), base.plan())
                          .candidate(base.options(), variation);
                }));
  }

  /** Returns empty for a run without the harm if another violation may have concealed that. */
  private Optional<Extent> extentOf(Optional<List<Failure>> run) {
    Harm harm = failure.signature().harm();
    return run.filter(
            all -> sameHarm(run).isPresent() || all.stream().noneMatch(it -> it.mayConceal(harm)))
        .map(_ -> sameHarm(run).map(Failure::extent).orElse(Extent.NONE));
  }

  /** Returns the failure of a variation with the {@code kept} faults, unless others preceded it. */
  private Optional<Failure> withOnly(Conditions kept, int variation)
      throws IOException, EnvironmentException {
    return withOnly(kept, reproducer(kept, variation));
  }

  /** If kills were left out, a restart comes from a disk error, and is not a separate need. */
  private Optional<Failure> withOnly(Conditions kept, Reproducer run)
      throws IOException, EnvironmentException {
    Conditions implied =
        kept.names().contains(Conditions.IO_ERROR) ? KILL.minus(kept) : Conditions.NONE;
    return sameHarm(execute(run))
        .map(each ->
            each.attributedTo(each.signature().with(each.signature().needs().minus(implied))))
        .filter(each -> kept.includes(each.kinds()));
  }

  private Reproducer reproducer(Conditions kept, int variation) {
    Reproducer run = failure.reproducer();
    Conditions leftOut = plannedKinds.plus(failure.kinds()).minus(kept);
    // Damage becomes a kill, unless kills are left out too.
    boolean hasDamage = !Collections.disjoint(leftOut.names(), Conditions.DAMAGING);
    return run.varied(hasDamage ? leftOut.plus(KILL.minus(kept)) : leftOut, variation);
  }

  /** An unspecific symptom, such as a refused compare-and-set, shows any harm that can cause it. */
  private Optional<Failure> sameHarm(Optional<List<Failure>> run) {
    Signature own = failure.signature().with(Conditions.NONE);
    for (Failure each : run.orElse(List.of())) {
      if (own.explains(each.signature())) {
        return Optional.of(each.attributedTo(own.with(each.signature().needs())));
      } else if (each.signature().with(Conditions.NONE).explains(own)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /** Executes {@code run} once. Its violations of other kinds are findings too. */
  private Optional<List<Failure>> execute(Reproducer run) throws IOException, EnvironmentException {
    if (replays.results().containsKey(run)) {
      return Optional.of(replays.results().get(run));
    }
    Optional<List<Failure>> failures = execute(run, () -> replays.configurations().candidate(run));
    failures.ifPresent(all -> replays.results().put(run, all));
    if (sameHarm(failures).isEmpty()) {
      failures.ifPresent(others -> others.forEach(this::record));
    }
    return failures;
  }

  private Optional<List<Failure>> execute(Reproducer run, Supplier<Candidate> candidate)
      throws IOException, EnvironmentException {
    if (stop.isDone()) {
      return Optional.empty();
    }
    observed.countReplay();
    return replays.execute(run, candidate, stop);
  }

  private void record(Failure shown) {
    if (shown.example().equals(failure.example())) {
      observed.replace(failure, shown);
    } else if (shown.basis() != null
        || observed.failures().stream().noneMatch(it -> it.signature().equals(shown.signature()))) {
      observed.add(shown);
    }
  }
}
