package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.MemberRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The condition that starts a step of a plan. */
public sealed interface Trigger {

  /**
   * Starts a step at a fixed time.
   *
   * @param sinceStart the time since the plan began, after the first successful operation
   */
  record At(Duration sinceStart) implements Trigger {}

  /** Starts a step once, {@code delay} after the first occurrence of {@code event}. */
  record After(Event event, Duration delay) implements Trigger {}

  /** An event that can be observed while a plan runs. */
  sealed interface Event {}

  /**
   * A leader was observed that differs, in its node or its term, from the leader when the plan
   * began.
   */
  record LeaderChanged() implements Event {}

  record FaultStarted(String step) implements Event {}

  /** A step's fault was healed or skipped. */
  record FaultStopped(String step) implements Event {}

  /** A request is about to be sent for the node that {@code step} replaces. */
  record MemberRequested(MemberRequest request, String step) implements Event {}

  /** A killed node was restarted; any node if {@code node} is null. */
  record NodeRestarted(@Nullable String node) implements Event {}

  /**
   * A protocol event occurred.
   *
   * @param step the step whose start begins the wait; null to wait from the start of the plan
   * @param within how long the wait lasts
   */
  record Observed(ProtocolEvent event, @Nullable String step, Duration within) implements Event {
    static final Duration DEFAULT_WAIT = Duration.ofSeconds(5);
  }
}
