/**
 * The parts that all kinds of cluster share: their configuration, and their interface to the rest
 * of the harness.
 *
 * <p>The nemesis uses a {@link dev.faultline.nemeses.Cluster}. A run uses a {@link
 * dev.faultline.harness.cluster.ManagedCluster}, which also provides addresses and must be closed.
 * Clusters of processes and of containers are both implemented by {@link
 * dev.faultline.harness.cluster.ThreadedCluster}. Each kind supplies one {@link
 * dev.faultline.harness.cluster.ClusterNode} per node, and a shared {@link
 * dev.faultline.harness.cluster.ClusterInfrastructure}.
 *
 * <p>The faults that a cluster supports depend on its {@linkplain
 * dev.faultline.harness.cluster.ClusterKind kind} and its {@linkplain
 * dev.faultline.harness.cluster.LinkBackend link backend}, and are known before anything is
 * started.
 *
 * <p>Tested by {@code ThreadedClusterTest} and {@code NodeProbesTest}.
 */
@NullMarked
package dev.faultline.harness.cluster;

import org.jspecify.annotations.NullMarked;
