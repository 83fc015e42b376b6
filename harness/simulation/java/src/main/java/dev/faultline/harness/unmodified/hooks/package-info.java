/**
 * The runtime hooks that rewritten classes call. In a simulation's JVM, {@link
 * dev.faultline.harness.unmodified.JavaPatch} adds these classes to {@code java.base}, so that JDK
 * classes can call them too.
 *
 * <p>{@code IsolationIT} and {@code PatchedJvmLauncherIT} test this package.
 */
@NullMarked
package dev.faultline.harness.unmodified.hooks;

import org.jspecify.annotations.NullMarked;
