package dev.faultline.results.series;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses the replays that show what findings need, and the retests that show whether they are
 * fixed. It ignores what is accepted, so that accepting a finding does not change the runs.
 */
public final class FollowUpPlan {
  private static final int MAX_REPLAYS_PER_KIND = 8;

  /** The retests in one night of a finding whose fix cannot be confirmed anyway. */
  private static final int MAX_SPOT_CHECKS = 10;

  /**
   * A replay of a failure without some kinds of fault. Those with a low {@code rank} come first.
   */
  public record Replay(Failure failure, Conditions leftOut, long rank) {}

  /** A retest of one of a finding's failures. */
  public record Retest(Signature finding, Failure sample, Reproducer run) {}

  private final Assessment assessment;
  private final Predicate<Reproducer> canRun;

  public FollowUpPlan(
      Ledger earlier, Night night, Observations observations, Predicate<Reproducer> canRun) {
    this(new Assessment(earlier, night, observations, Map.of()), canRun);
  }

  private FollowUpPlan(Assessment assessment, Predicate<Reproducer> canRun) {
    this.assessment = assessment;
    this.canRun = canRun;
  }

  /** Returns the plan of the same night for other runs. */
  public FollowUpPlan limitedTo(Predicate<Reproducer> runs) {
    return new FollowUpPlan(assessment, runs);
  }

  public Optional<Replay> nextReplay() {
    List<Replay> replays = new ArrayList<>();
    for (SeriesFinding finding : assessment.openFindings()) {
      Optional<Ledger.Entry> known = assessment.earlier.entry(finding.signature());
      List<Failure> failures =
          finding.failures().stream().filter(each -> canRun.test(each.reproducer())).toList();
      if (known.isEmpty() && !failures.isEmpty()) {
        addReplaysOfNew(failures, replays);
      } else if (known.stream()
          .anyMatch(each -> !each.fix().badBuilds().contains(assessment.night.build()))) {
        addReplaysOfKnown(known.orElseThrow(), failures, replays);
      }
    }
    return replays.stream()
        .filter(each -> each.rank < MAX_REPLAYS_PER_KIND)
        .min(Comparator.comparingLong(Replay::rank));
  }

  /**
   * Each fault that all failures had may be incidental. That is unlikely for a run's only one,
   * which gets one replay.
   */
  private static void addReplaysOfNew(List<Failure> failures, List<Replay> replays) {
    for (String kind : Grouping.commonConditions(failures).independentKinds()) {
      Conditions leftOut = new Conditions(List.of(kind));
      long tries = Grouping.replaysWithout(kind, failures);
      boolean suffices =
          failures.stream()
              .anyMatch(each ->
                  each.signature().needs().independentKinds().size() == 1
                      && !kind.equals(Conditions.POWER_LOSS));
      for (Failure each : failures) {
        boolean isOnlyFault = each.signature().needs().kinds().equals(leftOut);
        if (!each.tried().includes(leftOut)) {
          replays.add(
              new Replay(
                  each,
                  leftOut,
                  tries
                      + (isOnlyFault
                          ? (tries == 0 ? 1 : MAX_REPLAYS_PER_KIND - 1)
                          : suffices ? 2 : 0)));
        }
      }
    }
  }

  /**
   * A run that had further faults may have failed because of a new bug, which needs those. A power
   * loss leaves a kill.
   */
  private static void addReplaysOfKnown(
      Ledger.Entry finding, List<Failure> failures, List<Replay> replays) {
    List<String> needs = finding.signature().needs().independentKinds();
    // Without a fault that was never shown to be needed, the known bug itself might look worse.
    List<Conditions> choices =
        finding.tried().names().containsAll(needs)
            ? needs.stream().map(kind -> new Conditions(List.of(kind))).toList()
            : List.of(new Conditions(needs));
    for (Conditions leftOut : choices) {
      long tries = failures.stream().filter(each -> each.tried().includes(leftOut)).count();
      for (Failure each : failures.reversed()) {
        if (each.runs() > 0
            && !each.tried().includes(leftOut)
            && !leftOut.includes(each.signature().needs().kinds())) {
          replays.add(new Replay(each, leftOut, tries + 1));
        }
      }
    }
  }

  public Optional<FaultComparison> nextComparison() {
    return assessment.hidden.next(canRun);
  }

  /** Findings take turns. A first night has no retests, because most hunts are never repeated. */
  public Optional<Retest> nextRetest() {
    if (assessment.earlier.nights().isEmpty()) {
      return Optional.empty();
    }
    return assessment.ledger().entries().stream()
        .flatMap(each -> retestOf(each).stream())
        .min(
            Comparator.comparingInt(
                each -> assessment.observations.retestsOf(each.finding).runs()));
  }

  /**
   * Returns the faults that only older or hidden findings need. Their failures would obscure a
   * retest.
   */
  private Conditions needsOfOthers(Ledger.Entry finding) {
    List<String> own = finding.signature().needs().names();
    return new Conditions(
        assessment.earlier.entries().stream()
            .filter(each ->
                !own.isEmpty()
                    && each.signature().system().equals(finding.signature().system())
                    && (!each.firstBad().started().isAfter(finding.firstBad().started())
                        || assessment.earlier.hiding(each).isPresent()))
            .flatMap(each -> each.signature().needs().independentKinds().stream())
            .filter(kind -> !own.contains(kind))
            .toList());
  }

  private Optional<Retest> retestOf(Ledger.Entry entry) {
    List<Failure> samples =
        entry.samples().stream().filter(each -> canRun.test(each.reproducer())).toList();
    Retests done = assessment.observations.retestsOf(entry.signature());
    FixEvidence fix = entry.fix();
    if (samples.size() < entry.samples().size() || fix.showsFix()) {
      return Optional.empty();
    }
    if (!entry.lastBad().equals(assessment.night) && done.runs() < samples.size()) {
      Failure sample = samples.get(done.runs());
      return Optional.of(
          new Retest(entry.signature(), sample, sample.reproducer().without(needsOfOthers(entry))));
    }
    boolean isUseful =
        fix.badBuilds().contains(assessment.night.build())
            ? fix.needsOldRuns()
            : !done.doubted()
                && done.runs() < MAX_SPOT_CHECKS * (fix.knowsOldRate() ? done.passes() + 1 : 1);
    // Consecutive variations differ in their seeds and shifts, so each sample gets a pair of them.
    Failure sample = samples.get(fix.variations() / 2 % samples.size());
    return isUseful
        ? Optional.of(
            new Retest(
                entry.signature(),
                sample,
                sample.reproducer().without(needsOfOthers(entry)).varied(fix.variations() + 1)))
        : Optional.empty();
  }
}
