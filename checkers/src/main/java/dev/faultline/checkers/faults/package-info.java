/**
 * Extracts the injected faults from a history, and measures their effect on clients.
 *
 * <p><b>Format.</b> The nemesis (the fault injector) writes three kinds of event. A {@code start}
 * event marks when it begins to apply a fault, and a {@code stop} event with the same {@code id}
 * marks when the fault has been removed:
 *
 * <pre>{@code
 * {"process":"nemesis","type":"info","f":"start","value":{"id":"f3","fault":"partition",
 *  "targets":["n1"],"effect":"pending","detail":"isolate n1 (leader)"}}
 * {"process":"nemesis","type":"info","f":"stop","value":{"id":"f3","fault":"partition",
 *  "targets":["n1"],"effect":"effective","detail":"isolate n1 (leader)"}}
 * }</pre>
 *
 * <p>The optional member {@code seen} describes the fault's observed effect, or why it was not
 * applied. The optional member {@code toldBy} indicates that another tool injected it. {@link
 * dev.faultline.checkers.faults.FaultAttributes} describes the other members.
 *
 * <p>A {@code phase} event marks the progress of the run: {@code main}, {@code heal}, {@code
 * recovered}, {@code final} or {@code end}. The phase {@code main} has the members {@code faults}
 * (the planned kinds) and {@code rate} (the planned operations per second). The phase {@code
 * exited}, with {@code node}, {@code code} and optionally {@code reason}, records that a node
 * exited unexpectedly.
 *
 * <p>Jepsen's nemeses do not write these values. Their faults are inferred from pairs of functions,
 * such as {@code kill} and {@code start}, or {@code start-partition} and {@code stop-partition}.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.faults.FaultWindows} parses these events once.
 * {@link dev.faultline.checkers.faults.Availability} counts the outcomes of client operations
 * during each fault, and measures how soon service resumed after it. Members that are missing or
 * have the wrong type are treated as absent rather than as errors, so that histories from other
 * tools can still be checked.
 *
 * <p><b>Example.</b>
 *
 * <pre>{@code
 * FaultWindows faults = FaultWindows.of(history);
 * for (Availability seen : Availability.of(history, faults)) {
 *   seen.window().detail();      // isolate n1 (leader)
 *   seen.nanosToFirstOk();       // 1_900_000_000
 * }
 * }</pre>
 *
 * <p>Tested by {@code JepsenFaultsTest}.
 */
@NullMarked
package dev.faultline.checkers.faults;

import org.jspecify.annotations.NullMarked;
