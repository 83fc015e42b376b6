/**
 * Emulates the Linux file descriptors that are not regular files: TCP, UDP and Unix domain sockets,
 * pipes, eventfd and epoll. The sockets share one simulated network that runs in virtual time.
 *
 * <p>The package is independent of the programs that use it. Data is read and written as bytes, and
 * a failed call returns a negated {@link dev.faultline.harness.simulation.kernel.Errno} value. No
 * call blocks: a caller that must wait {@linkplain
 * dev.faultline.harness.simulation.kernel.Descriptor#watch registers a watcher}. For simulated Java
 * programs, {@code JavaKernel} translates the results into what the JDK expects.
 */
@NullMarked
package dev.faultline.harness.simulation.kernel;

import org.jspecify.annotations.NullMarked;
