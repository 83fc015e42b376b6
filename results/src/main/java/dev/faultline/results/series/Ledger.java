package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /**
   * The history of one finding.
   *
   * @param lastGood the night before {@code firstBad}, if it tested the same with another build
   * @param rates for the last of the ledger's nights, since it was first seen
   * @param needsOwnId whether identifiers that match it were accepted for another finding
   * @param tried the kinds of fault that replays left out in its first night
   * @param extraFaults for kinds of fault that it does not need, the lowest share of a night's runs
   *     whose failure may have needed one; see {@link HiddenFindings}
   * @param samples the failures that are retested
   */
  record Entry(
      Signature signature,
      @Nullable Night lastGood,
      Night firstBad,
      Night lastBad,
      List<Rate> rates,
      Baseline baseline,
      FixEvidence fix,
      boolean needsOwnId,
      Conditions tried,
      @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
          Map<String, Double> extraFaults,
      List<Failure> samples) {}

  Stream<Entry> unfixed() {
    return entries.stream().filter(each -> !each.fix.showsFix());
  }

  /** Returns the older finding that can have caused every failure of {@code entry}. */
  Optional<Signature> hiding(Entry entry) {
    return unfixed()
        .filter(each ->
            entry.needsOwnId
                && each.firstBad.started().isBefore(entry.firstBad.started())
                && each.signature.explains(entry.signature))
        .map(Entry::signature)
        .findFirst();
  }

  Optional<Entry> entry(Signature signature) {
    return entries.stream().filter(each -> each.signature.equals(signature)).findFirst();
  }

  /**
   * Returns whether the harm of {@code other} was known while {@code finding} was still present.
   */
  public boolean knewTogether(Signature finding, Signature other) {
    return entry(finding).stream()
        .anyMatch(known ->
            entries.stream()
                .anyMatch(each ->
                    each.signature.with(Conditions.NONE).explains(other)
                        && !each.firstBad.started().isAfter(known.lastBad.started())));
  }

  static <T> List<T> appendNight(List<T> earlier, T tonight) {
    return Stream.concat(
            earlier.stream().skip(Math.max(0, earlier.size() + 1 - MAX_NIGHTS)), Stream.of(tonight))
        .toList();
  }
}
