package dev.faultline.harness.run;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.run.report.ExecutionFacts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The observations and the verdict of an executed run.
 *
 * @param history the operations, and the faults with their effects
 * @param results one for each checker, the workload's first
 * @param systemVersion the version reported by a node; empty if none reported one
 * @param hostFiles the files of the host that simulated programs used
 */
record RunRecord(
    History history,
    List<CheckResult> results,
    ExecutionFacts facts,
    Optional<String> systemVersion,
    List<Path> hostFiles) {
  Verdict verdict() {
    return RunProperties.of(results).verdict();
  }
}
