package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.NodeSelector.ByState.OTHER;
import static dev.faultline.nemeses.plan.ProtocolEvent.COMMITTED;
import static dev.faultline.nemeses.plan.ProtocolEvent.ELECTED;

import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.MemberRequest;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction;
import dev.faultline.nemeses.fault.NodeSelector;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant;
import dev.faultline.nemeses.fault.Variant.Target;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Collects the steps of fault sequences, and draws the details that all sequences vary alike.
 * Lengths are given in election timeouts. A step is referred to by the selector of its target.
 */
final class SequenceSteps {
  /** The length of a fault that an event should end first. It allows for a few failed elections. */
  static final double UNTIL_EVENT = 8;

  /** The downtime of a node that is restarted at once. */
  static final double BRIEFLY = 0.02;

  private final SequencePlan.Settings settings;
  private final RandomGenerator random;
  private final Map<String, FaultStep> stepsById = new LinkedHashMap<>();
  private String idPrefix = "";

  SequenceSteps(SequencePlan.Settings settings, RandomGenerator random) {
    this.settings = settings;
    this.random = random;
  }

  /** Starts the ids of the following steps with {@code name}. */
  void begin(String name) {
    idPrefix = name + "-";
  }

  List<FaultStep> toList() {
    return List.copyOf(stepsById.values());
  }

  TargetOf add(Trigger trigger, Fault fault, double timeouts) {
    String id = idPrefix + (stepsById.size() + 1);
    stepsById.put(id, new FaultStep(id, trigger, time(timeouts), fault));
    return new TargetOf(id);
  }

  void endAt(TargetOf step, EndCondition condition) {
    stepsById.computeIfPresent(step.step(), (_, added) -> added.withEnd(condition));
  }

  void endAt(TargetOf step, ProtocolEvent event) {
    endAt(step, new EndCondition.Observed(event, null));
  }

  void endAtStartOf(TargetOf step, TargetOf next) {
    endAt(step, new EndCondition.StepStarted(next.step()));
  }

  Duration time(double timeouts) {
    return Duration.ofMillis(
        (long) Math.ceil(timeouts * (settings.electionTimeout().toNanos() / 1e6)));
  }

  @SafeVarargs
  final <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Returns a log-uniform length, from less than a round trip to half an election timeout. */
  double moment() {
    return 0.5 * Math.pow(0.01, random.nextDouble());
  }

  // Triggers.

  Trigger afterStart(TargetOf step, double timeouts) {
    return new Trigger.After(new Trigger.FaultStarted(step.step()), time(timeouts));
  }

  Trigger afterEnd(TargetOf step, double timeouts) {
    return new Trigger.After(new Trigger.FaultStopped(step.step()), time(timeouts));
  }

  Trigger atRequest(MemberRequest request, TargetOf replaced) {
    return new Trigger.After(new Trigger.MemberRequested(request, replaced.step()), Duration.ZERO);
  }

  /** Returns a trigger for the first {@code event} since {@code step} started. */
  Trigger on(ProtocolEvent event, TargetOf step) {
    return on(event, step, 0);
  }

  private Trigger on(ProtocolEvent event, TargetOf step, double delay) {
    return new Trigger.After(
        new Trigger.Observed(event, step.step(), time(UNTIL_EVENT)), time(delay));
  }

  /**
   * Returns a trigger at which the next leader has replicated nothing, a little, or just enough.
   */
  Trigger earlyInNextTerm(TargetOf step) {
    return oneOf(on(ELECTED, step), on(ELECTED, step, moment()), on(COMMITTED, step));
  }

  // Faults.

  /** Returns a partition that takes effect and heals instantly, without TCP's backoff. */
  Fault hold(PartitionShape shape, NodeSelector... nodes) {
    return new Fault(new FaultAction.Partition(LinkState.HELD), shape, texts(nodes), "");
  }

  Fault isolate(NodeSelector node) {
    return hold(PartitionShape.ISOLATE_ONE, node);
  }

  /** Returns a kill or a power loss. */
  Fault crash(NodeSelector... nodes) {
    return settings.mayLosePower() && random.nextBoolean() ? powerLoss(nodes) : kill(nodes);
  }

  /** Returns a power loss, or a kill if that is not allowed. */
  Fault powerLoss(NodeSelector... nodes) {
    return settings.mayLosePower()
        ? new Fault(StandardFault.DISK, Variant.DiskShape.LOST_WRITES, texts(nodes))
        : kill(nodes);
  }

  private Fault kill(NodeSelector... nodes) {
    Target several = nodes.length > settings.nodes() / 2 ? Target.MAJORITY : Target.MINORITY;
    return new Fault(StandardFault.KILL, nodes.length == 1 ? Target.ONE : several, texts(nodes));
  }

  /** Returns a fault that makes the others replace {@code leader}. */
  Fault depose(NodeSelector leader) {
    Fault withMinority =
        settings.minority() > 1
            ? hold(PartitionShape.MAJORITY_MINORITY, leader, OTHER)
            : isolate(leader);
    return oneOf(
        isolate(leader),
        withMinority,
        withMinority,
        hold(PartitionShape.MUTE, leader),
        crash(leader));
  }

  Fault remove(NodeSelector node) {
    return new Fault(StandardFault.MEMBER, Target.ONE, texts(node));
  }

  /** Returns an optional failpoint. A crash replaces a power loss that is not allowed. */
  Fault failpoint(Action action, Timing timing, SiteCall call, int number, NodeSelector node) {
    Action allowed =
        action == Action.POWER_LOSS && !settings.mayLosePower() ? Action.CRASH : action;
    SitePattern site =
        call == SiteCall.SEND
            ? new SitePattern(call, "peer", List.of(), "")
            : SitePattern.any(call);
    return Fault.of(
        new Failpoint(allowed, timing, site, number, /* isOptional= */ true), texts(node));
  }

  /**
   * Returns an optional stall before a lock in any function whose name matches {@code glob}. Only
   * Linux programs have such sites, so no other step may depend on it.
   */
  Fault stallAtLock(String glob, int number, NodeSelector node) {
    SitePattern site = new SitePattern(SiteCall.LOCK, "*", List.of(glob), "");
    return Fault.of(
        new Failpoint(Action.STALL, Timing.BEFORE, site, number, /* isOptional= */ true),
        texts(node));
  }

  static NodeSelector[] several(int count, NodeSelector selector) {
    return Collections.nCopies(count, selector).toArray(NodeSelector[]::new);
  }

  private static List<String> texts(NodeSelector... nodes) {
    return Stream.of(nodes).map(NodeSelector::text).toList();
  }
}
