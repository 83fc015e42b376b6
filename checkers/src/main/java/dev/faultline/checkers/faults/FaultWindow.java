package dev.faultline.checkers.faults;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Locale;

/**
 * One injected fault, from its start to its removal.
 *
 * @param id the identifier of its step in the fault plan, such as {@code f3}
 * @param fault the kind of fault, such as {@code partition}
 * @param detail a description of the exact action, such as {@code isolate n1 (leader)}; may be
 *     empty
 * @param targets the affected nodes
 * @param startNanos when the fault was in place, in nanoseconds since the start of the run; if the
 *     history does not record that, when its injection began
 * @param stopNanos when the fault was removed, or {@link #NEVER}
 * @param effect whether the fault had an observable effect
 * @param startEvent the history index of its start event
 * @param stopEvent the history index of its stop event, or -1 if it was never removed
 */
public record FaultWindow(
    String id,
    String fault,
    String detail,
    List<String> targets,
    long startNanos,
    long stopNanos,
    Effect effect,
    int startEvent,
    int stopEvent,
    FaultAttributes attributes) {

  /** The stop time of a fault that was never removed. */
  public static final long NEVER = -1;

  /** Whether a fault had its intended effect, as verified by probes. */
  public enum Effect {
    /** The intended effect was observed. */
    EFFECTIVE,
    /**
     * The fault was not applied, because there was no leader to target or the target was already
     * down.
     */
    SKIPPED,
    /** The fault was applied but had no observable effect. */
    INEFFECTIVE,
    /** The effect has not been determined. */
    PENDING;

    private final String label = name().toLowerCase(Locale.ROOT);

    /** Returns the name of this effect in history files. */
    public String label() {
      return label;
    }
  }

  public FaultWindow {
    targets = List.copyOf(targets);
  }

  /** Creates the window of a fault whose events record no attributes. */
  public FaultWindow(
      String id,
      String fault,
      String detail,
      List<String> targets,
      long startNanos,
      long stopNanos,
      Effect effect,
      int startEvent,
      int stopEvent) {
    this(
        id,
        fault,
        detail,
        targets,
        startNanos,
        stopNanos,
        effect,
        startEvent,
        stopEvent,
        FaultDetailParser.infer(fault, detail, targets, effect));
  }

  /** Returns whether the fault keeps some nodes down, and then starts them again. */
  public boolean keepsTargetsDown() {
    return attributes.down() && !targets.isEmpty();
  }

  public boolean isStopped() {
    return stopEvent >= 0;
  }

  /**
   * Returns whether the fault was active at any point between two event indexes, inclusive. This
   * also works for histories without timestamps.
   */
  public boolean isActiveBetween(int fromEvent, int toEvent) {
    return startEvent <= toEvent && (!isStopped() || fromEvent <= stopEvent);
  }

  FaultWindow withStop(long nanos, int event) {
    return new FaultWindow(
        id, fault, detail, targets, startNanos, nanos, effect, startEvent, event, attributes);
  }

  /** Returns a copy with the attributes in the value of an event, if it has any. */
  FaultWindow withAttributesOf(Json value) {
    return new FaultWindow(
        id,
        fault,
        detail,
        targets,
        startNanos,
        stopNanos,
        effect,
        startEvent,
        stopEvent,
        FaultAttributes.read(value).orElse(attributes));
  }

  /** Returns a copy with the kind, detail, targets and effect that a later event reported. */
  FaultWindow withReported(String kind, String newDetail, List<String> nodes, Effect newEffect) {
    return new FaultWindow(
        id, kind, newDetail, nodes, startNanos, stopNanos, newEffect, startEvent, stopEvent);
  }
}
