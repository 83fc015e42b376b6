/**
 * Runs variations of a failing run, for {@code shrink}, {@code explain} and {@code confirm}.
 *
 * <p>An {@link dev.faultline.harness.vary.Experiment} chooses the variations and their controls,
 * and counts the outcomes. {@link dev.faultline.harness.vary.ExperimentRunner} executes them on any
 * kind of cluster, and enforces the time limit. It hands each outcome back with its variation, so
 * experiments do not depend on where a run is executed.
 */
@NullMarked
package dev.faultline.harness.vary;

import org.jspecify.annotations.NullMarked;
