/**
 * The stacks of simulated threads, and the call sites that they define.
 *
 * <p>A <em>call site</em> is a system call, the kind of file or peer that it acts on, and the stack
 * that made it. Both simulators of unmodified programs use this package.
 *
 * <p>Plans store the names that {@code CallSite} derives, so the derivation must not change.
 */
@NullMarked
package dev.faultline.harness.simulation.sites;

import org.jspecify.annotations.NullMarked;
