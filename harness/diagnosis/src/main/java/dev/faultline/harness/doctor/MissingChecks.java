package dev.faultline.harness.doctor;

import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.driver.HttpDriver;
import dev.faultline.harness.system.driver.NoDriver;
import dev.faultline.harness.system.driver.SqlDriver;
import dev.faultline.harness.system.model.ReplicaQuery;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeState.Field;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.plan.FaultSequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the checks that one role does not get, and how to enable each. */
record MissingChecks(RoleDescription role) {

  /**
   * Returns the missing workloads, and the missing checks of the roles that have several nodes and
   * a way to query them.
   */
  static List<Omission> of(Scenario scenario, SystemDescription system) {
    if (scenario.faults().wipeOnRestart()) {
      return List.of(new Omission("node states", "remove --wipe-on-restart"));
    }
    List<Omission> all = new ArrayList<>();
    for (Role role : system.layoutOf(scenario.cluster().nodeNames()).all()) {
      RoleDescription description = system.roleOf(role.nodes().getFirst());
      if (role.nodes().size() > 1
          && role.hasPeers()
          && !(description.driver() instanceof NoDriver)) {
        new MissingChecks(description)
            .subjectsByRemedy()
            .forEach((remedy, subjects) ->
                all.add(
                    new Omission(
                        String.join(", ", subjects)
                            + (role.name().isEmpty() ? "" : " in " + role.name()),
                        remedy)));
      }
    }
    all.addAll(missingProgressCheck(scenario, system));
    all.addAll(missingWorkloads(system));
    return Collections.unmodifiableList(all);
  }

  private static List<Omission> missingProgressCheck(Scenario scenario, SystemDescription system) {
    RoleDescription role = system.clientRole();
    boolean couldApply =
        scenario.cluster().nodes() >= FaultSequence.MIN_NODES
            && system.layoutOf(scenario.cluster().nodeNames()).supporting().isEmpty()
            && !Replication.of(role).isAsynchronous()
            && new MissingChecks(role).isDefinedInFile();
    return couldApply && !scenario.faults().requireProgress() && !Replication.usesConsensus(role)
        ? List.of(
            new Omission(
                "a healthy majority accepts writes, in hunts",
                "if any majority is a quorum, report the leader and add 'replication: consensus'"))
        : List.of();
  }

  /** An overwrite that is applied twice or out of order rarely shows, whereas an append does. */
  private static List<Omission> missingWorkloads(SystemDescription system) {
    return system.rules().isEmpty()
            && system.driver() instanceof HttpDriver http
            && !http.cumulativeWorkloads().contains("ordered-list")
        ? List.of(
            new Omission(
                "each write is applied once, in order",
                "under 'http', add 'append: POST /lists/{key} {value}'"))
        : List.of();
  }

  /** The checks that lack values share one remedy, so that a single line enables them all. */
  private Map<String, List<String>> subjectsByRemedy() {
    Replication replication = Replication.of(role);
    List<StateCheck> lacking =
        Stream.of(StateCheck.values())
            .filter(check -> replication.requires(check) && lacksValues(check))
            .toList();
    List<Field> fields =
        lacking.stream()
            .flatMap(check -> Replication.missingFields(role, check).stream())
            .distinct()
            .toList();
    Map<String, List<String>> subjects = new LinkedHashMap<>();
    for (StateCheck check : StateCheck.values()) {
      String remedy;
      if (replication.skipped().contains(check)) {
        remedy = "remove %s from 'skip-checks'".formatted(check.label());
      } else if (lacking.contains(check)) {
        remedy = howToReport(fields);
      } else if (replication.isAsynchronous() && check != StateCheck.CATCH_UP) {
        remedy = "only with 'replication: consensus'";
      } else {
        continue;
      }
      subjects.computeIfAbsent(remedy, _ -> new ArrayList<>()).add(subject(check));
    }
    return subjects;
  }

  private boolean lacksValues(StateCheck check) {
    return !Replication.missingFields(role, check).isEmpty()
        && !(check == StateCheck.CATCH_UP && role.has(ReplicaQuery.class));
  }

  private boolean isDefinedInFile() {
    return role.driver() instanceof HttpDriver || role.driver() instanceof SqlDriver;
  }

  private String subject(StateCheck check) {
    return switch (check) {
      case ONE_LEADER -> "one leader per term";
      case TERM_ORDER -> "terms never decrease";
      case HASHES -> "replicas agree during the run";
      // Only a run shows whether a driver's status or replicas have a numeric position.
      case CATCH_UP ->
          isDefinedInFile() || !Replication.of(role).requires(check)
              ? "followers catch up"
              : "followers catch up (unless the driver reports positions)";
    };
  }

  /** Returns the change that makes the nodes report {@code fields} too. */
  String howToReport(List<Field> fields) {
    if (!isDefinedInFile()) {
      return "return %s from readNodeState in a driver ('client')"
          .formatted(fields.stream().map(Field::label).collect(Collectors.joining(", ")));
    }
    boolean isHttp = role.driver() instanceof HttpDriver;
    String keys =
        fields.stream()
            .map(field ->
                field.label()
                    + (isHttp ? ": /" : ": ")
                    + field.label()
                    + (field == Field.ROLE ? ", leader: leader" : ""))
            .collect(Collectors.joining(", "));
    if (!role.driver().nodeStateFields().isEmpty()) {
      return "under 'status', add '%s'".formatted(keys);
    }
    return isHttp
        ? "under 'http', add 'status: {request: GET /status, %s}'".formatted(keys)
        : "under 'jdbc', add 'status: {query: SQL, %s}'".formatted(keys);
  }
}
