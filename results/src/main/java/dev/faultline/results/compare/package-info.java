/**
 * Compares systems: computes the statistics of each run, aggregates them side by side, and stores
 * and renders the result.
 *
 * <p><b>The problem.</b> Two systems are run alternately, with the same workload and fault plan.
 * Which met its guarantees, and which recovered faster? The second question is easy to answer
 * wrongly. Percentiles flatter a system that stalls, because the load stalls with it. Latencies of
 * successful operations flatter a system that rejects requests. A median of three runs names a
 * winner where there is none. A leader change that the harness caused with a kill is blamed on the
 * server. And a difference may be due to a setting instead of the system.
 *
 * <p><b>The design.</b>
 *
 * <ul>
 *   <li>{@link dev.faultline.results.compare.RunStatistics} are computed from a history alone:
 *       throughput, availability and latency without faults and during each kind of fault, and the
 *       recovery time after each fault. {@link dev.faultline.results.compare.Latencies} records
 *       latencies both raw and corrected for coordinated omission, and can be merged across runs.
 *   <li>{@link dev.faultline.results.compare.MetricsCollector} collects memory, CPU and disk
 *       metrics from the nodes' {@code /metrics} endpoints during a run.
 *   <li>{@link dev.faultline.results.compare.SystemComparison} combines all rounds of all systems.
 *       Its conclusion reports correctness first, and calls a system faster only if the difference
 *       is statistically significant. Settings that differ between the systems are flagged.
 *   <li>{@link dev.faultline.results.compare.ComparisonReport} produces the text once, for the
 *       terminal, Markdown and HTML.
 * </ul>
 *
 * <p>This package neither talks to a cluster nor checks histories. {@code RunStatisticsTest} tests
 * the statistics, {@code SlowdownTest} and {@code ShorterTimesTest} the significance tests, and
 * {@code ComparisonReportTest} the wording.
 */
@NullMarked
package dev.faultline.results.compare;

import org.jspecify.annotations.NullMarked;
