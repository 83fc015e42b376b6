package dev.faultline.harness.run.events;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.faults.FaultAttributes;
import dev.faultline.checkers.faults.FaultObservations;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.nemesis.FaultLog;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.run.events.RunEvent.Corrupted;
import dev.faultline.harness.run.events.RunEvent.FaultFailed;
import dev.faultline.harness.run.events.RunEvent.FaultStarted;
import dev.faultline.harness.run.events.RunEvent.FaultStopped;
import dev.faultline.harness.run.events.RunEvent.FoundDown;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.events.RunEvent.StopRequested;
import dev.faultline.harness.run.events.RunEvent.VersionChanged;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction.ChangeAndRestart;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.PartitionShape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Appends the actions of the nemesis to the run's log and ledger. Confined to the event loop. */
public final class FaultReporter implements FaultLog {

  private final RunLog log;
  private final Consumer<String> ledger;
  private final Roles roles;
  private final Optional<Upgrade> upgrade;
  private final HaltedNodes haltedNodeCheck = new HaltedNodes();

  private final Map<String, Long> appliedNanosById = new HashMap<>();
  private final Map<String, String> occasionsById = new HashMap<>();

  /** The active faults at which a node may exit, and the ids of those at which one has. */
  private final Map<String, FaultRecord> diskErrorsById = new HashMap<>();

  private final Set<String> restartingStepIds = new HashSet<>();
  private final Set<String> maintenanceStepIds = new HashSet<>();

  public FaultReporter(
      RunLog log, Consumer<String> ledger, Roles roles, Optional<Upgrade> upgrade) {
    this.log = log;
    this.ledger = ledger;
    this.roles = roles;
    this.upgrade = upgrade;
  }

  /** Checks the active kills and pauses against an operation that needed its node to respond. */
  public void observe(FinishedOperation finished) {
    haltedNodeCheck.countResponseFromHaltedNode(finished);
  }

  @Override
  public void injectionFailed(String error) {
    log.append(new FaultFailed(false, "a fault could not be injected: " + error));
  }

  @Override
  public void removalFailed(String error) {
    log.append(new FaultFailed(true, "a fault could not be removed: " + error));
  }

  @Override
  public void killFailed(String error) {
    log.append(new StopRequested(Cause.MACHINE, "a fault could not be injected: " + error));
  }

  @Override
  public void restarting(String node) {
    diskErrorsById.values().stream()
        .filter(fault -> fault.targets().contains(node))
        .forEach(fault -> restartingStepIds.add(fault.id()));
    log.append(new Restarting(node));
  }

  @Override
  public void removing(String id) {
    haltedNodeCheck.removing(id);
  }

  @Override
  public void started(FaultRecord fault) {
    if (fault.effect() == Effect.PENDING) {
      ledger.accept("fault " + fault);
    }
    if (fault.effect() == Effect.PENDING && fault.fault().action().disk().returnsErrors()) {
      diskErrorsById.put(fault.id(), fault);
    }
    haltedNodeCheck.onFaultStarted(fault);

    Json.Obj value = toEventValue(fault);
    if (maintenanceStepIds.contains(fault.id())) {
      value = value.with(FaultWindows.MAINTENANCE, Json.of(true));
    }
    log.append(new FaultStarted(fault.id(), label(fault), fault.effect() == Effect.PENDING, value));
    log.announce(
        maintenanceStepIds.contains(fault.id())
            ? "maintenance started: " + describeMaintenance(fault)
            : "fault injected: "
                + label(fault)
                + (occasionsById.containsKey(fault.id())
                    ? " " + occasionsById.get(fault.id())
                    : ""));
  }

  @Override
  public void triggered(String id, String occasion) {
    occasionsById.put(id, occasion);
  }

  @Override
  public void markMaintenance(String id) {
    maintenanceStepIds.add(id);
  }

  private static String describeMaintenance(FaultRecord fault) {
    return fault.fault().kind().label() + " on " + String.join(",", fault.targets());
  }

  @Override
  public void applied(String id) {
    appliedNanosById.put(id, log.scheduler().nowNanos());
    haltedNodeCheck.applied(id, log.scheduler().nowNanos());
  }

  @Override
  public void stopped(FaultRecord probed) {
    FaultRecord fault = haltedNodeCheck.stopped(probed, log.scheduler().nowNanos());

    Json.Obj value = toEventValue(fault);
    diskErrorsById.remove(fault.id());
    restartingStepIds.remove(fault.id());
    if (!fault.equals(probed)) {
      value = value.with(FaultWindows.KEPT_ANSWERING, Json.of(true));
    }
    log.append(new FaultStopped(fault.id(), value));
    log.announce(
        maintenanceStepIds.remove(fault.id())
            ? "maintenance ended: " + describeMaintenance(fault) + detailSuffix(fault)
            : endMessage(fault));
  }

  @Override
  public void healed(String id) {
    ledger.accept("healed " + id);
  }

  @Override
  public void nodeExited(String node) {
    log.append(new FoundDown(node));
  }

  @Override
  public void version(String node, boolean upgraded, Optional<String> reported) {
    String source = upgrade.map(upgraded ? Upgrade::to : Upgrade::from).orElseThrow();
    log.append(new VersionChanged(node, upgraded, source, reported));
  }

  @Override
  public void corrupted(String node, Damage damage) {
    log.append(new Corrupted(node, damage));
    log.announce(node + ": " + damage.description());
  }

  @Override
  public void reportProblem(String message) {
    log.announce("fault " + message);
  }

  private Json.Obj toEventValue(FaultRecord fault) {
    Map<String, Json> value = new LinkedHashMap<>();
    value.put("id", Json.of(fault.id()));
    value.put("fault", Json.of(fault.fault().kind().label()));
    value.put("targets", NemesisEvents.array(fault.targets()));
    value.put("effect", Json.of(fault.effect().label()));
    FaultAttributes attributes = attributes(fault);
    value.put("detail", Json.of(detail(attributes, fault.targets())));
    value.putAll(attributes.members());
    if (!fault.detail().isEmpty()) {
      value.put(FaultObservations.MEMBER, Json.of(fault.detail()));
    }
    Long appliedNanos = appliedNanosById.get(fault.id());
    if (appliedNanos != null) {
      value.put(FaultWindows.APPLIED_NANOS, Json.of(appliedNanos));
    }
    return new Json.Obj(value);
  }

  private static String label(FaultRecord fault) {
    String description = fault.fault().action().description();
    return (fault.fault().name() + " " + String.join(",", fault.targets())).strip()
        + (description.isEmpty() ? "" : " (" + description + ")");
  }

  private static boolean isEffectiveCallFault(FaultRecord fault) {
    return fault.fault().kind().isCallFault() && fault.effect() == Effect.EFFECTIVE;
  }

  private static String endMessage(FaultRecord fault) {
    if (isEffectiveCallFault(fault)) {
      return "fault ended: " + fault.detail();
    }
    if (fault.effect() == Effect.EFFECTIVE && fault.fault().action() instanceof ChangeAndRestart) {
      return "node restarted: " + label(fault); // Its change stays.
    }
    return fault.effect() == Effect.EFFECTIVE
        ? "fault healed: " + label(fault)
        : "fault ended: " + label(fault) + ", " + fault.effect().label() + detailSuffix(fault);
  }

  private static String detailSuffix(FaultRecord fault) {
    return fault.detail().isEmpty() ? "" : " (" + fault.detail() + ")";
  }

  /** Returns the nodes at the other end of a fault's links; empty if that is any node. */
  private List<String> peers(FaultRecord fault) {
    if (fault.fault().target().isEmpty() || isEffectiveCallFault(fault)) {
      return List.of();
    }
    FaultScope scope = FaultScope.of(fault.fault().spec(), roles);
    List<String> others = new ArrayList<>(scope.peers());
    if (fault.fault().variant() instanceof PartitionShape) {
      others.addAll(scope.nodes());
      others.removeAll(fault.targets());
    }
    return Collections.unmodifiableList(others);
  }

  private FaultAttributes attributes(FaultRecord record) {
    Fault fault = record.fault();
    Failpoint failpoint = fault.failpoint();
    boolean awaitsCall = fault.kind().isCallFault() && !isEffectiveCallFault(record);
    return new FaultAttributes(
        fault.variant().label(),
        peers(record),
        isEffectiveCallFault(record) ? record.detail() : fault.action().description(),
        fault.action().restartsTargets() || restartingStepIds.contains(record.id()),
        fault.action().killsTargets() && !awaitsCall,
        fault.kind() instanceof CustomFault,
        failpoint == null ? "" : failpoint.timing().label(),
        failpoint == null ? "" : failpoint.site().toString(),
        occasionsById.getOrDefault(record.id(), ""));
  }

  /** Summarizes a fault for users. Replays of stored runs compare this text. */
  private static String detail(FaultAttributes fault, List<String> targets) {
    return (fault.variant() + " " + String.join(", ", targets)).strip()
        + (fault.peers().isEmpty() ? "" : "; other end " + String.join(", ", fault.peers()))
        + (fault.description().isEmpty() ? "" : ": " + fault.description());
  }
}
