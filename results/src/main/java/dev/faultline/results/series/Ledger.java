package dev.faultline.results.series;

import java.util.List;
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
   * @param needsOwnId whether the identifiers of its symptoms were accepted for other conditions
   * @param tried the kinds of fault that replays left out in its first night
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
      List<Failure> samples) {}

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
