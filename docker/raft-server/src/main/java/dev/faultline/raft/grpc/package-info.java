/**
 * The gRPC binding of the etcd API. Its services only pass each call to {@link
 * dev.faultline.raft.etcd.EtcdService} and return the response.
 *
 * <p>Handlers never block, so calls run on the node's own thread. With few cores, a thread handoff
 * costs more than the handler. A call whose deadline has already passed is rejected and never
 * proposed. A call that is cancelled later may still take effect, and its response is discarded.
 *
 * <p>Unimplemented methods (authentication and snapshots) return UNIMPLEMENTED, as generated
 * services do by default.
 *
 * <p>Tested by {@code EtcdGrpcServerTest} and {@code JetcdSideBySideIT}.
 */
@NullMarked
package dev.faultline.raft.grpc;

import org.jspecify.annotations.NullMarked;
