/**
 * The metrics that a node exposes to a monitoring system.
 *
 * <p>The names are etcd's ({@code etcd_server_has_leader}, {@code
 * etcd_disk_wal_fsync_duration_seconds} and so on), so dashboards and alerts written for etcd work
 * with this server, and the two can be compared directly. Components register their metrics on
 * construction and keep the handles. There is no global registry. Recording is thread-safe and
 * lock-free.
 *
 * <p>Tested by {@code MetricsTest}.
 */
@NullMarked
package dev.faultline.raft.metrics;

import org.jspecify.annotations.NullMarked;
