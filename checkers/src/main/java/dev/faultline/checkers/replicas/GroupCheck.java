package dev.faultline.checkers.replicas;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Passes the samples of one group to its checks, except for those that a fault makes meaningless.
 */
final class GroupCheck {

  /**
   * Any other kind of fault is assumed to restart nodes, so that a new kind causes no false alarm.
   */
  private static final Set<String> FAULTS_WITHOUT_RESTART =
      Set.of("partition", "pause", "slow", "lossy", "reset", "bandwidth", "slice", "disconnect");

  private static final String MEMBER_FAULT = "member";

  private final History history;
  private final FaultWindows faults;
  private final SampledGroup group;
  private final TermChecks terms;

  /** The same checks without allowances for faults, which show what those have excused. */
  private final TermChecks strictTerms;

  private final HashComparison hashes;

  /** From this event on, a node may have lost votes and committed entries, which affects all. */
  private final int corruptionEvent;

  /** From this event on, nodes may compute their hashes in different ways. */
  private final int upgradeEvent;

  private final int idleEvent;
  private final Map<String, List<Integer>> eventsByNode = new HashMap<>();

  /** The replaced nodes that have not yet followed a leader, and may form a separate cluster. */
  private final Set<String> joining = new HashSet<>();

  private final List<String> missingFields = new ArrayList<>();
  private final Set<String> nodesWithData = new HashSet<>();
  private int checked;

  GroupCheck(History history, SampledGroup group) {
    this.history = history;
    this.faults = FaultWindows.of(history);
    this.group = group;
    this.terms = new TermChecks(history, group.nodes().size() > 1);
    this.strictTerms = new TermChecks(history, false);
    this.hashes = new HashComparison(history);
    this.corruptionEvent = firstEventOf("corrupt");
    this.upgradeEvent = firstEventOf("upgrade");
    this.idleEvent =
        faults
            .phase(Phase.RECOVERED)
            .flatMap(_ -> faults.phase(Phase.FINAL))
            .map(Phase::event)
            .orElse(Integer.MAX_VALUE);
  }

  private int firstEventOf(String kind) {
    return faults.windows().stream()
        .filter(fault ->
            fault.fault().equals(kind) && !Collections.disjoint(fault.targets(), group.nodes()))
        .mapToInt(FaultWindow::startEvent)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  CheckOutcome check() {
    missingFields.addAll(group.fields());
    for (int event = 0; event < history.size(); event++) {
      if (history.process(event) == Event.NEMESIS
          && history.f(event).equals(StateSample.FUNCTION)
          && history.value(event) instanceof Json.Obj value
          && group.nodes().contains(Members.text(value, "node"))) {
        missingFields.removeAll(value.members().keySet());
        if (Members.number(value, "applied") > 0) {
          nodesWithData.add(Members.text(value, "node"));
        }
        if (event < corruptionEvent) {
          add(new Observation(event, StateSample.of(value)));
          checked++;
        }
      }
    }
    List<Finding> findings =
        group.checks().stream().flatMap(check -> violationOf(check).stream()).toList();
    return new CheckOutcome(findings, prefix() + summary(checked), null);
  }

  private String prefix() {
    return group.role().isEmpty() ? "" : group.role() + ": ";
  }

  /** Returns the evidence for each property, after {@link #check}. Findings override it. */
  List<Property> properties() {
    List<Property> properties = new ArrayList<>();
    properties.add(
        missingFields.isEmpty()
            ? Property.held(ReplicaChecker.STATES, checked)
            : Property.notShown(
                ReplicaChecker.STATES,
                Cause.CONFIGURATION,
                "%sno node ever reported a usable '%s'; correct it under 'status' in the system file, or in the driver"
                    .formatted(prefix(), missingFields.getFirst())));
    properties.add(
        Property.notShown(
            prefix() + "node states between polls",
            Cause.UNCHECKED,
            "only samples of %s were seen; %s"
                .formatted(String.join(", ", group.nodes()), summary(checked))));
    if (group.nodes().size() > 1 && group.checks().contains(StateCheck.HASHES)) {
      properties.add(
          hashes.comparedPositions() > 0
              ? Property.held(ReplicaChecker.AGREE, hashes.comparedPositions())
              : Property.notShown(
                  ReplicaChecker.AGREE,
                  Cause.RARE,
                  prefix() + "no two nodes reported a hash for the same position"));
    }
    // Without recovery there was no wait, which the property "recovery" accounts for.
    if (group.nodes().size() > 1
        && group.checks().contains(StateCheck.CATCH_UP)
        && missingFields.isEmpty()
        && idleEvent < history.size()) {
      properties.add(Property.held(ReplicaChecker.CATCH_UP, group.nodes().size()));
      for (String node : group.nodes()) {
        if (!nodesWithData.isEmpty() && !nodesWithData.contains(node)) {
          properties.add(
              Property.notShown(
                  node + " catches up",
                  Cause.UNCHECKED,
                  "it stayed at position 0, as a witness may"));
        }
      }
    }
    return properties;
  }

  /**
   * Returns a warning about the first excused violation of each term check, after {@link #check}.
   */
  List<Finding> warnings() {
    List<Finding> excused = new ArrayList<>();
    if (group.checks().contains(StateCheck.TERM_ORDER) && terms.decreasedTerm().isEmpty()) {
      strictTerms.decreasedTerm().ifPresent(excused::add);
    }
    if (group.checks().contains(StateCheck.ONE_LEADER) && terms.twoLeaders().isEmpty()) {
      strictTerms.twoLeaders().ifPresent(excused::add);
    }
    return excused.stream()
        .map(each ->
            new Finding(
                Finding.Severity.WARNING,
                each.claim()
                    + "; not a violation, because a fault or maintenance may have restarted or reset a node",
                null,
                each.events(),
                List.of()))
        .toList();
  }

  private Optional<Finding> violationOf(StateCheck check) {
    return switch (check) {
      case ONE_LEADER -> terms.twoLeaders();
      case TERM_ORDER -> terms.decreasedTerm();
      case HASHES -> hashes.finish();
      case CATCH_UP -> Optional.empty(); // Recorded as a ReplicaLag.
    };
  }

  private String summary(int samples) {
    return Plurals.of(samples, "node state")
        + " checked"
        + (corruptionEvent < history.size() ? " before the first corruption" : "")
        + (group.checks().contains(StateCheck.HASHES)
            ? ", hashes compared at "
                + Plurals.of(hashes.comparedPositions(), "position")
                + (upgradeEvent < history.size() ? " before the upgrade" : "")
            : "");
  }

  private void add(Observation now) {
    String node = now.node();
    if (!now.sample().isLeader() && !now.sample().isCandidate()) {
      joining.remove(node);
    }
    if (now.sample().mayHaveRestarted()) {
      terms.restart(node);
    }
    // Answers can be delayed. The previous one is only known to be newer than the one before it.
    List<Integer> events = eventsByNode.computeIfAbsent(node, _ -> new ArrayList<>());
    int since = events.size() < 2 ? 0 : events.get(events.size() - 2);
    events.add(now.event());
    for (FaultWindow fault : faults.windows()) {
      if (fault.isActiveBetween(since, now.event())) {
        allowFor(fault, node);
      }
    }
    if (joining.contains(node)) {
      return;
    }
    terms.add(now);
    strictTerms.add(now);
    if (now.event() < upgradeEvent && !group.asynchronous()) {
      hashes.add(now);
    }
    if (now.event() < upgradeEvent && now.event() > idleEvent) {
      hashes.addIdle(now);
    }
  }

  private void allowFor(FaultWindow fault, String node) {
    boolean isTarget = fault.targets().contains(node);
    if (Members.member(history.value(fault.startEvent()), FaultWindows.MAINTENANCE)
        .equals(Json.of(true))) {
      // It must preserve durable terms and votes, but may restart a node or compact hashed data.
      terms.restart(node);
      hashes.reset();
    } else if (fault.attributes().custom()) { // It may do anything, such as restore a backup.
      terms.reset();
      hashes.reset();
    } else if (fault.fault().equals(MEMBER_FAULT) && isTarget) {
      terms.reset();
      joining.add(node);
    } else if (fault.fault().equals("kill")
        ? isTarget
        : !FAULTS_WITHOUT_RESTART.contains(fault.fault())) {
      terms.restart(node);
    }
  }
}
