/**
 * Workloads, which define the load on a system under test, and the clients that execute them.
 *
 * <p>A {@link dev.faultline.workloads.Workload} defines the operations of a run's main phase and
 * final phase, as {@linkplain dev.faultline.workloads.generator generators}, and supplies the
 * checker for the resulting history. It depends only on the operations of {@link
 * dev.faultline.workloads.client.Operation}. A {@link dev.faultline.workloads.client.Client}
 * translates those into requests to a particular system. Any workload can therefore drive any
 * system that supports its operations, and a comparison of two systems runs an identical workload
 * on both.
 *
 * <p>Tested by {@code ObjectWorkloadsTest}, against the bundled server in virtual time.
 */
@NullMarked
package dev.faultline.workloads;

import org.jspecify.annotations.NullMarked;
