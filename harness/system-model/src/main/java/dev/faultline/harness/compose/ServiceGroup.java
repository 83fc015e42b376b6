package dev.faultline.harness.compose;

import dev.faultline.nemeses.fault.FaultSpec;
import java.util.List;

/**
 * One service of a Compose file, which is a role of the system.
 *
 * @param containers the names of its replicas
 * @param ports the TCP ports that its definition declares
 * @param hasClients whether the workload's clients connect to it
 * @param hasBuild whether it has the key {@code build}
 */
public record ServiceGroup(
    String name,
    List<String> containers,
    List<Integer> ports,
    boolean hasClients,
    boolean hasBuild) {

  /**
   * Returns the name by which faults target it, which gets the suffix {@code -service} if it would
   * be mistaken for a fault's variant, the part after the colon.
   */
  String faultTargetName() {
    return FaultSpec.names().stream().anyMatch(fault -> fault.endsWith(":" + name))
        ? name + "-service"
        : name;
  }
}
