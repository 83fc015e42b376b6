package dev.faultline.harness.hunt;

import com.google.common.collect.Maps;
import java.util.Map;
import java.util.TreeMap;

/**
 * Shifts a hunt's time away from recipes whose runs are expensive or repeat known violations. It
 * uses only counts that the seed determines. Not thread-safe.
 */
final class RecipeScheduler {
  /** Each factor is at least this, because some bugs need the expensive runs. */
  private static final double MIN_FACTOR = 0.25;

  /** Each recipe starts with this many average runs, so that one outlier does not starve it. */
  private static final int PRIOR_RUNS = 2;

  private record Totals(long runs, long cost, long violations) {
    Totals plus(Totals other) {
      return new Totals(runs + other.runs, cost + other.cost, violations + other.violations);
    }
  }

  private final Weights weights;
  private final Map<String, Totals> byRecipe = new TreeMap<>();
  private Totals all = new Totals(0, 0, 0);

  RecipeScheduler(Weights weights) {
    this.weights = weights;
  }

  void add(String recipe, long cost, boolean hasViolation) {
    Totals run = new Totals(1, Math.max(1, cost), hasViolation ? 1 : 0);
    byRecipe.merge(recipe, run, Totals::plus);
    all = all.plus(run);
  }

  /** Returns the current factor for the weight of each recipe that has had a run. */
  Map<String, Double> factors() {
    return new TreeMap<>(Maps.transformValues(byRecipe, this::factor));
  }

  /** Returns a part's share of the cost so far. Unfinished runs count as average ones. */
  double shareOfCost(String part, long unfinishedRuns, long allUnfinishedRuns) {
    double meanCost = all.runs == 0 ? 1 : (double) all.cost / all.runs;
    Totals own = byRecipe.getOrDefault(part, new Totals(0, 0, 0));
    return (own.cost + unfinishedRuns * meanCost)
        / Math.max(1, all.cost + allUnfinishedRuns * meanCost);
  }

  private double factor(Totals recipe) {
    double meanCost = (double) all.cost / all.runs;
    double runs = (double) recipe.runs + PRIOR_RUNS;
    double cheapness = runs * meanCost / (recipe.cost + PRIOR_RUNS * meanCost);
    return scale(cheapness, "prefer-cheap") * scale(1 - recipe.violations / runs, "avoid-found");
  }

  private double scale(double factor, String part) {
    return StrictMath.pow(Math.clamp(factor, MIN_FACTOR, 1 / MIN_FACTOR), weights.of(part));
  }
}
