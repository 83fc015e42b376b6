/**
 * Measurements of Faultline itself: {@code ./faultline bench} and {@code ./faultline evidence}.
 * This module is built and tested with the others, but is not part of releases.
 *
 * <p>The benchmarks check histories with known verdicts, time simulated runs, and compare the
 * bundled server with etcd. They print ratios to a baseline, which depend little on the machine.
 *
 * <p>The campaigns measure how reliable verdicts are. {@link dev.faultline.lab.SoundnessCampaign}
 * runs a correct system many times to look for false positives. {@link
 * dev.faultline.lab.DetectionCampaign} and {@link dev.faultline.lab.SimulatedDetection} inject
 * known bugs one at a time to measure detection rates. {@code LabCommandsTest} tests the command
 * line, and {@code ObjectHistoriesTest} the verdicts of generated histories.
 */
@NullMarked
package dev.faultline.lab;

import org.jspecify.annotations.NullMarked;
