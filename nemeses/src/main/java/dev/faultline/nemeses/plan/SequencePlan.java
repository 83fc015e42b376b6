package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.CustomFault;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Fills the main phase with {@linkplain FaultSequence fault sequences}. Each starts at a fixed time
 * and refers only to its own steps, so that shrinking can remove it without affecting the others.
 */
public final class SequencePlan {
  /**
   * The election timeouts before each sequence, in which clients can observe the last one's harm.
   */
  private static final double QUIET_TIMEOUTS = 1.5;

  /** With fewer election timeouts left, a sequence would not get beyond its first fault. */
  private static final double MIN_REMAINING_TIMEOUTS = 4;

  /**
   * The inputs for generating sequences.
   *
   * @param snapshotLag the writes that a node must miss to need a snapshot, if that is known
   * @param maxLagTime how long a node is kept waiting for those writes
   */
  public record Settings(
      int nodes,
      Duration electionTimeout,
      Duration mainPhaseDuration,
      boolean mayLosePower,
      Optional<EndCondition.Writes> snapshotLag,
      Duration maxLagTime) {
    int minority() {
      return (nodes - 1) / 2;
    }

    double lagInTimeouts() {
      return (double) maxLagTime.toNanos() / electionTimeout.toNanos();
    }
  }

  /** The generated steps, and the sequences for which the main phase is too short. */
  public record Generated(List<FaultStep> steps, List<FaultSequence> omitted) {}

  private SequencePlan() {}

  /**
   * Generates {@code sequences} in order, and repeats the last. There must be at least one. The
   * same random numbers give the same steps.
   *
   * @param maintenance the operations for {@link FaultSequence#FAILED_MAINTENANCE}, which do not
   *     affect the timing
   * @throws PlanException if the cluster is too small, or a setting that a sequence needs is absent
   */
  public static Generated generate(
      List<FaultSequence> sequences,
      List<CustomFault> maintenance,
      Settings settings,
      RandomGenerator random) {
    if (settings.nodes() < FaultSequence.MIN_NODES) {
      throw new PlanException(
          "fault sequences need at least " + FaultSequence.MIN_NODES + " nodes", "Use more nodes.");
    }
    if (sequences.contains(FaultSequence.SNAPSHOT) && settings.snapshotLag().isEmpty()) {
      throw new PlanException(
          "the sequence snapshot must know how many writes a node has to miss",
          "For example, add --fault-until '200 writes'.");
    }
    SequenceSteps steps = new SequenceSteps(settings, random);
    ElectionSequences elections = new ElectionSequences(steps, settings, random);
    CatchUpSequences catchUp = new CatchUpSequences(steps, settings, random);
    CrashSequences crashes = new CrashSequences(steps, settings, random);
    LivenessSequences liveness = new LivenessSequences(steps, settings, random);
    Duration latestStart = settings.mainPhaseDuration().minus(steps.time(MIN_REMAINING_TIMEOUTS));
    Duration time =
        Collections.min(
            List.of(steps.time(QUIET_TIMEOUTS), settings.mainPhaseDuration().dividedBy(4)));
    int count = 0;
    do {
      FaultSequence sequence = sequences.get(Math.min(count++, sequences.size() - 1));
      Trigger start = new Trigger.At(time);
      steps.begin(sequence.label());
      double length =
          switch (sequence) {
            case LEADER_CHURN -> elections.leaderChurn(start);
            case SLOW_TAKEOVER -> elections.slowTakeover(start);
            case VOTER_CRASH -> elections.voterCrash(start);
            case SPLIT_VOTE -> elections.splitVote(start);
            case LATE_REPLY -> elections.lateReply(start);
            case MINIMAL_QUORUM -> elections.minimalQuorum(start);
            case CRASH_AFTER_REPAIR -> crashes.crashAfterRepair(start);
            case FULL_OUTAGE -> crashes.fullOutage(start);
            case QUORUM_SWAP -> liveness.quorumSwap(start);
            case FAILED_MAINTENANCE -> liveness.failedMaintenance(start, maintenance);
            case GENERATED -> new GeneratedChains(steps, settings, random).chain(start);
            case RECOVERY -> catchUp.recovery(start);
            case SNAPSHOT -> catchUp.snapshot(start);
            case MEMBERSHIP ->
                new MembershipSequences(steps, settings, catchUp, random).replaceMember(start);
          };
      time = time.plus(steps.time(length + QUIET_TIMEOUTS));
    } while (time.compareTo(latestStart) <= 0);
    return new Generated(steps.toList(), sequences.stream().skip(count).toList());
  }
}
