/**
 * Hunts: randomized simulation testing that searches for bugs with thousands of varied runs, each
 * reproducible from a single command line.
 *
 * <p>Tested by {@code HuntTest} and {@code ScenarioGeneratorTest}.
 */
@NullMarked
package dev.faultline.harness.hunt;

import org.jspecify.annotations.NullMarked;
