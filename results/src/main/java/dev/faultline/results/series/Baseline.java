package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How often a finding occurred in its first nights. Later nights are not added, because a slow
 * increase would then never be significant.
 *
 * @param rates by {@linkplain Failure#stratum stratum}
 * @param raises orders the levels of a finding; 0 for the first
 * @param acceptingId the identifier that was printed for this level; null for the first, and for
 *     those of earlier releases
 * @param shares by stratum, the highest {@linkplain Extent#share share} of violations in a run
 * @param otherLevels the states that users accepted before this one, and any reported as worse
 *     since
 */
record Baseline(
    Map<String, Rate> rates,
    int nights,
    int raises,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String acceptingId,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        Map<String, Double> shares,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<Level> otherLevels) {
  /** A baseline without other levels, and the build that the state keeps for it, if any. */
  record Level(@Nullable String build, Baseline baseline) {}

  static final Baseline NONE = new Baseline(Map.of(), 0, 0, null, Map.of(), List.of());
  private static final int MAX_NIGHTS = 7;

  /** Each level keeps a build, so only the first and this many later ones are remembered. */
  private static final int MAX_LEVELS = 7;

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
    return new Baseline(all, nights + 1, raises, acceptingId, highest, otherLevels);
  }

  /** Returns this level without its nights. */
  Baseline emptied() {
    return new Baseline(Map.of(), 0, raises, acceptingId, Map.of(), List.of());
  }

  /** Returns an empty level above all others, which {@code id} accepts. */
  Baseline raised(String id) {
    int highest = otherLevels.stream().mapToInt(it -> it.baseline.raises).reduce(raises, Math::max);
    return new Baseline(Map.of(), 0, highest + 1, id, Map.of(), List.of());
  }

  /** Remembers a night that was reported as worse, since users may accept it later. */
  Baseline withWorse(Level worse) {
    List<Level> levels = new ArrayList<>(otherLevels);
    levels.removeIf(each -> Objects.equals(each.baseline.acceptingId, worse.baseline.acceptingId));
    levels.add(worse);
    levels.sort(Comparator.comparingInt(each -> each.baseline.raises));
    if (levels.size() > MAX_LEVELS) {
      levels.remove(levels.getFirst().baseline.raises == 0 ? 1 : 0);
    }
    return with(levels);
  }

  Baseline with(List<Level> others) {
    return new Baseline(rates, nights, raises, acceptingId, shares, others);
  }

  /** Returns the identifier that accepts this level; empty for the first, which needs none. */
  Optional<String> idOf(Signature finding) {
    return Optional.ofNullable(acceptingId)
        .or(() -> raises == 0 ? Optional.empty() : Optional.of(storedId(finding, raises - 1)));
  }

  /** Returns the identifier that accepts a finding as bad as it is in one build, and no worse. */
  static String worseId(Signature finding, String build) {
    return FindingIds.of(finding.id(), "worse in " + build);
  }

  /** Earlier releases printed one identifier for every state above the level {@code raises}. */
  static String storedId(Signature finding, int raises) {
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
