/**
 * The event loop that executes a run, in real or virtual time.
 *
 * <p>Operations, faults, probes, leader lookups and recovery waits are all tasks of one {@link
 * dev.faultline.harness.loop.Scheduler}. A single thread runs them sequentially, so shared state
 * needs no locks, and the order of events is the order of execution. Tasks must not block: slow
 * work is started asynchronously, and posts a task when it finishes.
 *
 * <p>{@link dev.faultline.harness.loop.RealScheduler} runs tasks in real time on its own thread.
 * {@link dev.faultline.harness.loop.VirtualScheduler} runs the same tasks on the caller's thread,
 * in virtual time that jumps from one task to the next. A one-minute run then takes milliseconds
 * and is deterministic.
 *
 * <pre>{@code
 * VirtualScheduler scheduler = new VirtualScheduler();
 * scheduler.post(() -> scheduler.after(5_000_000_000L, () -> heal()));
 * scheduler.runUntilIdle(); // returns at once; it is 5 s later, and heal() was called
 * }</pre>
 *
 * <p>Tested by {@code RealSchedulerTest} and {@code VirtualSchedulerTest}.
 */
@NullMarked
package dev.faultline.harness.loop;

import org.jspecify.annotations.NullMarked;
