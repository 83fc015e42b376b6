/**
 * The phases of a run, on one event loop. {@code RunLifecycle} lists them, and {@code ClusterPhase}
 * starts and stops the cluster around them.
 */
@NullMarked
package dev.faultline.harness.run.lifecycle;

import org.jspecify.annotations.NullMarked;
