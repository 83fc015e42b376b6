/**
 * Scenarios, which hold all configuration of a run.
 *
 * <p>Each {@link dev.faultline.harness.scenario.ScenarioKey} is both a key in scenario files and a
 * command-line option: {@code duration: 30s} in a file equals {@code --duration 30s}, and the
 * command line takes precedence. A key is declared once, together with its help text, parser and
 * formatter, in the record for its topic: {@link dev.faultline.harness.scenario.ClusterSettings},
 * {@link dev.faultline.harness.scenario.LoadSettings} or {@link
 * dev.faultline.harness.scenario.FaultSettings}. Workloads declare their own {@linkplain
 * dev.faultline.workloads.Option options}, which {@link dev.faultline.harness.scenario.Workloads}
 * collects. The given options resolve to a {@link dev.faultline.harness.scenario.Scenario}, in
 * which every value is fixed, including the seed.
 *
 * <p>{@code ScenarioTest} tests how keys are read and written.
 */
@NullMarked
package dev.faultline.harness.scenario;

import org.jspecify.annotations.NullMarked;
