package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.fault.Fault;
import java.time.Duration;

/** One step of a plan: a fault, the trigger that starts it, and its duration. */
public record FaultStep(String id, Trigger trigger, Duration duration, Fault fault) {}
