/**
 * Checks that the cluster recovered after all faults were healed, and measures how soon it resumed
 * service after each fault.
 *
 * <p>A system may be unavailable during a fault, but must recover afterwards. The run heals all
 * faults (phase {@code heal}), and waits until it observes recovery or times out. {@link
 * dev.faultline.checkers.recovery.RecoveryChecker} returns INVALID if the stored answers show no
 * recovery. It returns UNKNOWN if the history ends before the wait is over, for example because the
 * harness was killed. It also reports the availability around each fault.
 *
 * <p>A run stores each {@link dev.faultline.checkers.faults.Fact} of its waits, and {@link
 * dev.faultline.checkers.recovery.Liveness} draws the conclusions. {@link
 * dev.faultline.checkers.recovery.LivenessJudge} decides when any wait for progress has failed.
 *
 * <p>Tested by {@code RecoveryCheckerTest} and {@code LivenessJudgeTest}.
 */
@NullMarked
package dev.faultline.checkers.recovery;

import org.jspecify.annotations.NullMarked;
