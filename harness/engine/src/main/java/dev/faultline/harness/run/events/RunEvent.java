package dev.faultline.harness.run.events;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.nemeses.Damage;
import java.util.List;
import java.util.Optional;

/** Something that happened in a run. Clients, faults, probes and exits append these to its log. */
public sealed interface RunEvent {

  /** An event that the history stores. The others only steer the run, or inform the user. */
  sealed interface Stored extends RunEvent {}

  /** The invocation or completion of a client's operation, or of a test command. */
  record ClientEvent(Event event) implements Stored {}

  /** Follows the {@link ClientEvent} of a completion, with the typed operation and outcome. */
  record Completed(FinishedOperation operation) implements RunEvent {}

  /** A program has reported an assertion. */
  record Asserted(Assertion assertion) implements Stored {}

  /** The result of a probe, in the format of the checker that reads {@code function}. */
  record Observed(String function, Json value) implements Stored {}

  /** The workload begins, with the planned kinds of fault and the operations per second. */
  record MainPhaseBegan(List<String> faults, double rate, List<String> triggeredSteps)
      implements Stored {}

  /** Another {@linkplain dev.faultline.checkers.faults.Phase phase} begins. */
  record PhaseBegan(String phase) implements Stored {}

  /** The cluster has recovered, {@code nanos} after healing began. */
  record Recovered(long nanos) implements Stored {}

  /** The run has given up waiting for recovery, in these circumstances. */
  record Unrecovered(
      String unmetCondition,
      String failedFault,
      long schedulingDelayNanos,
      double tasksPerProcessor)
      implements Stored {}

  /** Asks the runner to stop the run. Only the first request counts. */
  record StopRequested(Cause cause, String reason) implements RunEvent {}

  /** The run was stopped early, and does not wait for recovery. */
  record Stopped(Cause cause, String reason) implements Stored {}

  /** The last phase is over, whether or not the run was stopped. */
  record Ended() implements RunEvent {}

  /** A fault is about to be injected, or else was skipped. */
  record FaultStarted(String id, String label, boolean isInjected, Json value) implements Stored {}

  /** A fault has been removed, although that is not verified yet. */
  record FaultStopped(String id, Json value) implements Stored {}

  /** A fault could not be injected or removed, so the state of the cluster is uncertain. */
  record FaultFailed(boolean isRemoval, String reason) implements RunEvent {}

  /** A node is down, and is about to start again. */
  record Restarting(String node) implements RunEvent {}

  /** Simulated nodes have lost power for a moment. */
  record PowerFailed(List<String> nodes) implements Stored {}

  /** A node runs the program, image or version number that the user gave as {@code source}. */
  record VersionChanged(String node, boolean upgraded, String source, Optional<String> reported)
      implements Stored {}

  /** A fault has damaged a file of a node. */
  record Corrupted(String node, Damage damage) implements Stored {}

  /** Whether any restarted node is still repeating its setup steps. */
  record SetupChanged(boolean isRunning) implements RunEvent {}

  /** The cluster has reported an exit, which becomes {@link Crashed} or {@link Refused}. */
  record ExitReported(NodeExit exit) implements RunEvent {}

  /** The nemesis has found a node down. The cluster may not have reported the exit yet. */
  record FoundDown(String node) implements RunEvent {}

  /** A node has exited unexpectedly. */
  record Crashed(NodeExit exit) implements Stored {}

  /** A node has exited after a "corruption" or a "rollback", which is allowed. */
  record Refused(NodeExit exit, String after) implements Stored {}

  /** The answers to a poll for the leader. */
  record Polled(StatusPoll poll) implements RunEvent {}

  /** A new leader was observed. It lacks a term if it reports none, or its predecessor's. */
  record Elected(StatusPoll.Status leader, boolean lacksTerm) implements Stored {}

  /** A former leader no longer claims leadership, which may be long after it was replaced. */
  record Deposed(StatusPoll.Status leader) implements Stored {}

  /** Whether a wait for progress now reduces the load. */
  record LoadReduced(boolean isReduced) implements RunEvent {}

  /** A message for the user. */
  record Notice(String message) implements RunEvent {}
}
