/**
 * Faults, fault plans, and the interface through which faults are applied to a cluster.
 *
 * <p>The state of every link and node is a function of the set of active faults. A {@link
 * dev.faultline.nemeses.Cluster} is given the resulting state rather than a change, so overlapping
 * faults compose, and healing one never undoes another.
 *
 * <p>Tested by {@code ActiveFaultsTest}.
 */
@NullMarked
package dev.faultline.nemeses;

import org.jspecify.annotations.NullMarked;
