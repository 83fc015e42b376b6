package dev.faultline.lab;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.system.model.DetectionRates;
import dev.faultline.results.ExitCode;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.text.MarkdownDocument;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Runs several simulated hunts for each injectable bug, and reports how many runs they need to find
 * it.
 *
 * @param maxRuns the number of runs after which a hunt gives up
 */
public record SimulatedDetection(int huntsPerBug, long maxRuns, Seed seed, int threads) {

  private static final List<String> COLUMNS =
      List.of(
          "deviation",
          "found",
          "runs until found: median",
          "90 %",
          "seconds until found: median",
          "90 %",
          "found by a run (95 % interval)",
          "checker");

  /** A successful hunt: the run that found the bug, and the time until then. */
  private record Detection(HuntedRun run, double seconds) {}

  /**
   * Runs the hunts and prints a Markdown table with one row per bug.
   *
   * @param rates the file in which to store the {@link DetectionRates}, if any
   * @return VALID if every hunt found its bug, otherwise INVALID
   */
  public ExitCode run(PrintWriter out, List<String> bugs, Optional<Path> rates)
      throws IOException, EnvironmentException {
    OutputFile output =
        rates.isEmpty() ? null : OutputFile.of(rates.get(), OutputKind.DETECTION_RATES);
    out.print(MarkdownDocument.tableOf(COLUMNS, List.of()));
    out.flush();
    SequencedMap<String, DetectionRates.Rate> byBug = new LinkedHashMap<>();
    for (String bug : bugs) {
      List<Detection> found = new ArrayList<>();
      for (int i = 1; i <= huntsPerBug; i++) {
        huntUntilFound(bug, seed.fork(bug + " " + i)).ifPresent(found::add);
      }
      byBug.put(bug, new DetectionRates.Rate(found.size(), runsIncludingFailedHunts(found)));
      out.print(markdownRow(bug, found));
      out.flush();
    }
    if (output != null) {
      output.write(new DetectionRates(byBug).text());
    }
    boolean allFound = byBug.values().stream().allMatch(rate -> rate.found() == huntsPerBug);
    return allFound ? ExitCode.VALID : ExitCode.INVALID;
  }

  private Optional<Detection> huntUntilFound(String bug, Seed huntSeed)
      throws IOException, EnvironmentException {
    long startNanos = System.nanoTime();
    List<Detection> found = new ArrayList<>();
    new Hunt(
            GivenOptions.ofOptions(Map.of(ClusterSettings.DEVIATION, bug)),
            huntSeed,
            new Hunt.Limits(Hunt.Limits.UNLIMITED, maxRuns, true),
            run -> {
              if (run.run().verdict() instanceof Verdict.Invalid) {
                found.add(new Detection(run, (System.nanoTime() - startNanos) / 1e9));
              }
            })
        .run(threads);
    return found.stream().findFirst();
  }

  private long runsIncludingFailedHunts(List<Detection> found) {
    return found.stream().mapToLong(hunt -> hunt.run().number()).sum()
        + (huntsPerBug - found.size()) * maxRuns;
  }

  private String markdownRow(String bug, List<Detection> found) {
    List<Double> runs = found.stream().map(hunt -> (double) hunt.run().number()).toList();
    List<Double> seconds = found.stream().map(Detection::seconds).toList();
    return MarkdownDocument.row(
        List.of(
            bug,
            found.size() + " of " + huntsPerBug,
            quantile(runs, 0.5)
                .map(SimulatedDetection::formatRoundedUp)
                .orElse("more than " + maxRuns),
            quantile(runs, 0.9)
                .map(SimulatedDetection::formatRoundedUp)
                .orElse("more than " + maxRuns),
            quantile(seconds, 0.5).map(SimulatedDetection::formatRoundedUp).orElse(""),
            quantile(seconds, 0.9).map(SimulatedDetection::formatRoundedUp).orElse(""),
            WilsonInterval.of(found.size(), runsIncludingFailedHunts(found)).toString(),
            String.join(
                ", ",
                found.stream().map(hunt -> hunt.run().checker()).distinct().sorted().toList())));
  }

  private static String formatRoundedUp(double number) {
    return String.format(Locale.ROOT, "%.0f", Math.ceil(number));
  }

  /**
   * Returns the {@code share} quantile over all hunts, given the values of the successful ones.
   * Returns empty if too few succeeded.
   */
  private Optional<Double> quantile(List<Double> found, double share) {
    int rank = (int) Math.ceil(share * huntsPerBug);
    return found.stream().sorted().skip(rank - 1L).findFirst();
  }

  /** A success rate with its 95% Wilson score confidence interval (Wilson 1927). */
  record WilsonInterval(double share, double lower, double upper) {

    /** The z-score for a two-sided 95% confidence interval. */
    private static final double Z = 1.959964;

    static WilsonInterval of(long successes, long trials) {
      if (trials < 1 || successes < 0 || successes > trials) {
        throw new IllegalArgumentException(successes + " successes in " + trials + " trials");
      }
      double share = (double) successes / trials;
      double weight = Z * Z / trials;
      double centre = (share + weight / 2) / (1 + weight);
      double halfWidth =
          Z * Math.sqrt(share * (1 - share) / trials + weight / trials / 4) / (1 + weight);
      return new WilsonInterval(
          share,
          successes == 0 ? 0 : centre - halfWidth,
          successes == trials ? 1 : centre + halfWidth);
    }

    /** Formats the interval as percentages, such as {@code 12 % (5 to 26 %)}. */
    @Override
    public String toString() {
      return percent(share) + " % (" + percent(lower) + " to " + percent(upper) + " %)";
    }

    private static String percent(double share) {
      return String.format(Locale.ROOT, share > 0 && share < 0.1 ? "%.1f" : "%.0f", 100 * share);
    }
  }
}
