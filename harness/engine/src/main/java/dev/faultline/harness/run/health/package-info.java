/** Observes the nodes of a running cluster: their start-up, exits, recovery and replicas. */
@NullMarked
package dev.faultline.harness.run.health;

import org.jspecify.annotations.NullMarked;
