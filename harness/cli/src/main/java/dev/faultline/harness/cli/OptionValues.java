package dev.faultline.harness.cli;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.model.SystemInfo;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.workloads.WorkloadFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The values that shell completion offers for scenario options. */
final class OptionValues {

  private OptionValues() {}

  /**
   * Returns the built-in values of {@code key}, or null if its values are not names. They are
   * computed on iteration, so that other commands do not pay for loading the systems.
   */
  static @Nullable Iterable<String> of(ScenarioKey<?> key) {
    return switch (key.word()) {
      case "cluster" -> () -> Stream.of(ClusterKind.values()).map(ClusterKind::label).iterator();
      case "system" ->
          () ->
              Stream.concat(
                      Systems.ofClassPath().all().stream().map(SystemInfo::name),
                      BuiltInSystems.descriptions().keySet().stream())
                  .iterator();
      case "workload" -> () -> Workloads.ALL.stream().map(WorkloadFactory::name).iterator();
      case "faults" ->
          () -> Stream.concat(FaultSpec.names().stream(), Stream.of("none")).iterator();
      case "with" -> () -> SimulatorFault.OPT_IN.stream().map(SimulatorFault::label).iterator();
      case "without" ->
          () -> Stream.of(SimulatorFault.values()).map(SimulatorFault::label).iterator();
      case "deviation" ->
          () ->
              Systems.ofClassPath().all().stream()
                  .flatMap(system -> system.deviations().stream())
                  .map(SystemUnderTest.KnownBug::name)
                  .distinct()
                  .iterator();
      default -> null;
    };
  }
}
