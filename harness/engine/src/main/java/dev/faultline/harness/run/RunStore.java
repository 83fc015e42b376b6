package dev.faultline.harness.run;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.replay.HostInputs;
import dev.faultline.harness.run.report.RunMetadata;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.BuildKeeper;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The directory of one run, in which its results are stored once it has been checked. */
final class RunStore {
  private final Instant started = Instant.now();
  private final long startedNanos = System.nanoTime();
  private final RunRequest request;
  private final RunListener listener;
  private final RunFiles files;
  private final RunDirectory directory;

  /**
   * Creates the directory.
   *
   * @throws EnvironmentException if results cannot be stored in the request's directory
   */
  RunStore(RunRequest request, RunListener listener) throws EnvironmentException {
    this.request = request;
    this.listener = listener;
    this.files = new RunFiles(request, listener);
    this.directory = files.createDirectory(started);
  }

  RunDirectory directory() {
    return directory;
  }

  /**
   * Writes the results, the reports and the build's checksums, stores the build of a failing run,
   * and keeps or deletes the nodes' data.
   */
  RunReport store(RunRecord run, SimulatedData data, boolean isInterrupted) throws IOException {
    Verdict verdict = run.verdict();
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startedNanos);
    boolean keepsTrimmedData = !(verdict instanceof Verdict.Valid) && !request.keepData();
    if (keepsTrimmedData || request.keepData()) {
      data.copyTo(directory, listener);
    }
    boolean isReproducible =
        request.simulator().isPresent() && run.facts().nondeterminism().isEmpty();
    RunMetadata metadata =
        new RunMetadata(
            request.scenario(),
            request.system().name(),
            Optional.of(request.links().label()),
            run.systemVersion(),
            request.plan().kinds(),
            RunMetadata.VERSION,
            started,
            elapsed,
            run.facts().health(),
            request.reproduceCommands(),
            keepsTrimmedData ? files.trimData(directory, isReproducible) : Optional.empty(),
            RunReport.errorTable(request.system()));
    ExitCode code =
        isInterrupted && !(verdict instanceof Verdict.Invalid)
            ? ExitCode.INTERRUPTED
            : ExitCode.of(verdict);
    RunReport report =
        run.facts()
            .addWarnings(
                new RunReport(metadata, directory, run.history(), run.results(), verdict, code));
    try {
      JsonFiles.write(directory.executionJson(), run.facts());
      ProgramChecksums programs = ProgramChecksums.of(request);
      programs.write(directory);
      Optional<String> unkept =
          verdict instanceof Verdict.Invalid
              ? new BuildKeeper(request, started).keep(directory, programs, run.hostFiles())
              : Optional.empty();
      if (unkept.isPresent()) {
        report = report.withWarning(BuildKeeper.WARNING_SOURCE, unkept.get());
      }
      if (request.simulator().isPresent()) {
        HostInputs.of(request, run.hostFiles()).write(directory);
      }
      Optional<String> unmasked =
          new MaskedEvidence(directory)
              .finish(keepsTrimmedData || request.keepData(), request.keepData());
      if (unmasked.isPresent()) {
        report = report.withWarning(MaskedEvidence.WARNING_SOURCE, unmasked.get());
      }
      report.store();
    } catch (IOException e) {
      report =
          report.withVerdict(
              Verdict.unknown(
                  FullDisk.withDiagnosis("the results cannot be written: " + e.getMessage())));
    }
    if (report.verdict() instanceof Verdict.Valid && !request.keepData()) {
      files.deleteData(directory);
    }
    return report;
  }
}
