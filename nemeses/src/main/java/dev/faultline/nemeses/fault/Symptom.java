package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.CallFault;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.time.Duration;

/** The observable effect by which the harness verifies a fault when it probes the cluster. */
public sealed interface Symptom {

  /** Probes get no response on any link that the fault affects. */
  record NoResponse() implements Symptom {}

  /**
   * A probe takes at least {@code minDelay} on every affected link.
   *
   * @param payloadBytes the payload size that the probe needs to show the delay
   */
  record Delay(int payloadBytes, Duration minDelay) implements Symptom {}

  /**
   * A probe on some link fails, or takes at least half of {@code stall}.
   *
   * @param stall the duration of a stall; zero if connections are only reset
   */
  record StallOrReset(Duration stall) implements Symptom {}

  /** Every target's process is in this condition. */
  record Condition(NodeCondition condition) implements Symptom {}

  /** Reading back the clocks of every target shows this state. */
  record ClockSkew(ClockState clock) implements Symptom {}

  /** A write to the disk of every target shows this state. */
  record DiskFault(DiskState disk) implements Symptom {}

  /** The cluster reports that {@code fault} has hit a call. No probe is needed. */
  record CallHit(CallFault fault) implements Symptom {}

  /** The custom fault's probe confirms it on every target. */
  record Custom(CustomFault fault) implements Symptom {}

  /** No target responds to status queries, and probes on links from and to it get no response. */
  record Unreachable() implements Symptom {}
}
