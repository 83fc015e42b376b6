/**
 * Tests whether a change fixes a finding.
 *
 * <p>Replaying the failing seed proves nothing, because any change to a program can shift its
 * timing and produce a different run. {@link dev.faultline.harness.confirm.Confirmation} therefore
 * runs many {@linkplain dev.faultline.harness.confirm.NearbyRuns variations of the run} on both
 * builds, and {@link dev.faultline.harness.confirm.FailureRates} compares how often they fail.
 */
@NullMarked
package dev.faultline.harness.confirm;

import org.jspecify.annotations.NullMarked;
