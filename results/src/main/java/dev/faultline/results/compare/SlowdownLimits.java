package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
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
 * @param maxFactors the maximum slowdown factor, by function or {@link Slowdown#THROUGHPUT};
 *     anything else is unlimited
 */
public record SlowdownLimits(Map<String, Double> maxFactors) {

  /** No limits. */
  public static final SlowdownLimits NONE = new SlowdownLimits(Map.of());

  /** The result of checking a limit. */
  public enum LimitOutcome {
    /** The whole confidence interval was within the limit. Earlier releases used the average. */
    KEPT,
    /** The slowdown exceeded the limit, and is statistically significant. */
    MISSED,
    /**
     * The slowdown exceeded the limit but is not significant, fewer than two rounds were measured,
     * the machine was too busy to confirm that the limit was met, or the limit is {@linkplain
     * Row#notEstablished not established}.
     */
    UNDECIDED
  }

  /**
   * A limit and the result of checking it for one system.
   *
   * @param metric a function's name, or {@link Slowdown#THROUGHPUT}
   * @param maxFactor the maximum allowed slowdown factor
   * @param factor the measured slowdown factor; null if no round measured it
   * @param notEstablished whether the average is within the limit, but the confidence interval
   *     extends beyond it; false in files of older releases
   */
  public record Row(
      String system,
      @JsonProperty(value = "of", required = true) String metric,
      @JsonProperty(value = "most", required = true) double maxFactor,
      @Nullable Double factor,
      LimitOutcome outcome,
      @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
          boolean notEstablished) {

    /** Returns whether {@code slowdown} is the measurement that this limit applies to. */
    boolean appliesTo(Slowdown slowdown) {
      return system.equals(slowdown.system()) && metric.equals(slowdown.metric());
    }
  }

  public SlowdownLimits {
    maxFactors = Collections.unmodifiableMap(new LinkedHashMap<>(maxFactors));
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
      int equalsIndex = limit.indexOf('=');
      double factor = factor(limit.substring(equalsIndex + 1).strip());
      if (equalsIndex < 0) {
        if (general != null) {
          throw new IllegalArgumentException("more than one general limit was given; keep one");
        }
        general = factor;
        continue;
      }
      String metric = limit.substring(0, equalsIndex).strip();
      if (!functions.contains(metric) && !metric.equals(Slowdown.THROUGHPUT)) {
        throw new IllegalArgumentException(
            "'%s' is not an operation of this workload; choose from: %s, %s"
                .formatted(metric, String.join(", ", functions), Slowdown.THROUGHPUT));
      }
      if (named.put(metric, factor) != null) {
        throw new IllegalArgumentException("there are two limits for '" + metric + "'; keep one");
      }
    }
    Map<String, Double> maxFactors = new LinkedHashMap<>();
    if (general != null) {
      double limit = general;
      functions.forEach(f -> maxFactors.put(f, limit));
      maxFactors.put(Slowdown.THROUGHPUT, limit);
    }
    maxFactors.putAll(named);
    return new SlowdownLimits(maxFactors);
  }

  /** Parses the slowdown factor of a limit, and throws if it is malformed or too small. */
  private static double factor(String factorText) {
    double factor;
    try {
      factor = Double.parseDouble(factorText);
    } catch (NumberFormatException _) {
      factor = 0;
    }
    if (!(factor >= Slowdown.MIN_REPORTED_FACTOR) || Double.isInfinite(factor)) {
      throw new IllegalArgumentException(
          ("'%s' is not a valid limit; give a slowdown factor of at least %s, such as 1.5"
                  + " or write=1.5")
              .formatted(factorText, Slowdown.MIN_REPORTED_FACTOR));
    }
    return factor;
  }

  /**
   * Checks every limit for each of {@code systems}.
   *
   * @param overloaded whether the machine was too busy to confirm that a limit was met
   */
  List<Row> check(List<String> systems, List<Slowdown> slowdowns, boolean overloaded) {
    List<Row> rows = new ArrayList<>();
    for (String system : systems) {
      maxFactors.forEach((metric, limit) ->
          rows.add(
              slowdowns.stream()
                  .filter(measured ->
                      measured.system().equals(system) && measured.metric().equals(metric))
                  .map(measured -> check(measured, limit, overloaded))
                  .findFirst()
                  .orElseGet(
                      () -> new Row(system, metric, limit, null, LimitOutcome.UNDECIDED, false))));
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
   * Estimates how many rounds would decide the undecided limits. Returns empty if there are none,
   * or if more rounds cannot decide some limit.
   */
  static OptionalInt roundsForUndecided(Collection<Row> limits, List<Slowdown> slowdowns) {
    return roundsToDecide(
        limits.stream().filter(limit -> limit.outcome() == LimitOutcome.UNDECIDED).toList(),
        slowdowns);
  }

  /**
   * Estimates how many rounds would establish or refute all of {@code unresolved}, if any would.
   */
  static OptionalInt roundsToDecide(List<Row> unresolved, List<Slowdown> slowdowns) {
    if (unresolved.stream()
        .anyMatch(limit ->
            limit.factor() == null
                || (limit.factor() <= limit.maxFactor() && !limit.notEstablished()))) {
      return OptionalInt.empty();
    }
    return unresolved.stream()
        .flatMapToInt(limit ->
            slowdowns.stream()
                .filter(limit::appliesTo)
                .mapToInt(measured ->
                    measured.roundsToExclude(limit.notEstablished() ? limit.maxFactor() : 1)))
        .max();
  }

  private Row check(Slowdown slowdown, double limit, boolean overloaded) {
    Double factor = slowdown.factor();
    Double upperBound = slowdown.upperBound();
    LimitOutcome outcome = LimitOutcome.UNDECIDED;
    boolean notEstablished = false;
    if (factor != null && upperBound != null) {
      if (factor > limit) {
        outcome = slowdown.wasSlower() ? LimitOutcome.MISSED : LimitOutcome.UNDECIDED;
      } else if (!overloaded) {
        notEstablished = upperBound > limit;
        outcome = notEstablished ? LimitOutcome.UNDECIDED : LimitOutcome.KEPT;
      }
    }
    return new Row(slowdown.system(), slowdown.metric(), limit, factor, outcome, notEstablished);
  }
}
