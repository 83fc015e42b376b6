/**
 * The files of a simulated machine: its confined view of the host's file system, its disk crash
 * model, deterministic metadata, and the table of emulated file descriptors.
 */
@NullMarked
package dev.faultline.harness.linux.fs;

import org.jspecify.annotations.NullMarked;
