package dev.faultline.harness.run.report;

import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.results.RunResults;
import dev.faultline.results.RunSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The metadata of a run that its history does not contain.
 *
 * @param linkBackend the link backend; empty if it is no longer known
 * @param systemVersion the version reported by a node; empty if none reported one
 * @param reproduceCommands the commands that reproduce the run; empty if only its stored scenario
 *     file does
 * @param data how much of the nodes' data was kept; empty if the data was not trimmed
 * @param errorTable the rules by which the client distinguished definite from indefinite errors;
 *     empty if the client exposes none
 */
public record RunMetadata(
    Scenario scenario,
    String system,
    Optional<String> linkBackend,
    Optional<String> systemVersion,
    Collection<FaultKind> faults,
    String faultlineVersion,
    Instant started,
    Duration elapsed,
    RunSummary.HarnessHealth health,
    List<String> reproduceCommands,
    Optional<RunSummary.RetainedData> data,
    List<RunResults.ErrorRow> errorTable) {

  /** The version of Faultline, or "development" if the classes are not loaded from a jar. */
  public static final String VERSION =
      Optional.ofNullable(RunMetadata.class.getPackage().getImplementationVersion())
          .orElse("development");

  public RunMetadata {
    reproduceCommands = List.copyOf(reproduceCommands);
    errorTable = List.copyOf(errorTable);
  }
}
