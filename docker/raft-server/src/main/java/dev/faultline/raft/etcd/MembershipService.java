package dev.faultline.raft.etcd;

import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.node.ConsensusNode;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.MoveLeaderResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * etcd's Cluster API, and MoveLeader from its Maintenance API.
 *
 * <p>A client adds a member by its peer URLs rather than by name. They identify the node that this
 * one reaches at that address, or the node whose name is the URL's host. These URLs are only
 * reported to clients. Nodes connect to each other at the addresses in their command-line
 * arguments, because there may be proxies between them.
 */
public record MembershipService(
    ConsensusNode<CommandResult> node, NodeCalls calls, ClusterMembers cluster) {

  /** The number of the field {@code linearizable} in the request, which jetcd's stubs lack. */
  private static final int LINEARIZABLE_FIELD_NUMBER = 1;

  public CompletionStage<MemberListResponse> list(MemberListRequest request) {
    return calls.read(
        !UnknownProtoFields.isSet(request, LINEARIZABLE_FIELD_NUMBER),
        snapshot ->
            withMembers(
                MemberListResponse.newBuilder().setHeader(calls.header(snapshot.revision()))));
  }

  private MemberListResponse withMembers(MemberListResponse.Builder response) {
    node.status()
        .members()
        .members()
        .forEach(each -> response.addMembers(cluster.toEtcdMember(each)));
    return response.build();
  }

  public CompletionStage<MemberAddResponse> add(MemberAddRequest request) {
    List<String> urls = request.getPeerURLsList();
    NodeId added = cluster.nodeAt(urls);
    if (added == null) {
      return CompletableFuture.failedStage(EtcdError.UNKNOWN_PEER_URLS.exception());
    }
    MemberType type = request.getIsLearner() ? MemberType.LEARNER : MemberType.JOINING;
    return propose(new MemberChange(Action.ADD, new Member(added, 0, type, urls)))
        .thenApply(list ->
            MemberAddResponse.newBuilder()
                .setHeader(list.getHeader())
                .setMember(cluster.toEtcdMember(cluster.member(added, node.status().members())))
                .addAllMembers(list.getMembersList())
                .build());
  }

  public CompletionStage<MemberRemoveResponse> remove(MemberRemoveRequest request) {
    return change(Action.REMOVE, request.getID(), List.of(), EtcdError.MEMBER_NOT_FOUND)
        .thenApply(list ->
            MemberRemoveResponse.newBuilder()
                .setHeader(list.getHeader())
                .addAllMembers(list.getMembersList())
                .build());
  }

  public CompletionStage<MemberUpdateResponse> update(MemberUpdateRequest request) {
    return change(
            Action.UPDATE, request.getID(), request.getPeerURLsList(), EtcdError.MEMBER_NOT_FOUND)
        .thenApply(list ->
            MemberUpdateResponse.newBuilder()
                .setHeader(list.getHeader())
                .addAllMembers(list.getMembersList())
                .build());
  }

  public CompletionStage<MemberPromoteResponse> promote(MemberPromoteRequest request) {
    return change(Action.PROMOTE, request.getID(), List.of(), EtcdError.MEMBER_NOT_FOUND)
        .thenApply(list ->
            MemberPromoteResponse.newBuilder()
                .setHeader(list.getHeader())
                .addAllMembers(list.getMembersList())
                .build());
  }

  /** Transfers leadership. As in etcd, the request must be sent to the leader. */
  public CompletionStage<MoveLeaderResponse> moveLeader(MoveLeaderRequest request) {
    if (node.status().role() != Role.LEADER) {
      return CompletableFuture.failedStage(EtcdError.NOT_LEADER.exception());
    }
    return change(Action.LEAD, request.getTargetID(), List.of(), EtcdError.BAD_LEADER_TRANSFEREE)
        .thenApply(list -> MoveLeaderResponse.newBuilder().setHeader(list.getHeader()).build());
  }

  /**
   * Proposes a change to the member with the given ID, which is looked up after a linearizable
   * read.
   */
  private CompletionStage<MemberListResponse> change(
      Action action, long id, List<String> urls, EtcdError ifMissing) {
    return calls
        .read(
            false,
            _ ->
                node.status().members().members().stream()
                    .filter(
                        member -> cluster.identity().memberId(member.node(), member.since()) == id)
                    .findFirst()
                    .orElseThrow(ifMissing::exception))
        .thenCompose(member ->
            propose(
                new MemberChange(
                    action, new Member(member.node(), member.since(), member.type(), urls))));
  }

  private CompletionStage<MemberListResponse> propose(MemberChange change) {
    return calls
        .propose(new Command.ChangeMembers(change))
        .thenApply(response -> withMembers(response.toBuilder()));
  }
}
