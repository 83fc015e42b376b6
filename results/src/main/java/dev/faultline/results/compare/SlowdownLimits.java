package dev.faultline.results.compare;

import dev.faultline.results.ExitCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Limits on how many times slower than the first system the others may be.
 *
 * @param most the maximum slowdown factor, by function or {@link Slowdown#THROUGHPUT}; anything
 *     else is unlimited
 */
public record SlowdownLimits(Map<String, Double> most) {

  /** No limits. */
  public static final SlowdownLimits NONE = new SlowdownLimits(Map.of());

  /** The result of checking a limit. */
  public enum LimitOutcome {
    /** The slowdown was within the limit. */
    KEPT,
    /** The slowdown exceeded the limit, and is statistically significant. */
    MISSED,
    /**
     * The slowdown exceeded the limit but is not significant, fewer than two rounds were measured,
     * or the machine was too busy to confirm that the limit was met.
     */
    UNDECIDED
  }

  /**
   * A limit and the result of checking it for one system.
   *
   * @param of a function's name, or {@link Slowdown#THROUGHPUT}
   * @param most the maximum allowed slowdown factor
   * @param factor the measured slowdown factor; null if no round measured it
   */
  public record Row(
      String system, String of, double most, @Nullable Double factor, LimitOutcome outcome) {}

  public SlowdownLimits {
    most = Collections.unmodifiableMap(new LinkedHashMap<>(most));
  }

  /**
   * Parses a comma-separated list of limits. {@code 1.5} applies to everything, and {@code
   * write=1.5} to one function or to the throughput. A specific limit overrides the general one.
   *
   * @throws IllegalArgumentException if an entry is invalid; the message says which
   */
  public static SlowdownLimits parse(String text, Collection<String> functions) {
    Map<String, Double> named = new LinkedHashMap<>();
    Double general = null;
    for (String limit : text.split(",", -1)) {
      int equals = limit.indexOf('=');
      double factor = factor(limit.substring(equals + 1).strip());
      if (equals < 0) {
        if (general != null) {
          throw new IllegalArgumentException("more than one general limit was given; keep one");
        }
        general = factor;
        continue;
      }
      String of = limit.substring(0, equals).strip();
      if (!functions.contains(of) && !of.equals(Slowdown.THROUGHPUT)) {
        throw new IllegalArgumentException(
            "'%s' is not an operation of this workload; choose from: %s, %s"
                .formatted(of, String.join(", ", functions), Slowdown.THROUGHPUT));
      }
      if (named.put(of, factor) != null) {
        throw new IllegalArgumentException("there are two limits for '" + of + "'; keep one");
      }
    }
    Map<String, Double> most = new LinkedHashMap<>();
    if (general != null) {
      double limit = general;
      functions.forEach(f -> most.put(f, limit));
      most.put(Slowdown.THROUGHPUT, limit);
    }
    most.putAll(named);
    return new SlowdownLimits(most);
  }

  private static double factor(String text) {
    double factor;
    try {
      factor = Double.parseDouble(text);
    } catch (NumberFormatException unused) {
      factor = 0;
    }
    if (!(factor >= Slowdown.WORTH_TELLING) || Double.isInfinite(factor)) {
      throw new IllegalArgumentException(
          ("'%s' is not a valid limit; give a slowdown factor of at least %s, such as 1.5"
                  + " or write=1.5")
              .formatted(text, Slowdown.WORTH_TELLING));
    }
    return factor;
  }

  /**
   * Checks every limit for each of {@code systems}.
   *
   * @param busy whether the machine was too busy to confirm that a limit was met
   */
  List<Row> judge(List<String> systems, List<Slowdown> slowdowns, boolean busy) {
    List<Row> rows = new ArrayList<>();
    for (String system : systems) {
      most.forEach((of, limit) ->
          rows.add(
              slowdowns.stream()
                  .filter(one -> one.system().equals(system) && one.of().equals(of))
                  .map(one -> judge(one, limit, busy))
                  .findFirst()
                  .orElseGet(() -> new Row(system, of, limit, null, LimitOutcome.UNDECIDED))));
    }
    return rows;
  }

  /**
   * Returns the combined exit code of {@code limits}. A missed limit takes precedence over
   * undecided ones.
   */
  static ExitCode exitCode(Collection<Row> limits) {
    List<LimitOutcome> outcomes = limits.stream().map(Row::outcome).toList();
    return outcomes.contains(LimitOutcome.MISSED)
        ? ExitCode.LIMIT_MISSED
        : outcomes.contains(LimitOutcome.UNDECIDED) ? ExitCode.UNKNOWN : ExitCode.VALID;
  }

  /**
   * Estimates how many rounds would decide the limits that are exceeded without statistical
   * significance. Returns empty if there are none, or if more rounds cannot decide some limit.
   */
  static OptionalInt roundsToSettle(Collection<Row> limits, List<Slowdown> slowdowns) {
    List<Row> open =
        limits.stream().filter(limit -> limit.outcome() == LimitOutcome.UNDECIDED).toList();
    if (open.stream().anyMatch(limit -> limit.factor() == null || limit.factor() <= limit.most())) {
      return OptionalInt.empty();
    }
    return slowdowns.stream()
        .filter(one ->
            open.stream()
                .anyMatch(
                    limit -> limit.system().equals(one.system()) && limit.of().equals(one.of())))
        .mapToInt(Slowdown::roundsToSettle)
        .max();
  }

  private static Row judge(Slowdown slowdown, double most, boolean busy) {
    Double factor = slowdown.factor();
    LimitOutcome outcome =
        factor == null || slowdown.least() == null
            ? LimitOutcome.UNDECIDED
            : factor <= most
                ? busy ? LimitOutcome.UNDECIDED : LimitOutcome.KEPT
                : slowdown.wasSlower() ? LimitOutcome.MISSED : LimitOutcome.UNDECIDED;
    return new Row(slowdown.system(), slowdown.of(), most, factor, outcome);
  }
}
