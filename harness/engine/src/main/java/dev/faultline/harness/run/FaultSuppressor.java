package dev.faultline.harness.run;

import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.system.NodeEvent;
import org.jspecify.annotations.Nullable;

/**
 * A tracer that suppresses some of the simulator's random faults, and ignores all events.
 *
 * @param kind null for every kind. The power losses that remain still discard unsynced writes.
 * @param only the one fault to suppress; null for all of that kind. A thread stall is suppressed
 *     with the later ones in its function, which would trigger the same race.
 * @param fromNanos the simulator's time before which nothing is suppressed
 */
public record FaultSuppressor(
    InjectedFault.@Nullable Kind kind, @Nullable InjectedFault only, long fromNanos)
    implements Tracer {
  public FaultSuppressor(InjectedFault.Kind kind, @Nullable InjectedFault only) {
    this(kind, only, 0);
  }

  @Override
  public boolean allows(InjectedFault fault) {
    if (fault.nanos() < fromNanos) {
      return true;
    }
    if (kind == null) {
      return fault.kind() == InjectedFault.Kind.LOST_WRITE;
    }
    if (only != null && kind == InjectedFault.Kind.THREAD_STALL) {
      return fault.kind() != kind
          || fault.nanos() < only.nanos()
          || !fault.subject().equals(only.subject());
    }
    return only == null ? fault.kind() != kind : !only.equals(fault);
  }

  @Override
  public void onEvent(NodeEvent event) {}
}
