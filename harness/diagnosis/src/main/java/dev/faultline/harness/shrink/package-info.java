/**
 * Minimizes failing runs. Shrinking searches for a run with the same finding and the fewest faults,
 * nodes, clients and operations. It then writes the run's <em>story</em>, a one-page annotated
 * trace.
 *
 * <p>{@link dev.faultline.harness.shrink.ShrinkSearch} decides what to remove, and in which order.
 * {@link dev.faultline.harness.shrink.Reproducer} tests whether a smaller run still reproduces the
 * finding, either in simulation, which takes milliseconds, or on a real cluster.
 *
 * <p>{@link dev.faultline.harness.shrink.FindingMatcher} defines what counts as the same finding.
 *
 * <p>Tested by {@code DeltaDebuggingTest} and {@code StoriesTest}.
 */
@NullMarked
package dev.faultline.harness.shrink;

import org.jspecify.annotations.NullMarked;
