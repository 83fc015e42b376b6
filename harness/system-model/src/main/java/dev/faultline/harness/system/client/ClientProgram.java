package dev.faultline.harness.system.client;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.RangeTransaction;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The client program that a system file declares.
 *
 * @param command returns the command of a process that talks to the given node
 * @param directory the working directory, which is that of the system file
 * @param workloads the workloads whose messages the program handles; at least one
 * @param customMessages the message of each of the file's operations and rules, by their name
 * @param handlesRemove whether the program can delete the keys of a run
 */
public record ClientProgram(
    Function<NodeAddresses, Launch> command,
    Path directory,
    List<ProgramWorkload> workloads,
    Map<String, CustomMessage> customMessages,
    boolean handlesRemove) {

  public ClientProgram {
    workloads = List.copyOf(workloads);
    customMessages = ImmutableMap.copyOf(customMessages);
  }

  /** Returns the client program of {@code system}; empty if it has another kind of client. */
  public static Optional<ClientProgram> of(SystemDescription system) {
    return system.driver() instanceof ProgramDriver driver
        ? Optional.of(driver.program())
        : Optional.empty();
  }

  /** Returns whether the program declares the messages that {@code workload} needs. */
  public boolean supports(Workload workload) {
    return workload.needs().isEmpty() || workloads.stream().anyMatch(each -> each.covers(workload));
  }

  /**
   * Returns the declared workload whose messages express {@code workload}.
   *
   * @throws UserError if there is none
   */
  public ProgramWorkload require(Workload workload) {
    return workloads.stream()
        .filter(each -> each.covers(workload))
        .findFirst()
        .orElseThrow(() -> new UserError("workload " + workload.name(), whyUnsupported(workload)));
  }

  private String whyUnsupported(Workload workload) {
    if (workload.needs().contains(RangeTransaction.class)) {
      return "client programs have no messages for deletes and scans; remove --txn-ops";
    }
    String declared = String.join(", ", workloads.stream().map(ProgramWorkload::label).toList());
    return Arrays.stream(ProgramWorkload.values())
        .filter(each -> each.covers(workload))
        .findFirst()
        .map(missing ->
            "the client program declares only %s; handle the messages of '%s', and add it to 'workloads' under 'client'"
                .formatted(declared, missing.label()))
        .orElse(
            "client programs have no messages for this workload; this one supports " + declared);
  }

  /**
   * Returns the command for each of {@code nodes}, the nodes that get clients.
   *
   * @param endpoints the client addresses of the nodes of all roles
   */
  public Map<String, Launch> launches(
      List<String> nodes, Map<String, InetSocketAddress> endpoints) {
    Map<String, InetSocketAddress> members = Maps.filterKeys(endpoints, nodes::contains);
    return new LinkedHashMap<>(
        Maps.transformEntries(
            members,
            (node, address) ->
                command.apply(
                    new NodeAddresses(
                        node,
                        address,
                        address,
                        address,
                        address,
                        members,
                        Optional.empty(),
                        "",
                        endpoints))));
  }
}
