/**
 * Compares two or more systems under the same workload, fault plan and client.
 *
 * <p>In each round, every system gets one run with the same seed. The runs are interleaved (A, B,
 * A, B…) so that background load on the machine affects all systems alike. The fault plan is
 * generated from the seed, uses only faults that all systems support, and is the same for all. The
 * results are collected in a {@link dev.faultline.results.compare.SystemComparison}, which computes
 * and displays the statistics.
 *
 * <p>Tested by {@code ComparisonPlanTest} and {@code StoredRunsTest}.
 */
@NullMarked
package dev.faultline.harness.compare;

import org.jspecify.annotations.NullMarked;
