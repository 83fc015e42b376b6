/**
 * Simulated nodes, processes and threads: their scheduling, lifecycle, signals, clocks and futexes,
 * and the dispatch of their system calls. Start with {@link
 * dev.faultline.harness.linux.task.SimulatedKernel}.
 */
@NullMarked
package dev.faultline.harness.linux.task;

import org.jspecify.annotations.NullMarked;
