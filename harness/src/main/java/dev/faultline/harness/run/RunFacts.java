package dev.faultline.harness.run;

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
 * @param links the link backend; empty if it is no longer known
 * @param systemVersion the version reported by a node; empty if none reported one
 * @param again the commands that reproduce the run; empty if only its stored scenario file does
 * @param data how much of the nodes' data was kept; empty if the data was not trimmed
 * @param errorTable the rules by which the client distinguished definite from indefinite errors;
 *     empty if the client exposes none
 */
public record RunFacts(
    Scenario scenario,
    String system,
    Optional<String> links,
    Optional<String> systemVersion,
    Collection<FaultKind> faults,
    String faultline,
    Instant started,
    Duration took,
    RunSummary.HarnessHealth health,
    List<String> again,
    Optional<RunSummary.KeptData> data,
    List<RunResults.ErrorRow> errorTable) {

  public RunFacts {
    again = List.copyOf(again);
    errorTable = List.copyOf(errorTable);
  }
}
