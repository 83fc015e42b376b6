package dev.faultline.results.page;

import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.results.compare.ComparisonReport;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.results.compare.SystemStatistics;
import dev.faultline.results.compare.SystemStatistics.ConditionRow;
import dev.faultline.results.compare.SystemStatistics.RunRow;
import dev.faultline.results.text.SideBySideTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@code compare.html}, which shows a comparison's conclusion and the data behind it. One
 * instance rewrites the page after each run, and reads each run's history only once. Not
 * thread-safe.
 */
public final class ComparePage {

  private static final List<String> SCRIPTS = List.of("elements.js", "answers.js", "compare.js");

  /**
   * The highest index of a latency curve. It corresponds to one in a million, which is more than
   * any run can resolve.
   */
  private static final int MAX_CURVE_INDEX = 60;

  /** The number of time bins into which a run is divided, so that runs can be overlaid. */
  private static final int BINS = 120;

  /**
   * The page's data. The scripts depend on these component names. Times are in microseconds.
   *
   * @param heads the table's column headers
   * @param courses the time series of each run
   */
  private record PageData(
      String verdict,
      List<String> sentences,
      List<String> systems,
      List<String> heads,
      List<SideBySideTable.Section> sections,
      List<Curve> curves,
      List<TimeSeries> courses,
      @Nullable AnswerComparison answers) {}

  /**
   * The latency distribution of a system's successful operations.
   *
   * @param function the function; empty for all functions together
   * @param latencies the percentiles on a logarithmic scale, in ascending order: the value at index
   *     i is exceeded by one operation in 10^(i/10)
   */
  private record Curve(String system, String function, String condition, List<Long> latencies) {}

  /**
   * The time series of one run, from the start of its main phase.
   *
   * @param step the width of a bin, in microseconds
   * @param ok the number of successes that completed in each bin
   * @param medians the median latency of the successes in each bin; -1 if there are none
   */
  private record TimeSeries(
      String system,
      int round,
      long step,
      List<RunPageData.Fault> faults,
      List<Integer> ok,
      List<Long> medians) {}

  private final Map<Path, TimeSeries> seriesByRun = new HashMap<>();

  public ComparePage() {}

  /**
   * Writes the page of {@code comparison}, whose runs must be in {@code runs} next to {@code file}.
   */
  public void write(Path file, SystemComparison comparison) throws IOException {
    List<Curve> curves = new ArrayList<>();
    List<TimeSeries> series = new ArrayList<>();
    for (SystemStatistics system : comparison.systems()) {
      curves(system.system(), "", system.conditions(), curves);
      system.functions().forEach((f, rows) -> curves(system.system(), f, rows, curves));
      for (RunRow run : system.runs()) {
        if (run.directory() != null) {
          timeSeries(file, system.system(), run.round(), run.directory(), series);
        }
      }
    }
    ComparisonReport report = new ComparisonReport(comparison);
    PageData data =
        new PageData(
            report.verdict(),
            report.sentences(),
            comparison.systems().stream().map(SystemStatistics::system).toList(),
            comparison.systems().stream().map(SystemStatistics::description).toList(),
            report.table().sections(),
            curves,
            series,
            comparison.answers());
    String fallbackText = String.join("\n", report.sentences());
    OutputFile.of(file, OutputKind.RUN_FILE)
        .write(new PageFile("Comparison", fallbackText, SCRIPTS, data, _ -> {})::writeTo);
  }

  /**
   * Appends the run's time series to {@code series}, if it has a history. Each is computed once.
   */
  private void timeSeries(
      Path pageFile, String system, int round, String runDirectory, List<TimeSeries> series)
      throws IOException {
    // Resolve relative to the page, because the comparison's directory may have been moved.
    Path run = pageFile.resolveSibling("runs").resolve(Path.of(runDirectory).getFileName());
    Path history = run.resolve("history.ndjson");
    if (!seriesByRun.containsKey(run) && Files.exists(history)) {
      seriesByRun.put(run, timeSeries(system, round, HistoryReader.read(history)));
    }
    TimeSeries cached = seriesByRun.get(run);
    if (cached != null) {
      series.add(cached);
    }
  }

  private static TimeSeries timeSeries(String system, int round, History history) {
    FaultWindows nemesis = FaultWindows.of(history);
    long last = history.size() == 0 ? 0 : history.timeNanos(history.size() - 1);
    long begin = nemesis.phase(Phase.MAIN).map(Phase::timeNanos).orElse(0L);
    long end = nemesis.phase(Phase.FINAL).map(Phase::timeNanos).orElse(last);
    long step = Math.max(1_000, (end - begin) / BINS);
    List<List<Long>> latencies = Stream.<List<Long>>generate(ArrayList::new).limit(BINS).toList();
    for (int i = 0; i < history.size(); i++) {
      long bin = Math.floorDiv(history.timeNanos(i) - begin, step);
      if (history.process(i) != Event.NEMESIS
          && history.type(i) == EventType.OK
          && bin >= 0
          && bin < BINS) {
        long latencyNanos = history.timeNanos(i) - history.timeNanos(history.counterpart(i));
        latencies.get((int) bin).add(latencyNanos / 1_000);
      }
    }
    return new TimeSeries(
        system,
        round,
        step / 1_000,
        nemesis.windows().stream().map(fault -> RunPageData.Fault.of(fault, begin)).toList(),
        latencies.stream().map(List::size).toList(),
        latencies.stream()
            .map(bin -> bin.isEmpty() ? -1L : bin.stream().sorted().toList().get(bin.size() / 2))
            .toList());
  }

  /** Appends a latency curve to {@code target} for each row with successful operations. */
  private static void curves(
      String system, String function, List<ConditionRow> rows, List<Curve> target) {
    for (ConditionRow row : rows) {
      if (row.raw().count() > 0) {
        target.add(new Curve(system, function, row.condition(), latencies(row)));
      }
    }
  }

  /** Returns the latency percentiles for the row's {@code Curve}, in microseconds. */
  private static List<Long> latencies(ConditionRow row) {
    try {
      Histogram histogram = Histogram.fromString(row.histogram());
      List<Long> latencies = new ArrayList<>();
      for (int index = 0; index <= MAX_CURVE_INDEX; index++) {
        double tailFraction = Math.pow(10, -index / 10.0);
        latencies.add(histogram.getValueAtPercentile(100 * (1 - tailFraction)) / 1_000);
        if (tailFraction * histogram.getTotalCount() < 1) {
          break;
        }
      }
      return latencies;
    } catch (DataFormatException e) {
      throw new IllegalStateException("a histogram of this comparison is damaged", e);
    }
  }
}
