package dev.faultline.harness.system.file;

import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.harness.system.model.StartPlan;
import java.util.List;
import java.util.Map;

/** Starts all nodes at once, and then runs the setup steps of one program. */
public record SetupPlan(String location, List<SetupStepDefinition> steps, SystemDriver driver)
    implements StartPlan {

  @Override
  public List<StartStage> stages(List<String> nodes) {
    return stages(nodes, Map.of());
  }

  /**
   * Returns the stages for the program's {@code nodes}. Its steps may name one of the {@code
   * roles}.
   */
  public List<StartStage> stages(List<String> nodes, Map<String, RoleQueries.Target> roles) {
    List<SetupStep> bound = steps.stream().map(step -> step.bind(nodes, driver, roles)).toList();
    return bound.isEmpty()
        ? List.of()
        : List.of(new StartStage("", location, nodes, List.of(), bound));
  }
}
