package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.fault.FaultAction;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.NodeSelector;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A schedule of which faults are injected, when and for how long. It is complete before a run
 * starts. Immutable.
 */
public record FaultPlan(List<FaultStep> steps) {

  /** A plan without faults. */
  public static final FaultPlan EMPTY = new FaultPlan(List.of());

  public FaultPlan {
    steps = List.copyOf(steps);
  }

  /**
   * Returns the kinds of fault in this plan: built-in kinds in declaration order, then custom kinds
   * in order of appearance.
   */
  public Set<FaultKind> kinds() {
    Set<FaultKind> planned = new LinkedHashSet<>();
    steps.forEach(step -> planned.add(step.fault().kind()));
    Set<FaultKind> kinds = new LinkedHashSet<>(List.of(StandardFault.values()));
    kinds.retainAll(planned);
    kinds.addAll(planned);
    return kinds;
  }

  /**
   * Returns the kinds of fault that must take effect for a run to be valid: those of all steps,
   * except optional failpoints and the later steps of a sequence, whose events need not occur.
   */
  public Set<FaultKind> requiredKinds() {
    return new FaultPlan(
            steps.stream()
                .filter(step -> !isOptionalFailpoint(step) && !continuesSequence(step))
                .toList())
        .kinds();
  }

  /**
   * Returns the ids of the steps that continue a sequence, if the cluster reacts as they expect.
   */
  public List<String> triggeredSteps() {
    return steps.stream().filter(FaultPlan::continuesSequence).map(FaultStep::id).toList();
  }

  private static boolean continuesSequence(FaultStep step) {
    return step.predecessor().isPresent() && !step.fault().selectors().isEmpty();
  }

  private static boolean isOptionalFailpoint(FaultStep step) {
    Failpoint failpoint = step.fault().failpoint();
    return failpoint != null && failpoint.isOptional();
  }

  /** Returns whether a step may make a node's calls fail with ENOSPC. */
  public boolean mayFillDisks() {
    return steps.stream().anyMatch(step -> !step.fault().action().disk().equals(DiskState.HEALTHY))
        || steps.stream()
            .map(step -> step.fault().failpoint())
            .anyMatch(failpoint -> failpoint != null && failpoint.failsWithFullDisk());
  }

  /** Returns the capabilities that a cluster of size {@code nodes} needs to execute this plan. */
  public Set<Capability> requiredCapabilities(int nodes) {
    Set<Capability> needed = EnumSet.noneOf(Capability.class);
    steps.forEach(step -> needed.addAll(requiredCapabilities(step, nodes)));
    return needed;
  }

  private static Set<Capability> requiredCapabilities(FaultStep step, int nodes) {
    Set<Capability> needed =
        step.fault().kind().requiredCapabilities(step.fault().variant(), nodes);
    needed.addAll(capabilitiesBeyondKind(step));
    return needed;
  }

  private static Set<Capability> capabilitiesBeyondKind(FaultStep step) {
    Set<Capability> needed = EnumSet.noneOf(Capability.class);
    if (waitsForLeader(step)) {
      needed.add(Capability.LEADER);
    }
    if (step.observesProtocol()
        || step.waitsForMemberRequest()
        || step.fault().action().linkState().holds()) {
      needed.add(Capability.HOLD);
    }
    return needed;
  }

  /** Returns whether a step needs to know the leader in order to start or to end. */
  static boolean waitsForLeader(FaultStep step) {
    return startsOnLeaderChange(step)
        || step.observesProtocol()
        || step.fault().selectors().contains(NodeSelector.ByState.LEADER)
        || step.fault().selectors().contains(NodeSelector.ByState.FOLLOWER)
        || step.until().filter(EndCondition.OtherLeader.class::isInstance).isPresent();
  }

  private static boolean startsOnLeaderChange(FaultStep step) {
    return step.trigger() instanceof Trigger.After after
        && after.event() instanceof Trigger.LeaderChanged;
  }

  public boolean waitsForLeaderChange() {
    return steps.stream().anyMatch(FaultPlan::startsOnLeaderChange);
  }

  /** Returns whether a step lasts until a number of writes has been acknowledged. */
  public boolean waitsForWrites() {
    return steps.stream()
        .flatMap(step -> step.until().stream())
        .anyMatch(EndCondition.Writes.class::isInstance);
  }

  /**
   * Returns this plan without the steps named {@code ids}, and without those that cannot start
   * without them. A step whose end refers to a removed step lasts for its whole duration.
   */
  public FaultPlan withoutSteps(Collection<String> ids) {
    List<FaultStep> remaining = new ArrayList<>();
    List<String> orphans = new ArrayList<>();
    for (FaultStep step : steps) {
      if (ids.contains(step.id())) {
        continue;
      }
      if (step.prerequisites().stream().anyMatch(ids::contains)) {
        orphans.add(step.id());
      }
      boolean losesEnd = step.until().map(EndCondition::step).filter(ids::contains).isPresent();
      remaining.add(
          losesEnd
              ? new FaultStep(step.id(), step.trigger(), step.duration(), step.fault())
              : step);
    }
    FaultPlan smaller = new FaultPlan(remaining);
    return orphans.isEmpty() ? smaller : smaller.withoutSteps(orphans);
  }

  /** Returns this plan with every step ending as soon as {@code condition} holds. */
  public FaultPlan withEnd(EndCondition condition) {
    return new FaultPlan(steps.stream().map(step -> step.withEnd(condition)).toList());
  }

  /**
   * Checks that this plan can be executed on a cluster, before anything is started.
   *
   * @throws PlanException if a step is invalid or unsupported; the message names the step
   */
  public void check(List<String> nodes, SupportedFaults supported) {
    Set<String> allStepIds = new LinkedHashSet<>();
    for (FaultStep step : steps) {
      if (!allStepIds.add(step.id())) {
        throw new PlanException("two steps have the id '" + step.id() + "'", "Rename one of them.");
      }
    }
    for (FaultStep step : steps) {
      try {
        checkStep(step, allStepIds, nodes, supported);
        checkMemberRequest(step);
      } catch (PlanException e) {
        throw new PlanException("step " + step.id() + ": " + e.getMessage(), e.remedy());
      }
    }
    // The nodes that get clients are replicas of each other, even as separate Compose services.
    List<Role> supporting = supported.roles().supporting();
    requireOnlyMinorityCorrupted(supporting.isEmpty() ? nodes : supported.roles().clientNodes());
    supporting.forEach(role -> requireOnlyMinorityCorrupted(role.nodes()));
    for (StandardFault kind : List.of(StandardFault.UPGRADE, StandardFault.CORRUPT)) {
      // Both rely on a fixed set of members: one for its minority, and the other to know when no
      // member of the original version is left.
      if (kinds().contains(kind) && kinds().contains(StandardFault.MEMBER)) {
        throw new PlanException(
            kind.label() + " cannot be combined with member", "Test them in separate runs.");
      }
    }
  }

  /** Returns the nodes that the steps of {@code kind} name. */
  public Set<String> nodesOf(FaultKind kind) {
    Set<String> nodes = new LinkedHashSet<>();
    steps.stream()
        .filter(step -> step.fault().kind().equals(kind))
        .forEach(step -> nodes.addAll(step.fault().nodes()));
    return nodes;
  }

  private void requireOnlyMinorityCorrupted(List<String> replicas) {
    Set<String> damaged = nodesOf(StandardFault.CORRUPT);
    damaged.retainAll(replicas);
    int max = (replicas.size() - 1) / 2;
    if (!damaged.isEmpty() && damaged.size() > max) {
      throw new PlanException(
          "the plan corrupts the data of %s, which is not a minority of %s"
              .formatted(String.join(", ", damaged), String.join(", ", replicas)),
          "All corrupt steps together must leave a majority of the replicas undamaged.");
    }
  }

  private static void checkStep(
      FaultStep step, Set<String> allStepIds, List<String> nodes, SupportedFaults supported) {
    FaultSpec spec = step.fault().spec();
    if (spec.target().isEmpty()) {
      supported.require(spec, requiredCapabilities(step, nodes.size()));
      step.fault().check(nodes);
    } else {
      List<String> targetNodes = FaultScope.of(spec, supported.roles()).nodes();
      supported.require(spec);
      supported.require(spec, capabilitiesBeyondKind(step));
      step.fault().check(targetNodes);
    }
    if (spec.kind().isCallFault() && step.until().isPresent()) {
      throw new PlanException(
          "'until' does not apply to " + spec + ", which ends with its call", "Remove it.");
    }
    if (!step.duration().isPositive()) {
      throw new PlanException("its duration must be greater than zero", "For example, use 5s.");
    }
    for (String id : step.prerequisites()) {
      checkTriggerReference("step", id, step.id(), allStepIds);
    }
    step.until()
        .map(EndCondition::step)
        .ifPresent(id -> checkTriggerReference("step", id, "", allStepIds));
    if (step.trigger() instanceof Trigger.After after
        && after.event() instanceof Trigger.NodeRestarted(var node)
        && node != null) {
      checkTriggerReference("node", node, "", nodes);
    }
    checkSelectors(step);
  }

  private void checkMemberRequest(FaultStep step) {
    if (step.trigger() instanceof Trigger.After(Trigger.MemberRequested event, Duration _)
        && steps.stream()
            .noneMatch(other ->
                other.id().equals(event.step()) && other.fault().kind() == StandardFault.MEMBER)) {
      throw new PlanException(
          "step '" + event.step() + "' does not replace a member",
          "Name a step with the fault member.");
    }
  }

  private static void checkSelectors(FaultStep step) {
    List<NodeSelector> selectors = step.fault().selectors();
    if (!selectors.isEmpty() && step.fault().action() instanceof FaultAction.ChangeAndRestart) {
      throw new PlanException(
          step.fault().name() + " cannot choose its node during the run", "Name the node.");
    }
    Optional<ProtocolEvent> event = step.protocolTrigger().map(Trigger.Observed::event);
    if (selectors.contains(NodeSelector.ByState.EVENT) && event.isEmpty()) {
      throw new PlanException(
          "@event needs a protocol event",
          "Start the step after campaigning, voted, elected or committed.");
    }
    if (selectors.contains(NodeSelector.ByState.PEER)
        && event.filter(ProtocolEvent::hasPeer).isEmpty()) {
      throw new PlanException(
          "@peer needs an event between two nodes", "Start the step after campaigning or voted.");
    }
  }

  private static void checkTriggerReference(
      String referenceKind, String name, String ownStepId, Collection<String> knownNames) {
    if (name.equals(ownStepId)) {
      throw new PlanException("it waits for itself", "Name another step.");
    }
    if (!knownNames.contains(name)) {
      throw new PlanException(
          "it waits for %s '%s', which does not exist%s"
              .formatted(referenceKind, name, NearestName.hint(name, List.copyOf(knownNames))),
          "Choose one of " + String.join(", ", knownNames) + ".");
    }
  }

  /** Returns the ids of the steps that are due only after a run of {@code duration} has ended. */
  public List<String> stepsDueAfter(Duration duration) {
    return steps.stream()
        .filter(
            step -> step.trigger() instanceof Trigger.At(Duration at) && at.compareTo(duration) > 0)
        .map(FaultStep::id)
        .toList();
  }
}
