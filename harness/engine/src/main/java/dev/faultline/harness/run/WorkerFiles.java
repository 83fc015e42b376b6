package dev.faultline.harness.run;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunResults;
import dev.faultline.results.compare.RunMetric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/** The files through which a coordinator and one worker exchange a job and its results. */
record WorkerFiles(Path directory) {
  /** Both ends are the same build, so the format needs no other version. */
  static final int VERSION = 1;

  private static final String JOB = "job.json";
  private static final String REPLY = "reply.json";
  private static final String RESULTS = "results.json";
  private static final String HISTORY = "history.ndjson";
  private static final String RUN_DIRECTORY = "run-directory.json";

  private record Location(int version, String path) {}

  /** A {@link SimulatedRun} without its history. */
  private record Results(
      int version,
      List<RunResults.Check> checks,
      boolean invalid,
      @Nullable String unknownReason,
      long virtualNanos,
      long events,
      SortedMap<String, Long> coveragePoints,
      SortedMap<String, Long> coveragePairs,
      SortedMap<String, AssertionsChecker.BestGuidance> closestApproaches,
      Map<RunMetric, Double> metrics,
      List<SiteCount> sites) {
    Verdict verdict() {
      if (unknownReason != null) {
        return Verdict.unknown(unknownReason);
      }
      return invalid ? Verdict.invalid() : Verdict.valid();
    }
  }

  /** Writes the next job, and deletes the results of the previous one. */
  void writeJob(WorkerJob job) throws IOException {
    for (String name : List.of(REPLY, RESULTS, HISTORY, RUN_DIRECTORY)) {
      Files.deleteIfExists(directory.resolve(name));
    }
    JsonFiles.write(directory.resolve(JOB), job);
  }

  WorkerJob readJob() throws IOException {
    return JsonFiles.read(directory.resolve(JOB), WorkerJob.class, VERSION);
  }

  void writeReply(WorkerReply reply) throws IOException {
    JsonFiles.write(directory.resolve(REPLY), reply);
  }

  WorkerReply readReply() throws IOException {
    return JsonFiles.read(directory.resolve(REPLY), WorkerReply.class, VERSION);
  }

  /** Records the run's directory before the run starts, so that it is known if the worker dies. */
  void writeRunDirectory(Path run) {
    Uncheck.run(() ->
        JsonFiles.write(directory.resolve(RUN_DIRECTORY), new Location(VERSION, run.toString())));
  }

  /** Must precede the deletion of the run's directory, whose name another run may then take. */
  void forgetRunDirectory() {
    Uncheck.run(() -> Files.deleteIfExists(directory.resolve(RUN_DIRECTORY)));
  }

  /** Returns the run's directory; empty if it never had one, or the worker has deleted it. */
  Optional<Path> readRunDirectory() throws IOException {
    Path file = directory.resolve(RUN_DIRECTORY);
    return Files.exists(file)
        ? Optional.of(Path.of(JsonFiles.read(file, Location.class, VERSION).path))
        : Optional.empty();
  }

  /** Writes the result of the current job, unless that has been done. */
  void writeRun(SimulatedRun run) {
    if (Files.exists(directory.resolve(RESULTS))) {
      return;
    }
    try (Writer history = Files.newBufferedWriter(directory.resolve(HISTORY))) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < run.history().size(); i++) {
        line.setLength(0);
        HistoryLines.append(line, i, run.history().event(i));
        history.append(line);
      }
      JsonFiles.write(
          directory.resolve(RESULTS),
          new Results(
              VERSION,
              run.results().stream().map(RunResults.Check::of).toList(),
              run.verdict() instanceof Verdict.Invalid,
              run.verdict() instanceof Verdict.Unknown(String reason) ? reason : null,
              run.virtualNanos(),
              run.events(),
              run.coveragePoints(),
              run.coveragePairs(),
              run.closestApproaches(),
              run.metrics(),
              run.sites()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  SimulatedRun readRun() throws IOException {
    Results run = JsonFiles.read(directory.resolve(RESULTS), Results.class, VERSION);
    return new SimulatedRun(
        HistoryReader.read(directory.resolve(HISTORY)),
        run.checks.stream().map(RunResults.Check::result).toList(),
        run.verdict(),
        run.virtualNanos,
        run.events,
        run.coveragePoints,
        run.coveragePairs,
        run.closestApproaches,
        run.metrics,
        run.sites);
  }
}
