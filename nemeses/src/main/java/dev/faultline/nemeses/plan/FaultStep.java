package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.fault.Fault;
import java.time.Duration;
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
}
