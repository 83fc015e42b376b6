/**
 * Fault plans: schedules of faults that are generated from a seed before a run starts, stored as a
 * file, and can be replayed from it.
 *
 * <p><b>Problem.</b> If faults are chosen during a run, their number and order depend on how fast
 * the system responds. A seed then reproduces nothing, two systems cannot be compared under the
 * same faults, and a failing run cannot be minimized by removing faults.
 *
 * <p><b>Design.</b> {@link dev.faultline.nemeses.plan.PlanGenerator} generates a {@link
 * dev.faultline.nemeses.plan.FaultPlan}, and {@link dev.faultline.nemeses.plan.PlanJson} writes and
 * reads it. A step begins either at a fixed time or after an observed event. Events are needed
 * because rare bugs occur in the milliseconds after a leader change, whose time cannot be
 * predicted.
 *
 * <p><b>Example.</b>
 *
 * <pre>{@code
 * {"version": 1,
 *  "steps": [
 *    {"id": "f1", "at": "12s", "for": "6s",
 *     "fault": "partition:majorities-ring", "nodes": ["n3", "n1", "n5", "n2", "n4"]},
 *    {"id": "f2", "after": {"event": "leader-changed", "delay": "2ms"}, "for": "3s",
 *     "fault": "pause:leader"}]}
 * }</pre>
 *
 * <p>Tested by {@code PlanGeneratorTest}, {@code PlanJsonTest} and {@code RepeatedPlanTest}.
 */
@NullMarked
package dev.faultline.nemeses.plan;

import org.jspecify.annotations.NullMarked;
