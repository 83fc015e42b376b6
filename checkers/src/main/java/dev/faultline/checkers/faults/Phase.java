package dev.faultline.checkers.faults;

import dev.faultline.checkers.json.Json;

/**
 * A point that a run reached.
 *
 * @param name {@code main, heal, recovered, unrecovered, final, end, exited}…
 * @param timeNanos when, in nanoseconds since the run began
 * @param event its index in the history
 * @param value the event's whole value
 */
public record Phase(String name, long timeNanos, int event, Json.Obj value) {

  /** Clients and faults run side by side. */
  public static final String MAIN = "main";

  /** All faults are being removed. */
  public static final String HEAL = "heal";

  /** The cluster was seen to have recovered. */
  public static final String RECOVERED = "recovered";

  /** The cluster was not seen to recover within its time; the value's {@link #MISSING} says why. */
  public static final String UNRECOVERED = "unrecovered";

  /** The member of {@link #UNRECOVERED} that says in words what was missing, and on which node. */
  public static final String MISSING = "missing";

  /** The member of {@link #UNRECOVERED} that says how late the harness itself was meanwhile. */
  public static final String LATE = "lateNanos";

  /** The member of {@link #UNRECOVERED} that says how many tasks wanted each processor. */
  public static final String TASKS_PER_PROCESSOR = "tasksPerProcessor";

  /** Values are read a last time. */
  public static final String FINAL = "final";

  /** The run is over. */
  public static final String END = "end";

  /** A simulated world took the power of the value's {@link #NODES} for a moment. */
  public static final String POWER_FAILED = "power-failed";

  /** The member of {@link #POWER_FAILED} that lists the nodes. */
  public static final String NODES = "nodes";

  /** A node ended unasked. */
  public static final String EXITED = "exited";

  /**
   * The member of {@link #EXITED} that is there if a simulated node found a promise broken: what
   * that is {@linkplain dev.faultline.checkers.About about}.
   */
  public static final String ABOUT = "about";
}
