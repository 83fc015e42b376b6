/**
 * Compares a replay with the stored run that it repeats. {@link
 * dev.faultline.harness.run.replay.Divergence} finds where their histories part, and {@link
 * dev.faultline.harness.run.replay.ReplayCheck} names the inputs that have changed.
 */
@NullMarked
package dev.faultline.harness.run.replay;

import org.jspecify.annotations.NullMarked;
