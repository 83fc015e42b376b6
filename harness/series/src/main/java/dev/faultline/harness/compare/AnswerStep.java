package dev.faultline.harness.compare;

import com.google.common.io.Closer;
import dev.faultline.harness.differential.AnswerComparator;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.results.compare.AnswerComparison;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;

/**
 * The first step of a comparison, which sends all systems the same requests and compares their
 * answers.
 *
 * @param requests how many to send; empty for as many as fit into the default time
 * @param accepted the reason for each accepted difference, by its identifier
 */
public record AnswerStep(
    ComparisonPlan plan,
    OptionalInt requests,
    Map<String, String> accepted,
    boolean failsIfDifferent) {

  /**
   * Returns why the answers of the systems of {@code plan} cannot be compared; empty if they can.
   */
  public static Optional<String> unsupportedReason(ComparisonPlan plan) {
    return plan.scenarios().stream()
        .flatMap(scenario -> AnswerComparator.unsupportedReason(scenario).stream())
        .findFirst();
  }

  /** Returns why the answers are not compared although all systems have etcd's API, if so. */
  public static Optional<String> skipReason(ComparisonPlan plan) {
    return unsupportedReason(plan)
        .filter(_ ->
            plan.scenarios().stream()
                .allMatch(each -> RunSetup.querySystem(each, AnswerComparator::hasEtcdApi)));
  }

  /** Executes this step, and leaves the nodes' logs in {@code directory}. Blocks. */
  public AnswerComparison execute(Path directory, Interruptions interruptions) throws IOException {
    try (Closer setups = Closer.create()) {
      SequencedMap<String, RunRequest> systems = new LinkedHashMap<>();
      for (String name : plan.systemNames()) {
        RunSetup setup = plan.prepareCluster(name, directory);
        setups.register(setup::close);
        systems.put(name, setup.request());
      }
      return new AnswerComparator(systems, plan.seed(), requests, accepted, interruptions)
          .execute(failsIfDifferent);
    }
  }
}
