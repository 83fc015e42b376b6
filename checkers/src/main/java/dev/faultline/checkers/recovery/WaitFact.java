package dev.faultline.checkers.recovery;

import dev.faultline.checkers.faults.Fact;
import java.util.List;
import java.util.Optional;

/** The facts of the waits for recovery and progress, which {@link Liveness} evaluates. */
public interface WaitFact extends Fact {

  /** Declares a kind of operation, with the level of service that its success shows. */
  record Declared(String name, boolean isReadOnly, ServiceLevel level) implements WaitFact {}

  /** The answers of some nodes to an operation that the history does not otherwise show. */
  record Probes(Declared operation, List<Reply> replies) {}

  /** The nodes report no status, so their service before the faults is the control. */
  record BaselineBegan(List<String> nodes, boolean passedHealthCheck) implements WaitFact {}

  /** The probes before the first fault. */
  record BaselineProbes(Probes probes) implements WaitFact {}

  /** The conditions of a recovery, in the order in which they are awaited. */
  enum Stage {
    /** The roles without clients are as ready as they were at the start. */
    READY,
    /** The nodes with clients have caught up, or serve as they did before the faults. */
    SERVING,
    /** The leader accepts a write. Only awaited if its status shows no progress. */
    WRITING
  }

  /** The run begins to wait for a stage of the recovery of {@code nodes}. */
  record WaitBegan(Stage stage, List<String> nodes, long timeoutNanos) implements WaitFact {}

  /** A poll of the roles without clients. */
  record Readiness(List<RoleHealth> roles) implements WaitFact {}

  /** A poll of the nodes, which must have applied {@code index}. */
  record RecoveryPoll(StatusPoll poll, long index) implements WaitFact {}

  /** A probe of all nodes, and possibly a read through those that failed it. */
  record NodeProbes(long sentNanos, List<Probes> rounds) implements WaitFact {}

  /** The positions of the nodes before a probe of the leader. */
  record LeaderPoll(Positions positions) implements WaitFact {}

  /** A probe of the leader, or of all nodes if there is none. */
  record LeaderProbes(Probes probes) implements WaitFact {}

  /** The wait for recovery threw an exception, or the driver reported a client error. */
  record ClientError(String message) implements WaitFact {}

  /** Progress will be checked, which gives the cluster {@code limitNanos} to show some. */
  record ProgressBegan(
      long limitNanos, long electionTimeoutNanos, long probeTimeoutNanos, boolean checksCatchUp)
      implements WaitFact {}

  /**
   * The nodes that the faults leave running and connected; none if they cannot be a quorum.
   *
   * @param voters the nodes that are known to vote
   * @param changedNanos when the faults last changed
   * @param requiredNanos since when progress is required; empty until a probe has succeeded and all
   *     nodes know the members
   */
  record Majority(
      List<String> nodes,
      List<String> unreachable,
      List<String> voters,
      List<String> nonVoters,
      long changedNanos,
      Optional<Long> requiredNanos)
      implements WaitFact {}

  /** The fault plan waits for progress, or continues. */
  record PlanPaused(boolean isPaused) implements WaitFact {}

  /** A poll during the main phase, with the nodes that may hold no data. */
  record ProgressPoll(StatusPoll poll, List<String> witnesses) implements WaitFact {}

  /** The answer to a write during the main phase. */
  record ProgressProbe(Reply reply) implements WaitFact {}

  /** Progress is no longer checked. */
  record ProgressEnded() implements WaitFact {}

  /** The driver reported a client error after a stall. */
  record StallDiagnosis(String error) implements WaitFact {}
}
