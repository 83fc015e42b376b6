package dev.faultline.harness.system.model;

import dev.faultline.harness.system.StartStage;
import java.util.List;

/** The order in which a system's nodes start, with their setup steps. */
@FunctionalInterface
public interface StartPlan {

  /** Returns the stages of a cluster of {@code nodes}; none if all start at once, without setup. */
  List<StartStage> stages(List<String> nodes);

  /** Returns the stages whose order a restart after a fault must respect. */
  default List<StartStage> restartStages(List<String> nodes) {
    return stages(nodes);
  }
}
