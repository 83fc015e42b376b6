package dev.faultline.harness.doctor;

import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the faults that a system does not get, and how to enable each.
 *
 * @param injected the kinds of fault that its runs have
 * @param addedByHunt the kinds that a hunt adds to those of the scenario
 */
record MissingFaults(
    Scenario scenario,
    SystemDescription system,
    Collection<String> injected,
    Collection<String> addedByHunt) {

  List<Omission> list() {
    List<Omission> all = new ArrayList<>();
    List<String> spared =
        system.ability(ComposeProject.class).stream()
            .flatMap(project ->
                project.services().values().stream()
                    .filter(service -> !service.isAwaitedJobOf(project.services().values())))
            .map(Service::name)
            .filter(service -> !scenario.cluster().nodeNames().contains(service))
            .toList();
    if (!spared.isEmpty()) {
      all.add(
          new Omission(
              "any fault in " + String.join(", ", spared),
              "list all services that keep running in --services"));
    }

    boolean isReplicated =
        system.layoutOf(scenario.cluster().nodeNames()).all().stream()
            .anyMatch(role -> role.nodes().size() > 1 && role.hasPeers());
    boolean changesMembers = system.abilityOfAnyRole(MembershipChanges.class).isPresent();
    // A Compose file has neither 'members' nor 'snapshot-after'.
    if (isReplicated && !(scenario.system() instanceof SystemChoice.Composed)) {
      if (!changesMembers) {
        all.add(
            new Omission(
                "membership changes",
                "add 'members: {list: COMMAND, listed: TEXT, remove: COMMAND, add: COMMAND}'"));
      }
      if (system.huntVariants().snapshotRules().isEmpty()) {
        all.add(new Omission("lag that forces a snapshot", "add 'snapshot-after: [{writes: N}]'"));
      }
    }
    if (isReplicated && system.abilityOfAnyRole(StatusReporting.class).isEmpty()) {
      all.add(
          new Omission(
              "faults aimed at the leader",
              new MissingChecks(system.clientRole()).howToReport(List.of(NodeState.Field.ROLE))));
    }
    if ((isReplicated || system.rules().isEmpty())
        && system.faults().stream().noneMatch(Maintenance.class::isInstance)) {
      all.add(
          new Omission(
              "maintenance, such as compaction", "define the operations under 'maintenance'"));
    }
    List<StandardFault> kinds =
        new ArrayList<>(List.of(StandardFault.KILL, StandardFault.PAUSE, StandardFault.DISK));
    if (isReplicated) {
      kinds.addAll(List.of(StandardFault.PARTITION, StandardFault.CORRUPT));
    }
    if (isReplicated && changesMembers) {
      kinds.add(StandardFault.MEMBER);
    }
    all.addAll(unusedAmong(kinds));
    return all;
  }

  private List<Omission> unusedAmong(List<StandardFault> kinds) {
    SupportedFaults supported = RunSetup.supportedFaults(scenario);
    Map<String, String> kindsByRemedy = new LinkedHashMap<>();
    for (StandardFault kind : kinds) {
      if (!injected.contains(kind.label())) {
        kindsByRemedy.merge(
            remedy(kind, supported), kind.label(), (some, more) -> some + ", " + more);
      }
    }
    return kindsByRemedy.entrySet().stream()
        .map(each -> new Omission(each.getValue(), each.getKey()))
        .toList();
  }

  private String remedy(StandardFault kind, SupportedFaults supported) {
    if (!supported.includes(kind.any())) {
      return kind == StandardFault.PARTITION
              && system.clientRole().network().peerRouting() == PeerRouting.DIRECT
          ? "use 'peers: addresses' or --cluster simulated"
          : "not possible on this cluster; 'run --faults NAME' says why";
    }
    return addedByHunt.contains(kind.label())
            || scenario.faults().kinds().stream().anyMatch(fault -> fault.kind() == kind)
        ? "enabled, but in no run so far"
        : "add to --faults, or to 'run: {faults: [...]}'";
  }
}
