/** Sends requests to the cluster: the workload, test commands, filler writes and health checks. */
@NullMarked
package dev.faultline.harness.run.load;

import org.jspecify.annotations.NullMarked;
