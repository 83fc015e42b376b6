/**
 * Worker processes, for the simulators that can execute only one run at a time in a JVM.
 *
 * <p>The command's own JVM is the <em>coordinator</em>. {@code WorkerPool} decides where each run
 * executes. {@code WorkerProcess} and {@code CoordinatorConnection} are the two ends of the
 * connection to a worker: they send a {@code WorkerSignal} per line through its standard input and
 * output. Larger data goes through files in a private directory, so that the output of a driver or
 * of the JVM cannot corrupt it.
 *
 * <p>A worker cleans up and exits when its standard input ends. The kernel closes that pipe however
 * the coordinator dies.
 */
@NullMarked
package dev.faultline.harness.run.worker;

import org.jspecify.annotations.NullMarked;
