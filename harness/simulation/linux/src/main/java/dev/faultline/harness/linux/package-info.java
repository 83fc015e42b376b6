/**
 * Linux programs as they are installed, in virtual time. Nothing is built into a program: it is
 * stopped at its system calls, and gets answers that the simulation makes up.
 *
 * <h2>One thread at a time</h2>
 *
 * All threads of all nodes are stopped, but one. It runs until it makes a call that waits; then the
 * seed draws which one goes on. When none can, time jumps to the next deadline or arrival. So no
 * thread ever waits in the kernel, two never touch memory at the same time, and all order comes
 * from the seed.
 *
 * <h2>Answers</h2>
 *
 * Each {@link dev.faultline.harness.linux.Call} goes to one {@link
 * dev.faultline.harness.linux.SyscallHandler}, which returns a result, or says that the call waits.
 * <b>A call that waits is asked again</b> when something has happened that may matter to it: there
 * is no other state of waiting.
 *
 * <p>Memory and files on the disk are the kernel's business. Sockets, pipes and all else that can
 * wait are made up. Their numbers begin at {@link
 * dev.faultline.harness.linux.FdTable#FIRST_EMULATED}, and the kernel is told to stay below, so
 * that calls on files of the disk need not stop.
 *
 * <p>Processes and threads get numbers of our own, which are the same in each run of a seed.
 *
 * <h2>Confinement</h2>
 *
 * Each node has a {@link dev.faultline.harness.linux.FileSystemView}: the host's files are
 * read-only, and only its data directory and its private directories are writable. The kernel
 * enforces that through a {@link dev.faultline.harness.linux.Confinement}, and the {@link
 * dev.faultline.harness.linux.WriteMonitor} logs what was refused.
 *
 * <h2>What a run costs</h2>
 *
 * Each stop costs some ten microseconds: the kernel changes to the tracer and back, and that reads
 * and writes registers and memory. So
 *
 * <ul>
 *   <li>what the kernel can answer alone does not stop: {@link
 *       dev.faultline.harness.linux.SeccompFilter};
 *   <li>programs tell the time by a page that they share with us, and those in Go read, write and
 *       wake by it: {@link dev.faultline.harness.linux.SharedPage}, {@link
 *       dev.faultline.harness.linux.GoIoFastPath};
 *   <li>the tracer and its programs stay on one processor.
 * </ul>
 *
 * The JVM that simulates has only its quick compiler. In what runs at each stop, single accesses to
 * memory that is not the JVM's, streams, and records as keys of maps take more time than the
 * kernel's part: copy memory as a whole, and write {@code equals} of such a key.
 */
@NullMarked
package dev.faultline.harness.linux;

import org.jspecify.annotations.NullMarked;
