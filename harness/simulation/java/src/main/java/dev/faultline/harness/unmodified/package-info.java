/**
 * Runs unmodified Java servers in virtual time. A server uses its own main class, threads, sockets
 * and files, and shares one event loop with the run's clients and fault injectors.
 *
 * <p>Start with {@link dev.faultline.harness.unmodified.PatchedJvmLauncher}, which builds the
 * command for the patched JVM, {@link dev.faultline.harness.unmodified.JavaSimulator}, and {@link
 * dev.faultline.harness.unmodified.JavaThreadScheduler}, which schedules the threads. {@code
 * IsolationIT} tests that nothing escapes the simulation, and {@code SimulatedGalleryIT} that a
 * seed always produces the same history.
 *
 * <p>The simulator controls each source of nondeterminism in a separate place: time, threads and
 * randomness in {@code JavaPatch} and {@code Rewriter}, sockets in {@code SocketPatch}, files in
 * {@code FilePatch}, JVM statistics in {@code ManagementPatch}, identity hash codes in {@code
 * Hashes}, and reflection in {@code Classes}. The order in which the JVM loads classes varies
 * between runs, so work inside a class loader does not count towards a thread's time slice.
 *
 * <p>{@code SharedClass} gives each process its own static state, including that of the JDK's
 * {@code DriverManager} and {@code LogManager}. Simulated threads are virtual threads, which the
 * JVM does not list, so {@code ProcessThreads} lists them for each process.
 *
 * <p>A server's writes are confined to its own directories and a few devices. The check also covers
 * links and directory-relative calls such as openat(2).
 */
@NullMarked
package dev.faultline.harness.unmodified;

import org.jspecify.annotations.NullMarked;
