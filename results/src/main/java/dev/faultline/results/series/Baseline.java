package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How often a finding occurred in its first nights. Later nights are not added, because a slow
 * increase would then never be significant.
 *
 * @param rates by {@linkplain Failure#stratum stratum}
 * @param raises how often users have accepted a higher rate
 * @param shares by stratum, the highest {@linkplain Extent#share share} of violations in a run
 * @param otherLevels the states that users accepted before this one, and any reported as worse
 *     since
 */
record Baseline(
    Map<String, Rate> rates,
    int nights,
    int raises,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        Map<String, Double> shares,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<Level> otherLevels) {
  /** A baseline without other levels, and the build that the state keeps for it, if any. */
  record Level(@Nullable String build, Baseline baseline) {}

  static final Baseline NONE = raised(0);
  private static final int MAX_NIGHTS = 7;

  /** One night in a thousand exceeds this many standard deviations by chance. */
  private static final double MIN_DEVIATIONS = 3.1;

  /** Higher, because each stratum is tested. */
  private static final double MIN_DEVIATIONS_IN_STRATUM = 3.8;

  /** In a long hunt, even a change that does not matter is significant. */
  private static final double MIN_FACTOR = 1.5;

  /** Adds a night. After the first ones, only new strata are added, and unused ones dropped. */
  Baseline plus(Map<String, Rate> tonight, List<Failure> failures) {
    Map<String, Rate> all = new TreeMap<>(rates);
    tonight.forEach((stratum, rate) ->
        all.merge(stratum, rate, (old, added) -> nights < MAX_NIGHTS ? old.plus(added) : old));
    if (all.size() > MAX_NIGHTS * tonight.size() + Ledger.MAX_NIGHTS) {
      all.keySet().retainAll(tonight.keySet());
    }
    Map<String, Double> highest = new TreeMap<>(shares);
    failures.stream()
        .filter(each -> nights < MAX_NIGHTS || !shares.containsKey(each.stratum()))
        .forEach(each -> highest.merge(each.stratum(), each.extent().share(), Math::max));
    highest.keySet().retainAll(all.keySet());
    return new Baseline(all, nights + 1, raises, highest, otherLevels);
  }

  /** Returns an empty baseline, after users have accepted a worse state this many {@code times}. */
  static Baseline raised(int times) {
    return new Baseline(Map.of(), 0, times, Map.of(), List.of());
  }

  /** Remembers the night that {@link #raiseId} is to accept. */
  Baseline withWorse(@Nullable String build, Map<String, Rate> tonight, List<Failure> failures) {
    return with(
        Stream.concat(
                otherLevels.stream().filter(each -> each.baseline.raises < raises),
                Stream.of(new Level(build, raised(raises + 1).plus(tonight, failures))))
            .toList());
  }

  Baseline with(List<Level> others) {
    return new Baseline(rates, nights, raises, shares, others);
  }

  /** Returns whether users accept this level. The lowest needs only the finding's identifier. */
  boolean isAccepted(Signature finding, Set<String> acceptedIds) {
    return raises == 0 || acceptedIds.contains(raised(raises - 1).raiseId(finding));
  }

  /** Returns the identifier that accepts the next higher rate of a finding. */
  String raiseId(Signature finding) {
    return FindingIds.of(finding.id(), "more often " + raises);
  }

  /** Describes a significant increase; empty if there is none. */
  Optional<String> increase(Map<String, Rate> tonight) {
    List<String> strata = tonight.keySet().stream().filter(rates::containsKey).toList();
    return increase(tonight, strata, MIN_DEVIATIONS)
        .or(() ->
            strata.stream()
                .flatMap(
                    each -> increase(tonight, List.of(each), MIN_DEVIATIONS_IN_STRATUM).stream())
                .findFirst()
                .map(text -> text + ", in one configuration"));
  }

  /** The Cochran-Mantel-Haenszel test, which a changed mixture of the strata does not mislead. */
  private Optional<String> increase(
      Map<String, Rate> tonight, List<String> strata, double minDeviations) {
    double excess = -0.5; // The continuity correction.
    double variance = 0;
    double expected = 0;
    Rate allNow = Rate.NONE;
    Rate allBefore = Rate.NONE;
    for (String stratum : strata) {
      Rate now = tonight.getOrDefault(stratum, Rate.NONE);
      Rate before = rates.getOrDefault(stratum, Rate.NONE);
      Rate both = now.plus(before);
      excess += now.failures() - now.runs() * both.fraction();
      variance +=
          both.fraction()
              * (1 - both.fraction())
              * now.runs()
              * before.runs()
              / Math.max(1, both.runs() - 1);
      expected += now.runs() * before.fraction();
      allNow = allNow.plus(now);
      allBefore = allBefore.plus(before);
    }
    return excess > minDeviations * Math.sqrt(variance)
            && allNow.failures() >= MIN_FACTOR * expected
        ? Optional.of("rose from " + allBefore.describe() + " to " + allNow.describe())
        : Optional.empty();
  }
}
