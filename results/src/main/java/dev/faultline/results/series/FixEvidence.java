package dev.faultline.results.series;

import java.util.List;
import java.util.stream.Stream;

/**
 * The evidence about the fix of a finding, over all nights. The old build is gone by the time of a
 * fix, so its failure rate is measured while the finding is still there.
 *
 * @param badBuilds the latest builds that had the finding
 * @param onBadBuilds how many variations of its failures failed with those builds
 * @param passes the variations that other builds have passed since then
 * @param variations how many have been made, so that none is repeated
 */
public record FixEvidence(List<String> badBuilds, Rate onBadBuilds, int passes, int variations) {
  public static final int MIN_OLD_RUNS = 20;
  public static final int MIN_OLD_FAILURES = 5;
  private static final int MIN_PASSES = 60;
  public static final int RULE_OF_THREE = 3;
  public static final int IMPROVEMENT_FACTOR = 10;

  /** The limit for measuring the failure rate of a finding that variations rarely show. */
  private static final int MAX_OLD_RUNS = 200;

  static final FixEvidence NONE = new FixEvidence(List.of(), Rate.NONE, 0, 0);

  /** Returns how many passes show a rate below a tenth of {@code old}, with 95 % confidence. */
  public static int requiredPasses(Rate old) {
    return old.failures() < MIN_OLD_FAILURES
        ? MIN_PASSES
        : (int)
            Math.max(
                MIN_PASSES,
                Math.ceilDiv(old.runs() * RULE_OF_THREE * IMPROVEMENT_FACTOR, old.failures()));
  }

  FixEvidence after(String build, boolean wasSeen, Retests retests) {
    int made = variations + retests.runs();
    if (wasSeen || badBuilds.contains(build)) {
      return new FixEvidence(
          Stream.concat(Stream.of(build), badBuilds.stream())
              .distinct()
              .limit(Ledger.MAX_NIGHTS)
              .toList(),
          onBadBuilds.plus(retests.variations()),
          0,
          made);
    }
    return new FixEvidence(
        badBuilds, onBadBuilds, retests.doubted() ? 0 : passes + retests.passes(), made);
  }

  boolean knowsOldRate() {
    return onBadBuilds.runs() >= MIN_OLD_RUNS && onBadBuilds.failures() >= MIN_OLD_FAILURES;
  }

  boolean needsOldRuns() {
    return !knowsOldRate() && onBadBuilds.runs() < MAX_OLD_RUNS;
  }

  /** Returns whether the variations of the present samples fail often enough to keep them. */
  boolean hasUsefulSamples() {
    return knowsOldRate() || (onBadBuilds.failures() > 0 && needsOldRuns());
  }

  /** The old rate applies only to the samples with which it was measured. */
  FixEvidence forOtherSamples() {
    return new FixEvidence(badBuilds, Rate.NONE, 0, variations);
  }

  boolean showsFix() {
    return knowsOldRate() && passes >= requiredPasses(onBadBuilds);
  }

  /** Explains why a finding that {@code build} did not show is, or is not, fixed. */
  String describe(String build) {
    if (badBuilds.contains(build)) {
      return "this build has had it before";
    }
    if (!knowsOldRate()) {
      return "its earlier failure rate is too uncertain to confirm a fix";
    }
    return showsFix()
        ? "%d retests passed; before, %s failed".formatted(passes, onBadBuilds.describe())
        : "%d of %d required retests have passed".formatted(passes, requiredPasses(onBadBuilds));
  }
}
