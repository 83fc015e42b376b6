/**
 * Runs unmodified Linux programs deterministically, in virtual time. The simulator stops a program
 * at its system calls with ptrace(2) and seccomp(2), and emulates the calls that could block or
 * differ between runs. The kernel's constants are in {@link dev.faultline.harness.linux.abi}.
 *
 * <h2>Scheduling</h2>
 *
 * Of all threads on all nodes, only one runs at a time. When it blocks in a system call or is
 * preempted, a seeded random choice picks the next one. When no thread is runnable, virtual time
 * jumps to the next timer or packet arrival. No thread ever blocks in the kernel and no two threads
 * access memory at once, so the seed determines the order of all events.
 *
 * <p>To expose races, breakpoints can also stall a thread between two system calls; see {@link
 * dev.faultline.harness.linux.task.StallSchedule}.
 *
 * <h2>System calls</h2>
 *
 * Each {@link dev.faultline.harness.linux.task.Call} is dispatched to one {@link
 * dev.faultline.harness.linux.task.SyscallHandler}, which returns a result or blocks the call. <b>A
 * blocked call is retried</b>: its handler runs again whenever something may have unblocked it.
 * There is no other representation of a blocked thread.
 *
 * <p>The real kernel manages memory and regular files, which have <em>real</em> file descriptors.
 * Sockets, pipes and everything else that can block have <em>emulated</em> descriptors, which start
 * at {@link dev.faultline.harness.linux.fs.FdTable#FIRST_EMULATED}. RLIMIT_NOFILE keeps real
 * descriptors below that number, so the seccomp filter can let calls on them run without a stop.
 * The {@link dev.faultline.harness.linux.task.FdAllocator} gives up this split for a process that
 * needs more of either kind.
 *
 * <p>Programs see <em>virtual</em> process and thread ids, which are the same in every run of a
 * seed. The kernel's ids are called <em>host</em> ids. <em>Simulation time</em> is the scheduler's
 * virtual time in nanoseconds, from which each node derives its own clocks.
 *
 * <h2>Confinement</h2>
 *
 * Each node has a {@link dev.faultline.harness.linux.fs.FileSystemView}: the host's files are
 * read-only, and only its data directory and its private directories are writable. The kernel
 * enforces that through a {@link dev.faultline.harness.linux.fs.Confinement}, and the {@link
 * dev.faultline.harness.linux.task.WriteMonitor} logs what was refused.
 *
 * <h2>Containers</h2>
 *
 * A node that has an image sees a {@link dev.faultline.harness.linux.fs.ContainerFileSystem}
 * instead of the host's files. Code must therefore never open a program's path directly, but
 * translate it through the node's view.
 *
 * <h2>Performance</h2>
 *
 * A ptrace stop costs roughly ten microseconds, for two context switches and the transfer of
 * registers and memory. The simulator avoids that cost in three ways:
 *
 * <ul>
 *   <li>{@link dev.faultline.harness.linux.task.SeccompFilter} lets deterministic, non-blocking
 *       calls run without a stop.
 *   <li>Programs read the clock from the {@link dev.faultline.harness.linux.trace.SharedPage}. Go
 *       programs also use it for futex wakes, reads and writes; see {@link
 *       dev.faultline.harness.linux.task.GoIoFastPath}.
 *   <li>The tracer and its tracees are pinned to one CPU.
 * </ul>
 *
 * The simulating JVM uses only the C1 compiler. In code that runs at every stop, single off-heap
 * accesses, streams and records as map keys therefore cost more than the kernel's work. Copy memory
 * in bulk, and write {@code equals} by hand for such keys.
 *
 * <h2>Packages and tests</h2>
 *
 * <p>Each subpackage uses only those before it: {@code abi}, {@code trace}, {@code stack}, {@code
 * fs}, {@code task}, {@code net} and {@code syscalls}. {@code LinuxArchitectureTest} enforces that.
 *
 * <p>To fix a system call, first add a failing case to the C programs in {@code
 * src/test/resources/programs}. {@code ConformanceIT} requires the same output from them on the
 * real kernel and in the simulator.
 */
@NullMarked
package dev.faultline.harness.linux;

import org.jspecify.annotations.NullMarked;
