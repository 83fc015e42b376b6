package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.series.Baseline.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a series remembers of its nights. Immutable, and of bounded size.
 *
 * @param nights the latest ones, oldest first
 * @param configurations those that the last night tested
 */
public record Ledger(List<Night> nights, List<String> configurations, List<Entry> entries) {
  public static final Ledger EMPTY = new Ledger(List.of(), List.of(), List.of());
  public static final int MAX_NIGHTS = 30;
  static final int MAX_ENTRIES = 200;

  /** A bug that was expected this often, but did not occur, is probably gone. */
  private static final int MISSED_FAILURES = 5;

  /**
   * The history of one finding.
   *
   * @param lastGood the night before {@code firstBad}, if it tested the same with another build
   * @param rates for the last of the ledger's nights, since it was first seen
   * @param needsOwnId whether identifiers that match it were accepted for another finding
   * @param isReplayed whether replays have shown that it needs its conditions
   * @param keptBuild the build with which later ones are compared; null if it has no stored run
   * @param samples its latest failures
   */
  @JsonIgnoreProperties({"tried", "extraFaults"})
  public record Entry(
      Signature signature,
      @Nullable Night lastGood,
      Night firstBad,
      Night lastBad,
      List<Rate> rates,
      Baseline baseline,
      FixEvidence fix,
      boolean needsOwnId,
      @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
          boolean isReplayed,
      @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String keptBuild,
      List<Failure> samples) {

    /**
     * Returns by what factor {@code failure} exceeds the violations that this finding has had in
     * similar runs; empty if it has had none in those.
     */
    public Optional<Double> excessOf(Failure failure) {
      return Optional.ofNullable(baseline.shares().get(failure.stratum()))
          .filter(share -> share > 0)
          .map(share -> failure.extent().share() / share);
    }

    /**
     * Returns how many more planned runs must pass before a fix counts, after {@code tonight} have.
     * Retests assume the rate of the kept build, so they cannot exclude a bug that had become rare.
     */
    public long runsToAwait(long tonight) {
      List<Rate> sinceLastBad =
          rates.reversed().stream().takeWhile(it -> it.failures() == 0).toList();
      List<Rate> before = rates.subList(0, rates.size() - sinceLastBad.size());
      if (before.stream().noneMatch(it -> it.fraction() > 2 * before.getLast().fraction())) {
        return 0;
      }
      long passed = tonight + sinceLastBad.stream().mapToLong(Rate::runs).sum();
      return Math.max(0, Math.round(MISSED_FAILURES / before.getLast().fraction()) - passed);
    }

    /** Returns what it is at each level that users may accept, beginning with itself. */
    public Stream<Entry> levels() {
      return Stream.concat(Stream.of(this), baseline.otherLevels().stream().map(this::at));
    }

    private Entry at(Level level) {
      List<Level> others = new ArrayList<>(baseline.otherLevels());
      others.set(others.indexOf(level), new Level(keptBuild, baseline.with(List.of())));
      // Retests are measured against the kept build.
      FixEvidence evidence =
          fix.retests().showFix()
              ? fix
              : new FixEvidence(fix.badBuilds(), FixEvidence.Retests.NONE);
      return new Entry(
          signature,
          lastGood,
          firstBad,
          lastBad,
          rates,
          level.baseline().with(others),
          evidence,
          needsOwnId,
          isReplayed,
          level.build(),
          samples);
    }

    private Entry atAcceptedLevel(Set<String> acceptedIds) {
      List<Entry> all =
          levels().sorted(Comparator.comparingInt(each -> each.baseline.raises())).toList();
      return all.reversed().stream()
          .filter(each -> each.baseline.idOf(signature).stream().allMatch(acceptedIds::contains))
          .findFirst()
          .orElse(all.getFirst());
    }

    /** Returns the name of the run that the state keeps with it, if it has one. */
    public Optional<String> keptRun() {
      return Optional.ofNullable(keptBuild)
          .map(build -> signature.id() + "-" + build.replaceAll("\\W", ""));
    }
  }

  /** Moves each finding to the latest state that was reported, and that users now accept. */
  public Ledger withAccepted(Set<String> acceptedIds) {
    return new Ledger(
        nights,
        configurations,
        entries.stream().map(each -> each.atAcceptedLevel(acceptedIds)).toList());
  }

  public Stream<Entry> unfixed() {
    return entries.stream().filter(each -> !each.fix.retests().showFix());
  }

  public Optional<Entry> entry(Signature signature) {
    return entries.stream().filter(each -> each.signature.equals(signature)).findFirst();
  }

  static <T> List<T> appendNight(List<T> earlier, T tonight) {
    return Stream.concat(
            earlier.stream().skip(Math.max(0, earlier.size() + 1 - MAX_NIGHTS)), Stream.of(tonight))
        .toList();
  }
}
