/**
 * Hunts: randomized simulation testing that searches for bugs with thousands of varied runs, each
 * reproducible from a single command line.
 *
 * <p>{@code SearchSpace} determines once what the system supports. {@code RunPlanner} derives a run
 * from an earlier one with a {@code Mutator}, or has {@code ScenarioGenerator} plan it with a
 * {@code Recipe} and {@code Modifier}s. The result is only a list of typed options, which is why
 * {@code faultline run} can reproduce it.
 *
 * <p>Tested by {@code HuntTest} and {@code ScenarioGeneratorTest}.
 */
@NullMarked
package dev.faultline.harness.hunt;

import org.jspecify.annotations.NullMarked;
