/**
 * The Linux x86-64 system call interface: call numbers, constants and structure layouts.
 *
 * <p>Constants are spelled as in the kernel's headers and the man pages. {@code SIZEOF_X} is the
 * size of {@code struct x} in bytes. The byte offset of a member has the member's name in upper
 * case, such as {@code ST_MODE}, prefixed with the structure's name if it would be ambiguous. Only
 * the values that the simulator uses are defined.
 *
 * <p>Error numbers and the constants of sockets and polling are in {@link
 * dev.faultline.harness.simulation.kernel}, because simulated Java servers use them too.
 */
@NullMarked
package dev.faultline.harness.linux.abi;

import org.jspecify.annotations.NullMarked;
