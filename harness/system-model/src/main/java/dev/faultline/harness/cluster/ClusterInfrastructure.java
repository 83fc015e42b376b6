package dev.faultline.harness.cluster;

import java.io.Closeable;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/**
 * The resources of a cluster that persist while its nodes stop and restart.
 *
 * @param clients each node's client address, as seen from the harness
 * @param metrics each node's metrics address, as seen from the harness, if the system serves
 *     metrics
 * @param shutdownTimeout the total time allowed for the graceful shutdown of all nodes
 * @param cleanup removes everything that remains of the cluster, including nodes that did not stop.
 *     Closing it blocks, and is retried after a failure. Leftovers stay in the ledger, so that the
 *     next run removes them
 */
public record ClusterInfrastructure(
    Map<String, InetSocketAddress> clients,
    Map<String, InetSocketAddress> metrics,
    Duration shutdownTimeout,
    Closeable cleanup) {}
