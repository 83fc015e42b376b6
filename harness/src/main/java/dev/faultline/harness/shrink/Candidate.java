package dev.faultline.harness.shrink;

import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import java.util.List;
import java.util.Map;

/**
 * The configuration of a run that may reproduce a finding.
 *
 * @param options its scenario, apart from the faults
 * @param plan its fault plan
 */
record Candidate(GivenOptions options, FaultPlan plan) {

  /**
   * Returns a copy with {@code key} set to {@code value}, whose string form must be in scenario
   * file syntax.
   */
  Candidate with(ScenarioKey<?> key, Object value) {
    return new Candidate(
        options.overlaidWith(GivenOptions.ofOptions(Map.of(key, value.toString()))), plan);
  }

  Candidate with(FaultPlan other) {
    return new Candidate(options, other);
  }

  /** Returns a copy without the faults that need more nodes than the cluster has. */
  Candidate withPlanThatFits() {
    List<String> nodes = scenario().cluster().nodeNames();
    return with(new FaultPlan(plan.steps().stream().filter(step -> fits(step, nodes)).toList()));
  }

  private static boolean fits(FaultStep step, List<String> nodes) {
    try {
      step.fault().check(nodes);
      return true;
    } catch (PlanException unused) {
      return false;
    }
  }

  /** Returns the resolved scenario. Its plan option may differ from this candidate's plan. */
  Scenario scenario() {
    return Scenario.resolve(options);
  }
}
