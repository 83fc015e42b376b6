package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.Roles;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Calls a cluster from the event loop, with a deadline for each call. Confined to that loop. */
final class ClusterAccess {

  /** The deadline of every action on nodes and links. */
  static final Duration ACTION_TIMEOUT = Duration.ofSeconds(10);

  /** The deadline of every query to a node, and of a probe over a healthy link. */
  static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The deadline for starting or ending a custom fault, which takes several calls of up to ten
   * seconds each.
   */
  static final Duration LONG_ACTION_TIMEOUT = Duration.ofSeconds(40);

  static final Duration HEAL_TIMEOUT = Duration.ofSeconds(10);

  static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  final Scheduler loop;
  final Cluster cluster;
  final Roles roles;
  final CustomFaults customFaults;

  /** The nodes that were restarted and have not answered a probe since. */
  final Set<String> silentSinceRestart = new HashSet<>();

  ClusterAccess(Scheduler loop, Cluster cluster, CustomFaults customFaults) {
    this.loop = loop;
    this.cluster = cluster;
    this.roles = cluster.roles();
    this.customFaults = customFaults;
  }

  boolean supportsStatusQueries(String node) {
    return roles.clientNodes().contains(node)
        ? cluster.capabilities().contains(Capability.LEADER)
        : roles.of(node).reportsLeader();
  }

  /** Calls the cluster with a deadline, and passes the outcome to {@code callback} on the loop. */
  <T> void call(
      Supplier<CompletionStage<T>> call, Duration deadline, TimedCall.Callback<T> callback) {
    TimedCall.start(loop, deadline, "no answer within ", call, callback);
  }

  /** Completes with the round-trip time in nanoseconds, and notes that the node has answered. */
  CompletionStage<Long> probe(Link link, int payloadBytes) {
    return cluster
        .probe(link, payloadBytes)
        .whenComplete((roundTrip, _) -> {
          if (roundTrip != null) {
            loop.post(() -> silentSinceRestart.remove(link.to()));
          }
        });
  }
}
