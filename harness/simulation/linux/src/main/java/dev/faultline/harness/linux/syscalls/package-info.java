/**
 * The handlers of system calls, grouped as in the man pages. {@link
 * dev.faultline.harness.linux.syscalls.Syscalls} registers them all.
 */
@NullMarked
package dev.faultline.harness.linux.syscalls;

import org.jspecify.annotations.NullMarked;
