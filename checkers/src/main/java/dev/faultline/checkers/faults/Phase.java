package dev.faultline.checkers.faults;

import dev.faultline.checkers.Observations;
import dev.faultline.checkers.json.Json;

/**
 * A milestone of a run, as recorded in its history.
 *
 * @param name such as {@code main, heal, recovered, unrecovered, final, end, exited}
 * @param timeNanos nanoseconds since the start of the run
 * @param event the index of the event in the history
 * @param value the complete value of the event
 */
public record Phase(String name, long timeNanos, int event, Json.Obj value) {

  /** Clients and faults run concurrently. */
  public static final String MAIN = "main";

  /** All faults are being removed. */
  public static final String HEAL = "heal";

  /** The run considered the cluster recovered. The checker evaluates the answers again. */
  public static final String RECOVERED = "recovered";

  /** The run gave up waiting for recovery. */
  public static final String UNRECOVERED = "unrecovered";

  /** The member of {@link #UNRECOVERED} that describes the unmet condition. */
  public static final String UNMET_CONDITION = "missing";

  /** The member of {@link #UNRECOVERED} with the harness's own scheduling delay during the wait. */
  public static final String SCHEDULING_DELAY = "lateNanos";

  /**
   * The member of {@link #UNRECOVERED} with the machine's load, in runnable tasks per processor.
   */
  public static final String TASKS_PER_PROCESSOR = "tasksPerProcessor";

  /** The member of {@link #UNRECOVERED} with the error of injecting or removing a fault. */
  public static final String FAILED_FAULT = "failedFault";

  /** The final reads are performed. */
  public static final String FINAL = Observations.FINAL_PHASE;

  /** The run is over. */
  public static final String END = "end";

  /** The simulator briefly cut the power of the nodes listed in {@link #NODES}. */
  public static final String POWER_FAILED = "power-failed";

  /** The member of {@link #POWER_FAILED} that lists the affected nodes. */
  public static final String NODES = "nodes";

  /**
   * A node has the original or the upgraded version from now on. The phase is repeated once the
   * node has reported its version number.
   */
  public static final String VERSION = "version";

  /** A data file of a node was damaged on purpose. */
  public static final String CORRUPTED = "corrupted";

  /** A node exited after a corruption or a rollback, which it is allowed to do. */
  public static final String REFUSED = "refused";

  /** A node exited unexpectedly. */
  public static final String EXITED = "exited";

  /**
   * The member of {@link #EXITED} with the {@linkplain dev.faultline.checkers.About subject} of an
   * invariant violation. Present only if a simulated node detected one.
   */
  public static final String SUBJECT = "about";
}
