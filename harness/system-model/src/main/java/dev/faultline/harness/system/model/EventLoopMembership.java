package dev.faultline.harness.system.model;

import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.workloads.grpc.ClientLoop;
import java.net.InetSocketAddress;
import java.util.Map;

/**
 * The ability to make {@link MembershipChanges} on the event loop too, which simulation requires of
 * an {@link EventLoopDriver}.
 */
public interface EventLoopMembership extends EventLoopDriver {

  /** Like {@link MembershipChanges#connect}, with the sockets and timers of {@code loop}. */
  Membership membership(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes);
}
