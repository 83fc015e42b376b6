package dev.faultline.harness.system.etcd;

import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.NodeStatus;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Queries the status of etcd v3 API nodes with {@code Maintenance.Status}. */
public final class EtcdStatusProbe implements SystemUnderTest.StatusProbe {

  private static final Pattern VERSIONS_WITHOUT_APPLIED_INDEX = Pattern.compile("3\\.[0-3]\\..*");

  private final UnaryOperator<String> versionFormatter;
  private final Map<Long, String> nodeNamesByMemberId = new ConcurrentHashMap<>();
  private final EtcdAdminTransport transport;

  /** Creates a probe that uses {@code transport}, and closes that transport when it is closed. */
  public EtcdStatusProbe(EtcdAdminTransport transport, UnaryOperator<String> versionFormatter) {
    this.transport = transport;
    this.versionFormatter = versionFormatter;
  }

  @Override
  public CompletionStage<NodeStatus> status(String node, Duration timeout) {
    return requestStatus(node, timeout)
        .thenCompose(status -> {
          nodeNamesByMemberId.put(status.getHeader().getMemberId(), node);
          return isZeroOrHasCachedName(status.getLeader())
              ? CompletableFuture.completedFuture(status)
              : fetchMemberNames(node, timeout).handle((_, _) -> status);
        })
        .thenApply(status -> toStatus(node, status));
  }

  /** Queries a node's version; empty for a server that only imitates etcd and reports none. */
  @Override
  public CompletionStage<Optional<String>> version(String node, Duration timeout) {
    return requestStatus(node, timeout)
        .thenApply(status ->
            Optional.of(status.getVersion())
                .filter(version -> !version.isEmpty())
                .map(versionFormatter));
  }

  private CompletionStage<StatusResponse> requestStatus(String node, Duration timeout) {
    return transport.call(
        node, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), timeout);
  }

  private boolean isZeroOrHasCachedName(long memberId) {
    return memberId == 0 || nodeNamesByMemberId.containsKey(memberId);
  }

  /**
   * Fetches the member list to map IDs to names, including that of a leader that has not responded
   * yet.
   */
  private CompletionStage<MemberListResponse> fetchMemberNames(String node, Duration timeout) {
    return transport
        .call(
            node,
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.getDefaultInstance(),
            timeout)
        .thenApply(members -> {
          members.getMembersList().stream()
              .filter(member ->
                  !member.getName().isEmpty()) // Skip new members that have not started yet.
              .forEach(member -> nodeNamesByMemberId.put(member.getID(), member.getName()));
          return members;
        });
  }

  private NodeStatus toStatus(String node, StatusResponse status) {
    return new NodeStatus(
        node,
        nodeNamesByMemberId.get(status.getLeader()),
        status.getRaftTerm(),
        status.getRaftIndex(),
        VERSIONS_WITHOUT_APPLIED_INDEX.matcher(status.getVersion()).matches()
            ? status.getRaftIndex()
            : status.getRaftAppliedIndex());
  }

  @Override
  public void close() {
    transport.close();
  }
}
