package dev.faultline.harness.nemesis;

/** The execution of one step of a fault plan. Confined to the event loop. */
sealed interface Step permits StepRun, CallFaultRun, RestartRun, FailpointRun {
  FaultRecord record();

  boolean ended();

  /** Begins the step, unless it has already begun or ended. */
  void strike();

  /** Ends the step because all faults are being healed. The caller restores the links and nodes. */
  void abort();
}
