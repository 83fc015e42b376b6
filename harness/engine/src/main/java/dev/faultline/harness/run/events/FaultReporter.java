package dev.faultline.harness.run.events;

import dev.faultline.checkers.compat.StoredObservations;
import dev.faultline.checkers.faults.FaultAttributes;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.FaultLog;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction.ChangeAndRestart;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.PartitionShape;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Records the faults of a run in the history and the ledger, and reports them to the user. Confined
 * to the event loop.
 */
public final class FaultReporter implements FaultLog {

  /** Receives the events that affect the course of the run. */
  public interface Listener {

    Listener NONE = new Listener() {};

    /** Called before each fault is injected. */
    default void injecting() {}

    default void nodeExited(String node) {}

    /** See {@link FaultLog#version}. */
    default void version(String node, boolean upgraded, Optional<String> reported) {}

    /** Called when the run cannot continue, because a node may have been left with damaged data. */
    default void abort(String reason) {}
  }

  private final Scheduler scheduler;
  private final Recorder recorder;
  private final Consumer<String> ledger;
  private final Consumer<String> console;
  private final Listener listener;
  private final Roles roles;
  private final HaltedNodes haltedNodeCheck = new HaltedNodes();
  private final Map<String, String> activeLabelsById = new LinkedHashMap<>();
  private final Map<String, Long> appliedNanosById = new HashMap<>();
  private final Map<String, String> occasionsById = new HashMap<>();
  private final Set<String> maintenanceStepIds = new HashSet<>();
  private Optional<String> failedInjection = Optional.empty();
  private Optional<String> failedRemoval = Optional.empty();

  public FaultReporter(
      Scheduler scheduler,
      Recorder recorder,
      Consumer<String> ledger,
      Consumer<String> console,
      Listener listener,
      Roles roles) {
    this.roles = roles;
    this.scheduler = scheduler;
    this.recorder = recorder;
    this.ledger = ledger;
    this.console = console;
    this.listener = listener;
  }

  public boolean hasActiveFaults() {
    return !activeLabelsById.isEmpty();
  }

  public String describeActiveFaults() {
    return String.join(", ", activeLabelsById.values());
  }

  /** Checks the active kills and pauses against an operation that needed its node to respond. */
  public void observe(FinishedOperation finished) {
    haltedNodeCheck.countResponseFromHaltedNode(finished);
  }

  /** Describes the first fault that could not be removed, if any. */
  public Optional<String> failedRemoval() {
    return failedRemoval;
  }

  /** Describes the first fault that could not be removed or injected, if any. */
  public Optional<String> failedAction() {
    return failedRemoval.or(() -> failedInjection);
  }

  @Override
  public void injectionFailed(String error) {
    failedInjection =
        failedInjection.or(() -> Optional.of("a fault could not be injected: " + error));
  }

  @Override
  public void removalFailed(String error) {
    failedRemoval = failedRemoval.or(() -> Optional.of("a fault could not be removed: " + error));
  }

  @Override
  public void killFailed(String error) {
    listener.abort("a fault could not be injected: " + error);
  }

  @Override
  public void removing(String id) {
    haltedNodeCheck.removing(id);
  }

  @Override
  public void started(FaultRecord fault) {
    if (fault.effect() == Effect.PENDING) {
      ledger.accept("fault " + fault);
      listener.injecting();
    }
    haltedNodeCheck.onFaultStarted(fault);
    activeLabelsById.put(fault.id(), label(fault));
    Json.Obj value = toEventValue(fault);
    recordNemesisEvent(
        "start",
        maintenanceStepIds.contains(fault.id())
            ? value.with(FaultWindows.MAINTENANCE, Json.of(true))
            : value);
    console.accept(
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
    appliedNanosById.put(id, scheduler.nowNanos());
    haltedNodeCheck.applied(id, scheduler.nowNanos());
  }

  @Override
  public void stopped(FaultRecord probed) {
    FaultRecord fault = haltedNodeCheck.stopped(probed, scheduler.nowNanos());
    activeLabelsById.remove(fault.id());
    Json.Obj value = toEventValue(fault);
    recordNemesisEvent(
        "stop",
        fault.equals(probed) ? value : value.with(FaultWindows.KEPT_ANSWERING, Json.of(true)));
    console.accept(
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
    listener.nodeExited(node);
  }

  @Override
  public void version(String node, boolean upgraded, Optional<String> reported) {
    listener.version(node, upgraded, reported);
  }

  @Override
  public void corrupted(String node, Damage damage) {
    recorder.record(NemesisEvents.corrupted(scheduler.nowNanos(), node, damage));
    console.accept(node + ": " + damage.description());
  }

  @Override
  public void reportProblem(String message) {
    console.accept("fault " + message);
  }

  private void recordNemesisEvent(String function, Json.Obj value) {
    recorder.record(NemesisEvents.event(scheduler.nowNanos(), function, value));
  }

  private Json.Obj toEventValue(FaultRecord fault) {
    Map<String, Json> value = new LinkedHashMap<>();
    value.put("id", Json.of(fault.id()));
    value.put("fault", Json.of(fault.fault().kind().label()));
    value.put("targets", new Json.Array(fault.targets().stream().map(Json::of).toList()));
    value.put("effect", Json.of(fault.effect().label()));
    FaultAttributes attributes = attributes(fault);
    value.put("detail", Json.of(detail(attributes, fault.targets())));
    value.putAll(attributes.members());
    if (!fault.detail().isEmpty()) {
      value.put(StoredObservations.MEMBER, Json.of(StoredObservations.toStored(fault.detail())));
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
    return others;
  }

  private FaultAttributes attributes(FaultRecord record) {
    Fault fault = record.fault();
    Failpoint failpoint = fault.failpoint();
    boolean awaitsCall = fault.kind().isCallFault() && !isEffectiveCallFault(record);
    return new FaultAttributes(
        fault.variant().label(),
        peers(record),
        isEffectiveCallFault(record) ? record.detail() : fault.action().description(),
        fault.action().restartsTargets(),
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
