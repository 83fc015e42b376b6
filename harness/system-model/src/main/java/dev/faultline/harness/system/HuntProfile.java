package dev.faultline.harness.system;

import com.google.common.base.Preconditions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The weights and timings with which hunts generate the runs of a system. Each list holds the
 * values to choose from, and a repeated value is chosen more often. An empty list or absent value
 * leaves Faultline's default. Immutable.
 *
 * @param themes the themes, of which each run gets one
 * @param workloads the names of the workloads
 * @param rates the request rates, in operations per second
 * @param durations the durations of the workload
 * @param electionTimeouts the usual election timeouts
 * @param shortElectionTimeout the election timeout of the themes that restart nodes in quick
 *     succession
 * @param writeRate how many writes the simulated system acknowledges per second
 * @param snapshotGap how long after sending a snapshot a leader has certainly resumed compacting
 *     its log
 */
public record HuntProfile(
    List<Theme> themes,
    List<String> workloads,
    List<Integer> rates,
    List<Duration> durations,
    List<Duration> electionTimeouts,
    Optional<Duration> shortElectionTimeout,
    Optional<Integer> writeRate,
    Optional<Duration> snapshotGap) {

  /** The profile of a system that leaves everything to the defaults. */
  public static final HuntProfile NONE =
      new HuntProfile(
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /** The workloads that hunts can choose. */
  public static final List<String> WORKLOADS =
      List.of(
          "register",
          "append",
          "watch",
          "discovery",
          "lock",
          "election",
          "queue",
          "requests",
          "write-once",
          "ordered-list",
          "counter",
          "unique-ids");

  /** A combination of faults, timings and load that provokes one class of bugs. */
  public enum Theme {
    /** Nodes crash and stay down long enough to miss updates. */
    CRASHES,
    /** Nodes lose the writes that they have not synced. */
    POWER_CUTS,
    /** Nodes crash often under a light load, during background work. */
    IDLE_CRASHES,
    /** Messages are delayed, lost with their connection, and sent again. */
    BAD_LINKS,
    /** A node resumes after a pause, and receives messages that were sent long ago. */
    STALE_LEADERS,
    /** Nodes restart during the election in which they voted. */
    ELECTIONS,
    /** The leader stalls for longer than a lease lasts. */
    LEASES
  }

  /**
   * Creates a profile.
   *
   * @throws IllegalArgumentException if a workload is not among {@link #WORKLOADS}, or the write
   *     rate is not positive
   */
  public HuntProfile {
    themes = List.copyOf(themes);
    workloads = List.copyOf(workloads);
    rates = List.copyOf(rates);
    durations = List.copyOf(durations);
    electionTimeouts = List.copyOf(electionTimeouts);
    for (String workload : workloads) {
      Preconditions.checkArgument(
          WORKLOADS.contains(workload), "hunts cannot choose the workload '%s'", workload);
    }
    Preconditions.checkArgument(writeRate.orElse(1) > 0, "writeRate must be positive");
  }
}
