package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.NodeSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One step of a plan: a fault, the trigger that starts it, and its duration.
 *
 * @param until a condition that ends the fault earlier; {@code duration} is then the upper limit
 */
public record FaultStep(
    String id, Trigger trigger, Duration duration, Fault fault, Optional<EndCondition> until) {

  /** Creates a step that lasts for its whole duration. */
  public FaultStep(String id, Trigger trigger, Duration duration, Fault fault) {
    this(id, trigger, duration, fault, Optional.empty());
  }

  public FaultStep withTrigger(Trigger newTrigger) {
    return new FaultStep(id, newTrigger, duration, fault, until);
  }

  public FaultStep withDuration(Duration newDuration) {
    return new FaultStep(id, trigger, newDuration, fault, until);
  }

  public FaultStep withEnd(EndCondition condition) {
    return new FaultStep(id, trigger, duration, fault, Optional.of(condition));
  }

  /** Returns a copy whose fault is {@code failpoint}, on the same nodes. */
  public FaultStep withFailpoint(Failpoint failpoint) {
    Fault armed = Fault.of(failpoint, fault.nodes());
    Fault targeted = new Fault(armed.action(), armed.variant(), armed.nodes(), fault.target());
    return new FaultStep(id, trigger, duration, targeted, until);
  }

  /** Returns the protocol event that starts this step, if one does. */
  Optional<Trigger.Observed> protocolTrigger() {
    return trigger instanceof Trigger.After after
            && after.event() instanceof Trigger.Observed observed
        ? Optional.of(observed)
        : Optional.empty();
  }

  /** Returns the id of the step that this one waits for, if any. */
  Optional<String> predecessor() {
    if (!(trigger instanceof Trigger.After after)) {
      return Optional.empty();
    }
    return switch (after.event()) {
      case Trigger.FaultStarted(String step) -> Optional.of(step);
      case Trigger.FaultStopped(String step) -> Optional.of(step);
      case Trigger.MemberRequested requested -> Optional.of(requested.step());
      case Trigger.Observed observed -> Optional.ofNullable(observed.step());
      case Trigger.LeaderChanged _ -> Optional.empty();
      case Trigger.NodeRestarted _ -> Optional.empty();
    };
  }

  /** Returns the ids of the steps without which this one cannot start. */
  List<String> prerequisites() {
    List<String> ids = new ArrayList<>(predecessor().stream().toList());
    for (NodeSelector selector : fault.selectors()) {
      if (selector instanceof NodeSelector.TargetOf(String step)) {
        ids.add(step);
      }
    }
    return ids;
  }

  /** Returns whether a protocol event starts or ends this step. */
  boolean observesProtocol() {
    return protocolTrigger().isPresent()
        || until.filter(EndCondition.Observed.class::isInstance).isPresent();
  }

  /** Returns whether a request to change the membership starts this step. */
  public boolean waitsForMemberRequest() {
    return trigger instanceof Trigger.After after
        && after.event() instanceof Trigger.MemberRequested;
  }

  /** Returns whether this is a failpoint that is followed by a {@link CrashCheck}. */
  public boolean hasCrashCheck() {
    Failpoint failpoint = fault.failpoint();
    return failpoint != null && failpoint.check().isPresent();
  }
}
