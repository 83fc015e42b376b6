/**
 * Counts the operations of a history, and prevents a run that tested nothing from passing.
 *
 * <p><b>Problem.</b> A test passes vacuously if clients cannot connect, a fault is never applied,
 * or the cluster serves no requests. Every checker that looks for contradictions accepts an empty
 * history.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.stats.StatsChecker} counts operations by function
 * and outcome. It returns UNKNOWN, with the reason, if no operation succeeded at all, before the
 * first fault or after recovery. It also does so if a fault was ineffective, or if a planned kind
 * of fault never took effect. A single function that never succeeded is only a warning: every
 * compare-and-set may fail in a healthy run, and changing the verdict for that would make builds
 * flaky.
 *
 * <p><b>Example.</b> {@code no operation succeeded before the first fault (f1, kill) at 2.000 s}.
 *
 * <p>Tested by {@code StatsCheckerTest}.
 */
@NullMarked
package dev.faultline.checkers.stats;

import org.jspecify.annotations.NullMarked;
