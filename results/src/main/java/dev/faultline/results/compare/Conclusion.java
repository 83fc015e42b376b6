package dev.faultline.results.compare;

import static dev.faultline.results.compare.SystemStatistics.MAIN_PHASE;
import static dev.faultline.results.compare.SystemStatistics.NOT_STARTED;
import static java.util.stream.Collectors.joining;

import dev.faultline.results.ExitCode;
import dev.faultline.results.compare.SlowdownLimits.LimitOutcome;
import dev.faultline.results.compare.SystemComparison.Setting;
import dev.faultline.results.compare.SystemStatistics.RecoveryRow;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Summarizes a comparison in sentences: which systems passed, how fast each was relative to the
 * first, and whether the slowdown limits were met. The first sentence explains the verdict.
 */
record Conclusion(
    List<SystemStatistics> systems,
    List<Slowdown> slowdowns,
    List<Slowdown> metricRatios,
    OverloadedRoundFilter roundFilter) {

  private static final Comparator<Slowdown> GREATEST_FIRST =
      Comparator.comparingDouble(Conclusion::magnitude).reversed();

  /**
   * If a slowdown greater than this factor could go undetected, the systems are not called equally
   * fast.
   */
  private static final double MAX_UNDETECTED_FACTOR = 2;

  /** The largest number of rounds worth recommending. */
  private static final int MAX_ROUNDS = 50;

  List<String> sentences(
      ExitCode verdict, List<SlowdownLimits.Row> limits, List<Setting> settings) {
    List<String> sentences = new ArrayList<>();
    for (SystemStatistics system : systems.subList(1, systems.size())) {
      List<Slowdown> systemSlowdowns =
          slowdowns.stream().filter(slowdown -> slowdown.system().equals(system.system())).toList();
      String recovery = describeRecovery(system);
      if (systemSlowdowns.stream().anyMatch(slowdown -> slowdown.rounds() > 0)) {
        String sentence = describeSpeed(system.system(), systemSlowdowns) + recovery + ".";
        sentences.remove(sentence); // Avoid duplicates of a sentence that names no system.
        sentences.add(sentence);
      } else if (recovery.contains(" recovers ")) {
        sentences.add(recovery.substring(2) + ".");
      }
    }
    metricRatios.stream()
        .filter(Slowdown::wasSlower)
        .map(Conclusion::describeIncrease)
        .forEach(sentences::add);
    sentences.addFirst(
        systems.stream()
            .map(system -> system.system() + " " + describeVerdicts(system))
            .collect(joining("; ", "", ".")));
    boolean limitsDecide =
        verdict == ExitCode.LIMIT_MISSED
            || (verdict == ExitCode.UNKNOWN
                && systems.stream().allMatch(system -> system.runsWith("UNKNOWN") == 0));
    sentences.addAll(limitsDecide ? 0 : sentences.size(), limitSentences(limits));
    unconfirmedLimitsWarning(limits)
        .ifPresent(sentence ->
            sentences.add(
                verdict == ExitCode.UNKNOWN && limitsDecide ? 0 : sentences.size(), sentence));
    roundFilter.overloadWarning().ifPresent(sentences::add);
    sentences.addAll(describeDetectionLimits());
    String different =
        settings.stream().filter(Setting::differs).map(Setting::name).collect(joining(", "));
    if (systems.size() > 1 && !different.isEmpty()) {
      sentences.add("These settings differ between the systems: " + different + ".");
    }
    return sentences;
  }

  /**
   * Describes an increase in a simulated figure: {@code In new, an acknowledged write took 1.5
   * times as many syncs as in old.}
   */
  private static String describeIncrease(Slowdown slowdown) {
    RunMetric figure = RunMetric.of(slowdown.metric());
    return "In %s, %s took %s times %s as in %s."
        .formatted(
            slowdown.system(),
            figure.subject(),
            NumberText.rounded(Objects.requireNonNull(slowdown.factor())),
            figure.comparativePhrase(),
            slowdown.baseline());
  }

  private static String describeVerdicts(SystemStatistics system) {
    return ScreenText.joinWithAnd(
        Stream.of(
                verdictClause(system, "INVALID", "had violations in"),
                verdictClause(system, "UNKNOWN", "was inconclusive in"),
                verdictClause(system, NOT_STARTED, "failed to start in"),
                verdictClause(system, "VALID", "passed"))
            .filter(clause -> !clause.isEmpty())
            .toList());
  }

  /**
   * Returns a clause such as {@code passed 2 of 3 rounds}, or an empty string if no run has {@code
   * verdict}.
   */
  private static String verdictClause(SystemStatistics system, String verdict, String verb) {
    int runs = system.runsWith(verdict);
    int all = system.runs().size();
    if (runs == 0) {
      return "";
    }
    return runs < all
        ? verb + " " + runs + " of " + all + " rounds"
        : verb
            + switch (all) {
              case 1 -> " its only round";
              case 2 -> " both rounds";
              default -> " all " + all + " rounds";
            };
  }

  /**
   * Returns {@code name}, with a caveat if the system had violations, for sentences that might
   * otherwise seem to praise it.
   */
  private String nameWithCaveat(String name) {
    return systems.stream()
            .anyMatch(system -> system.system().equals(name) && system.runsWith("INVALID") > 0)
        ? name + ", which had violations,"
        : name;
  }

  /** Describes the speed of {@code system} relative to the baseline, which is the first system. */
  private String describeSpeed(String system, List<Slowdown> systemSlowdowns) {
    String baseline = systemSlowdowns.getFirst().baseline();
    int rounds = systemSlowdowns.stream().mapToInt(Slowdown::rounds).max().orElse(0);
    if (rounds == 1) {
      return "One round is too few to compare speed";
    }
    String slower =
        formatFactors(systemSlowdowns.stream().filter(Slowdown::wasSlower).toList(), "slower");
    String faster =
        formatFactors(systemSlowdowns.stream().filter(Slowdown::wasFaster).toList(), "faster");
    if (slower.isEmpty() && faster.isEmpty()) {
      return systemSlowdowns.stream()
              .anyMatch(slowdown -> slowdown.resolution() > MAX_UNDETECTED_FACTOR)
          ? "The %s rounds vary too much to tell whether %s or %s is faster"
              .formatted(rounds, system, baseline)
          : "No significant difference in speed between " + baseline + " and " + system;
    }
    String baselineSuffix = " than " + nameWithCaveat(baseline);
    return nameWithCaveat(system)
        + " is "
        + (slower.isEmpty()
            ? faster.formatted(baselineSuffix)
            : slower.formatted(baselineSuffix)
                + (faster.isEmpty() ? "" : ", and " + faster.formatted("")));
  }

  /**
   * Returns a format string such as {@code 4.0 times slower%s at writes and 1.6 times in
   * throughput}. The placeholder is for the baseline.
   */
  private static String formatFactors(List<Slowdown> significantSlowdowns, String slowerOrFaster) {
    List<String> parts = new ArrayList<>();
    for (Slowdown slowdown : significantSlowdowns.stream().sorted(GREATEST_FIRST).toList()) {
      String directionPhrase = parts.isEmpty() ? slowerOrFaster + "%s " : "";
      parts.add(
          NumberText.rounded(magnitude(slowdown))
              + " times "
              + directionPhrase
              + metricPhrase(slowdown.metric()));
    }
    return ScreenText.joinWithAnd(parts);
  }

  /** Returns the slowdown factor or its reciprocal, whichever is at least 1. */
  private static double magnitude(Slowdown slowdown) {
    double factor = Objects.requireNonNull(slowdown.factor());
    return Math.max(factor, 1 / factor);
  }

  /** Names what a factor measures: {@code at writes}, {@code in throughput}. */
  private static String metricPhrase(String metric) {
    return switch (metric) {
      case Slowdown.THROUGHPUT -> "in throughput";
      case "read", "write" -> "at " + metric + "s";
      case "cas" -> "at compare-and-sets";
      case "txn" -> "at transactions";
      default -> "at " + metric;
    };
  }

  /**
   * Returns a clause that compares the recovery of {@code system} with the baseline's, or an empty
   * string if no kind of fault affected both.
   */
  private String describeRecovery(SystemStatistics system) {
    SystemStatistics first = systems.getFirst();
    List<RecoveryRow> rows =
        system.recovery().stream()
            .filter(row -> first.recoveryFrom(row.fault()).isPresent())
            .toList();
    if (rows.isEmpty()) {
      return "";
    }
    List<Function<RecoveryRow, TimeSpread>> measures =
        List.of(RecoveryRow::afterEnd, RecoveryRow::outage);
    RecoveryTimeSignificance test =
        new RecoveryTimeSignificance(rows.size() * measures.size(), invocationIntervalNanos());
    Set<String> slower = new LinkedHashSet<>();
    Set<String> faster = new LinkedHashSet<>();
    boolean hasEnoughSamples = false;
    for (RecoveryRow row : rows) {
      for (Function<RecoveryRow, TimeSpread> measure : measures) {
        TimeSpread systemTimes = measure.apply(row);
        TimeSpread baselineTimes = measure.apply(first.recoveryFrom(row.fault()).orElseThrow());
        hasEnoughSamples |= test.canDistinguish(systemTimes, baselineTimes);
        if (test.isShorter(systemTimes, baselineTimes)) {
          faster.add(row.fault());
        } else if (test.isShorter(baselineTimes, systemTimes)) {
          slower.add(row.fault());
        }
      }
    }
    if (slower.isEmpty() && faster.isEmpty()) {
      return hasEnoughSamples
          ? "; no significant difference in recovery"
          : "; too few faults to compare recovery";
    }
    return "; "
        + (faster.isEmpty() ? system.system() : nameWithCaveat(system.system()))
        + " recovers "
        + (slower.isEmpty()
            ? ""
            : "more slowly from " + ScreenText.joinWithAnd(List.copyOf(slower)))
        + (slower.isEmpty() || faster.isEmpty() ? "" : " and ")
        + (faster.isEmpty() ? "" : "faster from " + ScreenText.joinWithAnd(List.copyOf(faster)));
  }

  /**
   * Returns the mean time between invocations. Smaller differences in recovery time cannot be
   * measured.
   */
  private long invocationIntervalNanos() {
    return systems.stream()
        .flatMap(system -> system.condition(MAIN_PHASE).stream())
        .filter(row -> row.total() > 0)
        .mapToLong(row -> row.nanos() / row.total())
        .max()
        .orElse(0);
  }

  /**
   * Returns a sentence about the differences that these rounds were too noisy to detect, if any are
   * large enough to matter.
   */
  private List<String> describeDetectionLimits() {
    boolean several = systems.size() > 2;
    List<Slowdown> indistinguishable =
        slowdowns.stream()
            .filter(
                slowdown -> slowdown.rounds() > 1 && !slowdown.wasSlower() && !slowdown.wasFaster())
            .filter(slowdown -> slowdown.resolution() > Slowdown.MIN_REPORTED_FACTOR)
            .toList();
    if (indistinguishable.isEmpty()) {
      return List.of();
    }
    List<String> sizes = new ArrayList<>();
    for (Slowdown slowdown : indistinguishable) {
      String size =
          slowdown.uninformative()
              ? "any size "
              : NumberText.rounded(slowdown.resolution()) + " times ";
      sizes.add(
          size + metricPhrase(slowdown.metric()) + (several ? " of " + slowdown.system() : ""));
    }
    return List.of(
        "With this much variation, %s rounds cannot detect a difference of up to %s. Use more --runs for a narrower confidence interval."
            .formatted(
                indistinguishable.stream().mapToInt(Slowdown::rounds).max().orElse(0),
                ScreenText.joinWithAnd(sizes)));
  }

  private List<String> limitSentences(List<SlowdownLimits.Row> limits) {
    List<String> sentences = new ArrayList<>();
    List<SlowdownLimits.Row> missed = withOutcome(LimitOutcome.MISSED, limits);
    if (!missed.isEmpty()) {
      sentences.add("Slower than the limit allows: " + describeLimits(missed) + ".");
    }
    List<SlowdownLimits.Row> undecided =
        withOutcome(LimitOutcome.UNDECIDED, limits).stream()
            .filter(row -> !row.notEstablished())
            .toList();
    if (!undecided.isEmpty()) {
      sentences.add(
          "Cannot tell whether the limit was met: "
              + describeLimits(undecided)
              + ". "
              + remedy(undecided));
    }
    if (sentences.isEmpty() && !limits.isEmpty() && unconfirmedLimitsWarning(limits).isEmpty()) {
      sentences.add("The average slowdown is within every limit.");
    }
    return sentences;
  }

  /** Returns a warning about the limits that the rounds are too noisy to confirm, if any. */
  private Optional<String> unconfirmedLimitsWarning(List<SlowdownLimits.Row> limits) {
    List<SlowdownLimits.Row> unconfirmed =
        limits.stream().filter(SlowdownLimits.Row::notEstablished).toList();
    if (unconfirmed.isEmpty()) {
      return Optional.empty();
    }
    List<String> bounds = new ArrayList<>();
    for (SlowdownLimits.Row limit : unconfirmed) {
      Slowdown slowdown = slowdowns.stream().filter(limit::appliesTo).findFirst().orElseThrow();
      String size =
          slowdown.uninformative()
              ? "by any factor"
              : "up to "
                  + NumberText.rounded(Objects.requireNonNull(slowdown.upperBound()))
                  + " times";
      bounds.add(
          "%s %s, %s (limit: %s)"
              .formatted(
                  limit.system(),
                  metricPhrase(limit.metric()),
                  size,
                  NumberText.rounded(limit.maxFactor())));
    }
    return Optional.of(
        "Limit not established: the average is within it, but these rounds could hide a larger slowdown: %s. %s"
            .formatted(String.join("; ", bounds), remedy(unconfirmed)));
  }

  /**
   * Advises how to decide the undecided limits, with the number of rounds needed if it can be
   * estimated.
   */
  private String remedy(List<SlowdownLimits.Row> undecided) {
    int rounds = SlowdownLimits.roundsToDecide(undecided, slowdowns).orElse(0);
    return rounds == 0
        ? "Use more --runs or an idle machine."
        : rounds > MAX_ROUNDS
            ? "The rounds vary too much; use an idle machine."
            : "About " + rounds + " rounds are needed (--runs " + rounds + ").";
  }

  private static List<SlowdownLimits.Row> withOutcome(
      LimitOutcome outcome, List<SlowdownLimits.Row> limits) {
    return limits.stream().filter(limit -> limit.outcome() == outcome).toList();
  }

  private static String describeLimits(List<SlowdownLimits.Row> limits) {
    return limits.stream()
        .map(limit -> {
          Double factor = limit.factor();
          String subject = limit.system() + " " + metricPhrase(limit.metric());
          return factor == null
              ? subject + ", not measured"
              : "%s, %s times slower (limit: %s)"
                  .formatted(
                      subject, NumberText.rounded(factor), NumberText.rounded(limit.maxFactor()));
        })
        .collect(joining("; "));
  }

  /**
   * A significance test for whether one system recovered faster than another.
   *
   * <p>A system's times count as shorter if three conditions hold. Its slowest sample is shorter
   * than the other's fastest. There are enough samples for such a complete separation to be
   * unlikely by chance. And the medians differ by more than the measurement resolution.
   *
   * <p>For <i>n</i> and <i>m</i> samples from the same distribution, a complete separation in
   * either direction has probability 2 / C(n+m, n), the smallest p-value of the exact two-sided
   * permutation test. This must be below 5% divided by the number of comparisons (Bonferroni
   * correction), so that testing many kinds of fault does not produce a winner by luck. The test
   * assumes independent samples, and those of one run are only roughly independent. That is why it
   * requires complete separation.
   *
   * @param resolutionNanos the measurement resolution; differences up to this are ignored
   */
  record RecoveryTimeSignificance(int comparisons, long resolutionNanos) {

    private static final double SIGNIFICANCE = 0.05;

    /** Reports whether there are enough samples for any difference to be significant. */
    boolean canDistinguish(TimeSpread a, TimeSpread b) {
      double arrangements = 1;
      for (int i = 1; i <= a.sampleCount(); i++) {
        arrangements *= (double) (b.sampleCount() + i) / i;
      }
      return 2 / arrangements <= SIGNIFICANCE / comparisons;
    }

    /** Reports whether the times of {@code a} are significantly shorter than those of {@code b}. */
    boolean isShorter(TimeSpread a, TimeSpread b) {
      Long slowest = a.maxNanos();
      Long median = a.medianNanos();
      if (slowest == null || median == null || a.unfinished() > 0 || !canDistinguish(a, b)) {
        return false;
      }
      Long fastest = b.minNanos();
      Long other = b.medianNanos();
      return fastest == null
          || other == null
          || (slowest < fastest && other - median > resolutionNanos);
    }
  }
}
