/**
 * Runs unmodified Java servers in virtual time. A server uses its own main class, threads, sockets
 * and files, and shares one event loop with the run's clients and fault injectors.
 *
 * <p>Start with {@link dev.faultline.harness.unmodified.PatchedJvmLauncher}, which builds the
 * command for the patched JVM, {@link dev.faultline.harness.unmodified.JavaSimulator}, and {@link
 * dev.faultline.harness.unmodified.JavaWorld}, which schedules the threads. {@code IsolationIT}
 * tests that nothing escapes the simulation, and {@code SimulatedGalleryIT} that a seed always
 * produces the same history.
 */
@NullMarked
package dev.faultline.harness.unmodified;

import org.jspecify.annotations.NullMarked;
