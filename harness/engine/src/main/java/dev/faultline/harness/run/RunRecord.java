package dev.faultline.harness.run;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.run.lifecycle.ClusterPhase;
import java.util.List;

/**
 * The observations and the verdict of an executed run.
 *
 * @param history the operations, and the faults with their effects
 * @param results one for each checker, the workload's first
 * @param cluster what the history does not contain
 */
record RunRecord(History history, List<CheckResult> results, ClusterPhase.Result cluster) {
  Verdict verdict() {
    return RunProperties.of(results).verdict();
  }
}
