package dev.faultline.harness.simulation;

import dev.faultline.checkers.Labelled;
import java.util.List;

/**
 * A simulator fault: one that the simulator injects in the background, outside the fault plan.
 *
 * <p>The comment on each constant says what its rate is a probability of. The order of the
 * constants determines the run that a seed produces, and their names are those of the options, so
 * neither may change.
 */
public enum SimulatorFault implements Labelled {
  /** Rate: per message. */
  LOSS(0.02, "Drop messages. On a TCP connection, the data arrives late instead."),
  /** Rate: per message. */
  DUPLICATION(0.02, "Deliver messages twice, the second time possibly seconds later."),
  /** Rate: per message. */
  DELAY(0.02, "Delay messages by up to 3 s, so that later ones overtake them."),
  /** Rate: per message sent or sync. */
  POWER_LOSS(0.0005, "Cut a node's power briefly. The node loses unsynced writes and restarts."),
  /** The rate is the largest relative error of a clock. */
  DRIFT(0.01, "Run each node's clock up to 1% fast or slow."),
  /** Rate: per message sent. */
  CLOCK_JUMP(0.0002, "Advance a node's monotonic clock by up to 3 s, as after a suspend."),
  /** Rate: per sync. */
  STALL(0.002, "Make an fsync take up to 2 s longer."),
  /** Rate: per sync. */
  DISK_ERRORS(
      0.0005,
      "Fill a disk or fail an fsync. The node must stop, and restarts once the disk is repaired."),
  /** Rate: per power failure. */
  BIT_ROT(
      0.3,
      "Flip a bit on disk during a power failure. The node must detect it and refuse to start until the bit is restored."),
  /** Rate: per election timeout that a node picks. */
  SPLIT_VOTES(
      1, "Give nodes the same random election timeout, so that they campaign at the same time."),
  /** Rate: per coverage point that a node reaches for the first time; lower afterwards. */
  TARGETED_FAULTS(
      1,
      "Pause, isolate or power off a node right after it reaches a rare state, such as a lost election."),
  /** Rate: per access to shared memory. */
  RACE(0.01, "Preempt threads of an unmodified Java server between two accesses to shared memory."),
  /** Enabled or disabled; it has no rate. */
  THREAD_STALLS(
      1,
      "Suspend threads of an unmodified Java server for up to 0.5 s between two accesses to shared memory."),
  /** Enabled or disabled; it has no rate. */
  STATIC_FIELD_RACES(
      1, "Like thread-stalls, but also between accesses to static fields that are not volatile."),
  /** Rate: per change of a file; lower once that kind of change has occurred often. */
  CRASH_AFTER_WRITE(
      0.01,
      "Cut the power of one, several or all nodes right after a file is written, renamed or removed."),
  /** Enabled or disabled; it has no rate. */
  IDLE_CLIENTS(
      1,
      "Send no requests for ten election timeouts between healing and the final reads. This exposes nodes that make progress only when a request arrives."),
  /** Enabled or disabled; it has no rate. */
  CONCURRENT_RECONFIGURATION(
      1, "Run up to three uncoordinated membership changes at once, through any nodes."),
  /** Enabled or disabled; it has no rate. */
  LEADER_CHURN(
      1, "Isolate two to five leaders in a row, most of them as soon as they are elected."),
  /** Enabled or disabled; it has no rate. */
  LOCK_STALLS(1, "Suspend threads of a Linux program for up to 0.2 s before they acquire a lock."),
  /** Enabled or disabled; it has no rate. */
  ACCESS_STALLS(
      1,
      "Like lock-stalls, but before memory accesses and function calls. This exposes missing locks."),
  /** Enabled or disabled; it has no rate. */
  WRITE_REORDERING(
      1,
      "Let a power loss keep later unsynced writes to a file, and drop earlier ones. Enabled by default."),
  /** Enabled or disabled; it has no rate. */
  HALF_OPEN_CONNECTIONS(
      1,
      "Send nothing from a machine without power, so that its peers keep their connections. TCP keepalive and retransmissions time out."),
  /** Enabled or disabled; it has no rate. */
  LOST_RENAMES(
      1,
      "Let a power loss undo a rename after which the file was synced, but not its directory. Only POSIX permits that."),
  /** Enabled or disabled; it has no rate. */
  UNSYNCED_STARTUP(
      1,
      "Let a power loss undo what a server wrote without a sync during its first start. Enabled by default.");

  /** The faults that affect individual messages. */
  static final List<SimulatorFault> MESSAGE_FAULTS = List.of(LOSS, DUPLICATION, DELAY);

  /** The opt-in faults. A seed never enables them; {@code --with} does. */
  public static final List<SimulatorFault> OPT_IN =
      List.of(
          THREAD_STALLS,
          STATIC_FIELD_RACES,
          CRASH_AFTER_WRITE,
          IDLE_CLIENTS,
          CONCURRENT_RECONFIGURATION,
          LEADER_CHURN,
          LOCK_STALLS,
          ACCESS_STALLS,
          WRITE_REORDERING,
          HALF_OPEN_CONNECTIONS,
          LOST_RENAMES,
          UNSYNCED_STARTUP);

  private final double maxRate;

  private final String description;

  SimulatorFault(double maxRate, String description) {
    this.maxRate = maxRate;

    this.description = description;
  }

  /** Returns the highest rate that a run can have for this fault. */
  double maxRate() {
    return maxRate;
  }

  /** Returns what the fault does, in one or two sentences for users. */
  public String description() {
    return description;
  }
}
