package dev.faultline.nemeses.plan;

import static dev.faultline.nemeses.fault.NodeSelector.ByState.EVENT;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.FOLLOWER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.LEADER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.OTHER;
import static dev.faultline.nemeses.fault.NodeSelector.ByState.PEER;
import static dev.faultline.nemeses.plan.ProtocolEvent.CAMPAIGNING;
import static dev.faultline.nemeses.plan.ProtocolEvent.COMMITTED;
import static dev.faultline.nemeses.plan.ProtocolEvent.ELECTED;
import static dev.faultline.nemeses.plan.ProtocolEvent.VOTED;

import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.NodeSelector;
import dev.faultline.nemeses.fault.NodeSelector.TargetOf;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Generates chains in which any event can trigger any fault on any related node. */
record GeneratedChains(
    SequenceSteps steps, SequencePlan.Settings settings, RandomGenerator random) {
  /** The election timeouts that a failover usually takes. */
  private static final double FAILOVER = 2;

  /** Adds one chain, and returns about how many election timeouts it takes. */
  double chain(Trigger start) {
    boolean deposesLeader = random.nextInt(3) > 0;
    TargetOf last = steps.add(start, outage(deposesLeader ? LEADER : FOLLOWER), 2 * FAILOVER);
    List<NodeSelector> earlier = new ArrayList<>(List.of(last));
    double elapsed = 0;
    double end = 2 * FAILOVER;
    for (int remaining = random.nextInt(1, 5); remaining > 0; remaining--) {
      List<NodeSelector> related =
          new ArrayList<>(List.of(OTHER, earlier.get(random.nextInt(earlier.size()))));
      NodeSelector leader = LEADER;
      Trigger trigger;
      double delay = deposesLeader ? FAILOVER : steps.oneOf(steps.moment(), 1.0, 1.0);
      elapsed += delay;
      if (deposesLeader) { // Otherwise no election would follow.
        ProtocolEvent event = steps.oneOf(CAMPAIGNING, VOTED, ELECTED, ELECTED, COMMITTED);
        trigger = steps.on(event, last);
        related.addAll(List.of(EVENT, EVENT, event.hasPeer() ? PEER : EVENT));
        leader = event == VOTED ? PEER : EVENT;

      } else {
        trigger = steps.afterStart(last, delay);
        related.addAll(List.of(LEADER, LEADER));
      }
      NodeSelector node = related.get(random.nextInt(related.size()));
      boolean isOutage = random.nextInt(3) > 0;
      deposesLeader = isOutage && node.equals(leader);
      double length =
          deposesLeader ? 2 * FAILOVER : steps.oneOf(SequenceSteps.BRIEFLY, 0.5, FAILOVER);
      TargetOf next = steps.add(trigger, isOutage ? outage(node) : disturbance(node), length);
      // Overlapping faults usually leave no majority, but one that ends at once has no effect.
      if (delay >= 1 && random.nextInt(4) > 0) {
        steps.endAtStartOf(last, next);
        end = elapsed;
      }
      end = Math.max(end, elapsed + length);
      earlier.add(next);
      last = next;
    }
    return random.nextInt(3) > 0
        ? end
        : end + steps.oneOf(FollowUp.values()).add(last, steps, settings, random);
  }

  /** Returns a fault that makes the others give up on {@code node}. */
  private Fault outage(NodeSelector node) {
    return steps.oneOf(
        steps.isolate(node),
        steps.hold(PartitionShape.MUTE, node),
        LivenessSequences.cutOff(node),
        new Fault(StandardFault.PAUSE, Target.ONE, List.of(node.text())),
        steps.crash(node));
  }

  /** Returns a fault that {@code node} may get over without an election. */
  private Fault disturbance(NodeSelector node) {
    int call = random.nextInt(1, 3);
    return steps.oneOf(
        steps.hold(PartitionShape.DEAF, node),
        steps.failpoint(Action.STALL, Timing.BEFORE, SiteCall.FSYNC, call, node),
        steps.failpoint(Action.STALL, Timing.BEFORE, SiteCall.SEND, call, node),
        steps.failpoint(Action.ERROR, Timing.BEFORE, SiteCall.SEND, call, node),
        steps.failpoint(Action.POWER_LOSS, Timing.DURING, SiteCall.FSYNC, call, node),
        steps.failpoint(Action.POWER_LOSS, Timing.AFTER, SiteCall.SEND, call, node));
  }
}
