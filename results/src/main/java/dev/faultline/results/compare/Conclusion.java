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
    List<Slowdown> figures,
    PunctualRounds punctual) {

  private static final Comparator<Slowdown> GREATEST_FIRST =
      Comparator.comparingDouble(Conclusion::either).reversed();

  /**
   * If a slowdown greater than this factor could go undetected, the systems are not called equally
   * fast.
   */
  private static final double HIDDEN = 2;

  /** The largest number of rounds worth recommending. */
  private static final int MAX_ROUNDS = 50;

  List<String> sentences(
      ExitCode verdict, List<SlowdownLimits.Row> limits, List<Setting> settings) {
    List<String> sentences = new ArrayList<>();
    for (SystemStatistics system : systems.subList(1, systems.size())) {
      List<Slowdown> own =
          slowdowns.stream().filter(one -> one.system().equals(system.system())).toList();
      String recovery = recovery(system);
      if (own.stream().anyMatch(one -> one.rounds() > 0)) {
        String sentence = speed(system.system(), own) + recovery + ".";
        sentences.remove(sentence); // Avoid duplicates of a sentence that names no system.
        sentences.add(sentence);
      } else if (recovery.contains(" recovers ")) {
        sentences.add(recovery.substring(2) + ".");
      }
    }
    figures.stream().filter(Slowdown::wasSlower).map(Conclusion::more).forEach(sentences::add);
    sentences.addFirst(
        systems.stream()
            .map(system -> system.system() + " " + outcomes(system))
            .collect(joining("; ", "", ".")));
    boolean limitsDecide =
        verdict == ExitCode.LIMIT_MISSED
            || (verdict == ExitCode.UNKNOWN
                && systems.stream().allMatch(system -> system.runsWith("UNKNOWN") == 0));
    sentences.addAll(limitsDecide ? 0 : sentences.size(), limits(limits));
    notEstablished(limits)
        .ifPresent(sentence ->
            sentences.add(
                verdict == ExitCode.VALID || (verdict == ExitCode.UNKNOWN && limitsDecide)
                    ? 0
                    : sentences.size(),
                sentence));
    punctual.sentence().ifPresent(sentences::add);
    sentences.addAll(hidden());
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
  private static String more(Slowdown one) {
    RunFigure figure = RunFigure.of(one.of());
    return "In %s, %s took %s times %s as in %s."
        .formatted(
            one.system(),
            figure.subject(),
            NumberText.rounded(Objects.requireNonNull(one.factor())),
            figure.asMuch(),
            one.baseline());
  }

  private static String outcomes(SystemStatistics system) {
    return ScreenText.listed(
        Stream.of(
                clause(system, "INVALID", "had violations in"),
                clause(system, "UNKNOWN", "was inconclusive in"),
                clause(system, NOT_STARTED, "failed to start in"),
                clause(system, "VALID", "passed"))
            .filter(clause -> !clause.isEmpty())
            .toList());
  }

  private static String clause(SystemStatistics system, String verdict, String did) {
    int runs = system.runsWith(verdict);
    int all = system.runs().size();
    if (runs == 0) {
      return "";
    }
    return runs < all
        ? did + " " + runs + " of " + all + " rounds"
        : did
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
  private String named(String name) {
    return systems.stream()
            .anyMatch(system -> system.system().equals(name) && system.runsWith("INVALID") > 0)
        ? name + ", which had violations,"
        : name;
  }

  /** Describes the speed of {@code system} relative to the baseline, which is the first system. */
  private String speed(String system, List<Slowdown> own) {
    String baseline = own.getFirst().baseline();
    int rounds = own.stream().mapToInt(Slowdown::rounds).max().orElse(0);
    if (rounds == 1) {
      return "One round is too few to compare speed";
    }
    String slower = times(own.stream().filter(Slowdown::wasSlower).toList(), "slower");
    String faster = times(own.stream().filter(Slowdown::wasFaster).toList(), "faster");
    if (slower.isEmpty() && faster.isEmpty()) {
      return own.stream().anyMatch(one -> one.resolution() > HIDDEN)
          ? "The %s rounds vary too much to tell whether %s or %s is faster"
              .formatted(rounds, system, baseline)
          : "No significant difference in speed between " + baseline + " and " + system;
    }
    String than = " than " + named(baseline);
    return named(system)
        + " is "
        + (slower.isEmpty()
            ? faster.formatted(than)
            : slower.formatted(than) + (faster.isEmpty() ? "" : ", and " + faster.formatted("")));
  }

  /**
   * Returns a format string such as {@code 4.0 times slower%s at writes and 1.6 times in
   * throughput}. The placeholder is for the baseline.
   */
  private static String times(List<Slowdown> all, String word) {
    List<String> parts = new ArrayList<>();
    for (Slowdown one : all.stream().sorted(GREATEST_FIRST).toList()) {
      String which = parts.isEmpty() ? word + "%s " : "";
      parts.add(NumberText.rounded(either(one)) + " times " + which + at(one.of()));
    }
    return ScreenText.listed(parts);
  }

  /** Returns the slowdown factor or its reciprocal, whichever is at least 1. */
  private static double either(Slowdown one) {
    double factor = Objects.requireNonNull(one.factor());
    return Math.max(factor, 1 / factor);
  }

  /** Names what a factor measures: {@code at writes}, {@code in throughput}. */
  private static String at(String of) {
    return switch (of) {
      case Slowdown.THROUGHPUT -> "in throughput";
      case "read", "write" -> "at " + of + "s";
      case "cas" -> "at compare-and-sets";
      case "txn" -> "at transactions";
      default -> "at " + of;
    };
  }

  /**
   * Returns a clause that compares the recovery of {@code system} with the baseline's, or an empty
   * string if no kind of fault affected both.
   */
  private String recovery(SystemStatistics system) {
    SystemStatistics first = systems.getFirst();
    List<RecoveryRow> rows =
        system.recovery().stream()
            .filter(row -> first.recoveryFrom(row.fault()).isPresent())
            .toList();
    if (rows.isEmpty()) {
      return "";
    }
    List<Function<RecoveryRow, TimeSpread>> questions =
        List.of(RecoveryRow::afterEnd, RecoveryRow::outage);
    ShorterTimes test = new ShorterTimes(rows.size() * questions.size(), betweenInvocationsNanos());
    Set<String> slower = new LinkedHashSet<>();
    Set<String> faster = new LinkedHashSet<>();
    boolean hasEnoughSamples = false;
    for (RecoveryRow row : rows) {
      for (Function<RecoveryRow, TimeSpread> question : questions) {
        TimeSpread own = question.apply(row);
        TimeSpread other = question.apply(first.recoveryFrom(row.fault()).orElseThrow());
        hasEnoughSamples |= test.canDistinguish(own, other);
        if (test.isShorter(own, other)) {
          faster.add(row.fault());
        } else if (test.isShorter(other, own)) {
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
        + (faster.isEmpty() ? system.system() : named(system.system()))
        + " recovers "
        + (slower.isEmpty() ? "" : "more slowly from " + ScreenText.listed(List.copyOf(slower)))
        + (slower.isEmpty() || faster.isEmpty() ? "" : " and ")
        + (faster.isEmpty() ? "" : "faster from " + ScreenText.listed(List.copyOf(faster)));
  }

  /**
   * Returns the mean time between invocations. Smaller differences in recovery time cannot be
   * measured.
   */
  private long betweenInvocationsNanos() {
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
  private List<String> hidden() {
    boolean several = systems.size() > 2;
    List<Slowdown> alike =
        slowdowns.stream()
            .filter(one -> one.rounds() > 1 && !one.wasSlower() && !one.wasFaster())
            .filter(one -> one.resolution() > Slowdown.WORTH_TELLING)
            .toList();
    if (alike.isEmpty()) {
      return List.of();
    }
    List<String> sizes = new ArrayList<>();
    for (Slowdown one : alike) {
      String size =
          one.showsNothing() ? "any size " : NumberText.rounded(one.resolution()) + " times ";
      sizes.add(size + at(one.of()) + (several ? " of " + one.system() : ""));
    }
    return List.of(
        "With this much variation, %s rounds cannot detect a difference of up to %s. Use more --runs for a narrower confidence interval."
            .formatted(
                alike.stream().mapToInt(Slowdown::rounds).max().orElse(0),
                ScreenText.listed(sizes)));
  }

  private List<String> limits(List<SlowdownLimits.Row> limits) {
    List<String> sentences = new ArrayList<>();
    List<SlowdownLimits.Row> missed = with(LimitOutcome.MISSED, limits);
    if (!missed.isEmpty()) {
      sentences.add("Slower than the limit allows: " + describeLimits(missed) + ".");
    }
    List<SlowdownLimits.Row> undecided =
        with(LimitOutcome.UNDECIDED, limits).stream().filter(row -> !row.notEstablished()).toList();
    if (!undecided.isEmpty()) {
      sentences.add(
          "Cannot tell whether the limit was met: "
              + describeLimits(undecided)
              + ". "
              + remedy(undecided));
    }
    if (sentences.isEmpty() && !limits.isEmpty() && notEstablished(limits).isEmpty()) {
      sentences.add("The average slowdown is within every limit.");
    }
    return sentences;
  }

  /** Returns a warning about the limits that the rounds are too noisy to confirm, if any. */
  private Optional<String> notEstablished(List<SlowdownLimits.Row> limits) {
    List<SlowdownLimits.Row> open =
        limits.stream().filter(SlowdownLimits.Row::notEstablished).toList();
    if (open.isEmpty()) {
      return Optional.empty();
    }
    List<String> bounds = new ArrayList<>();
    for (SlowdownLimits.Row limit : open) {
      Slowdown one = slowdowns.stream().filter(limit::limits).findFirst().orElseThrow();
      String size =
          one.showsNothing()
              ? "by any factor"
              : "up to " + NumberText.rounded(Objects.requireNonNull(one.most())) + " times";
      bounds.add(
          "%s %s, %s (limit: %s)"
              .formatted(limit.system(), at(limit.of()), size, NumberText.rounded(limit.most())));
    }
    return Optional.of(
        "Limit not established: the average is within it, but these rounds could hide a larger slowdown: %s. %s%s"
            .formatted(
                String.join("; ", bounds),
                remedy(open),
                open.getFirst().outcome() == LimitOutcome.KEPT
                    ? " Use --strict to treat this as UNKNOWN."
                    : ""));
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

  private static List<SlowdownLimits.Row> with(
      LimitOutcome outcome, List<SlowdownLimits.Row> limits) {
    return limits.stream().filter(limit -> limit.outcome() == outcome).toList();
  }

  private static String describeLimits(List<SlowdownLimits.Row> limits) {
    return limits.stream()
        .map(limit -> {
          Double factor = limit.factor();
          String what = limit.system() + " " + at(limit.of());
          return factor == null
              ? what + ", not measured"
              : "%s, %s times slower (limit: %s)"
                  .formatted(what, NumberText.rounded(factor), NumberText.rounded(limit.most()));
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
  record ShorterTimes(int questions, long resolutionNanos) {

    private static final double SIGNIFICANCE = 0.05;

    /** Reports whether there are enough samples for any difference to be significant. */
    boolean canDistinguish(TimeSpread a, TimeSpread b) {
      double arrangements = 1;
      for (int i = 1; i <= a.occasions(); i++) {
        arrangements *= (double) (b.occasions() + i) / i;
      }
      return 2 / arrangements <= SIGNIFICANCE / questions;
    }

    /** Reports whether the times of {@code a} are significantly shorter than those of {@code b}. */
    boolean isShorter(TimeSpread a, TimeSpread b) {
      Long slowest = a.maxNanos();
      Long median = a.medianNanos();
      if (slowest == null || median == null || a.never() > 0 || !canDistinguish(a, b)) {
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
