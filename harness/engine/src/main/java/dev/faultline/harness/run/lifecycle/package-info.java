/** Sequences the phases of a run on one event loop, from starting the cluster to stopping it. */
@NullMarked
package dev.faultline.harness.run.lifecycle;

import org.jspecify.annotations.NullMarked;
