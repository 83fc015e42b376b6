package dev.faultline.harness.system.etcd;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Changes a cluster's membership through etcd's Cluster API. A new member is a learner until it is
 * promoted.
 *
 * <p>A node that rejoins is a new member with the same name and a different ID. A lagging member
 * may still list the old ID, or not yet list the new one. This class therefore remembers IDs, and
 * relies on the cluster's responses about a specific ID.
 */
public final class EtcdMembership implements Membership {

  /** Calls the Cluster API through a given node. */
  public interface Caller extends AutoCloseable {

    <Q extends Message, A> CompletionStage<A> call(
        String viaNode, MethodDescriptor<Q, A> method, Q request);

    @Override
    void close();
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final String NOT_FOUND_ERROR = "member not found";

  /**
   * The end of etcd's error for promoting a voter. For a lagging learner, the message continues
   * with "which is in sync with leader".
   */
  private static final String ALREADY_VOTER_ERROR = "can only promote a learner member";

  /**
   * The field number of {@code linearizable} in a member list request, which jetcd's stubs lack.
   */
  private static final int LINEARIZABLE_FIELD = 1;

  private static final MemberListRequest LINEARIZABLE_LIST_REQUEST =
      MemberListRequest.newBuilder()
          .setUnknownFields(
              UnknownFieldSet.newBuilder()
                  .addField(
                      LINEARIZABLE_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                  .build())
          .build();

  private final Caller caller;
  private final Map<String, List<String>> peerUrlsByNode;

  /** Whether no other caller changes the membership, so that cached member IDs stay valid. */
  private final boolean isSoleOperator;

  private final boolean addsLearners;
  private final Map<String, Long> memberIdsByNode = new HashMap<>();
  private final Set<Long> removedMemberIds = new HashSet<>();

  /**
   * Creates an instance for a caller that is the only one to change the membership.
   *
   * @param peerUrlsByNode each node's peer URLs
   */
  public EtcdMembership(Caller caller, Map<String, List<String>> peerUrlsByNode) {
    this(caller, peerUrlsByNode, true, true);
  }

  private EtcdMembership(
      Caller caller,
      Map<String, List<String>> peerUrlsByNode,
      boolean isSoleOperator,
      boolean addsLearners) {
    this.caller = caller;
    this.peerUrlsByNode = new LinkedHashMap<>(peerUrlsByNode);
    this.isSoleOperator = isSoleOperator;
    this.addsLearners = addsLearners;
  }

  /**
   * Creates an instance for one of several callers that change the membership concurrently. It
   * lists members with linearizable reads.
   *
   * @param addsLearners whether new members stay learners until they are promoted; otherwise they
   *     become voters as soon as they have caught up
   */
  public static EtcdMembership forConcurrentOperator(
      Caller caller, Map<String, List<String>> peerUrlsByNode, boolean addsLearners) {
    return new EtcdMembership(caller, peerUrlsByNode, false, addsLearners);
  }

  /**
   * Creates an instance that calls the nodes at {@code endpoints}, using {@code tls} unless it is
   * null.
   */
  public static EtcdMembership create(
      Map<String, InetSocketAddress> endpoints,
      Map<String, NodeAddresses> nodes,
      @Nullable SSLContext tls) {
    return create(new EtcdChannels(endpoints, tls), nodes, tls == null ? "http://" : "https://");
  }

  /**
   * Creates an instance that uses {@code transport}, and closes that transport when it is closed.
   *
   * @param scheme the prefix of the nodes' peer URLs, such as {@code http://}
   */
  public static EtcdMembership create(
      EtcdAdminTransport transport, Map<String, NodeAddresses> nodes, String scheme) {
    Caller caller =
        new Caller() {
          @Override
          public <Q extends Message, A> CompletionStage<A> call(
              String viaNode, MethodDescriptor<Q, A> method, Q request) {
            return transport.call(viaNode, method, request, TIMEOUT);
          }

          @Override
          public void close() {
            transport.close();
          }
        };
    return new EtcdMembership(caller, peerUrlsByNode(nodes, scheme));
  }

  /**
   * Collects all peer URLs of each node. With link proxies, each node may reach a peer at a
   * different address.
   */
  private static Map<String, List<String>> peerUrlsByNode(
      Map<String, NodeAddresses> nodes, String scheme) {
    Map<String, List<String>> peerUrlsByNode = new LinkedHashMap<>();
    for (String node : nodes.keySet()) {
      peerUrlsByNode.put(
          node,
          nodes.values().stream()
              .flatMap(dialer -> Stream.ofNullable(dialer.peers().get(node)))
              .map(address -> scheme + NodeAddresses.text(address))
              .distinct()
              .toList());
    }
    return peerUrlsByNode;
  }

  @Override
  public CompletionStage<Map<String, Boolean>> members(String viaNode) {
    return listMembersAndCacheIds(viaNode)
        .thenApply(members -> {
          Map<String, Boolean> names = new LinkedHashMap<>();
          for (Member member : members) {
            nodeOf(member).ifPresent(node -> names.put(node, !member.getIsLearner()));
          }
          return names;
        });
  }

  /**
   * Identifies a member's node by its peer URLs, because a member has no name until it has started.
   */
  private Optional<String> nodeOf(Member member) {
    return peerUrlsByNode.entrySet().stream()
        .filter(node -> node.getValue().stream().anyMatch(member.getPeerURLsList()::contains))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private CompletionStage<List<Member>> listMembersAndCacheIds(String viaNode) {
    return caller
        .call(
            viaNode,
            ClusterGrpc.getMemberListMethod(),
            isSoleOperator ? MemberListRequest.getDefaultInstance() : LINEARIZABLE_LIST_REQUEST)
        .thenApply(response -> dropRemovedAndCacheIds(response.getMembersList()));
  }

  private synchronized List<Member> dropRemovedAndCacheIds(List<Member> members) {
    List<Member> remaining = new ArrayList<>(members);
    remaining.removeIf(member -> removedMemberIds.contains(member.getID()));
    if (!isSoleOperator) {
      memberIdsByNode.clear(); // Another caller has removed any member that is no longer listed.
    }
    remaining.forEach(
        member -> nodeOf(member).ifPresent(node -> memberIdsByNode.put(node, member.getID())));
    return remaining;
  }

  private CompletionStage<Optional<Long>> cachedOrListedId(String viaNode, String node) {
    Optional<Long> known = cachedId(node);
    return known.isPresent()
        ? CompletableFuture.completedFuture(known)
        : listMembersAndCacheIds(viaNode).thenApply(_ -> cachedId(node));
  }

  /**
   * Returns the node's member ID. With concurrent callers it is looked up every time, since the
   * node may have been removed and added again.
   */
  private CompletionStage<Long> idOf(String viaNode, String node) {
    CompletionStage<Optional<Long>> id =
        isSoleOperator
            ? cachedOrListedId(viaNode, node)
            : listMembersAndCacheIds(viaNode).thenApply(_ -> cachedId(node));
    return id.thenCompose(found -> requireListedId(found, viaNode, node));
  }

  private static CompletionStage<Long> requireListedId(
      Optional<Long> id, String viaNode, String node) {
    return id.<CompletionStage<Long>>map(CompletableFuture::completedFuture)
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new IOException(node + " is not in the member list of " + viaNode)));
  }

  private synchronized Optional<Long> cachedId(String node) {
    return Optional.ofNullable(memberIdsByNode.get(node));
  }

  @Override
  public CompletionStage<Void> remove(String viaNode, String node) {
    return cachedOrListedId(viaNode, node)
        .thenCompose(id ->
            id.isEmpty() && !isSoleOperator
                ? CompletableFuture.completedFuture(null) // Another caller has removed it.
                : requireListedId(id, viaNode, node)
                    .thenCompose(known -> remove(viaNode, node, known)));
  }

  private CompletionStage<Void> remove(String viaNode, String node, long id) {
    return ignoringError(
            NOT_FOUND_ERROR,
            caller.call(
                viaNode,
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build()))
        .thenRun(() -> recordRemoval(node, id));
  }

  private synchronized void recordRemoval(String node, long id) {
    removedMemberIds.add(id);
    memberIdsByNode.remove(node, id);
  }

  /**
   * Adds the node unless it is already listed. An earlier request may have succeeded without a
   * response, and etcd rejects a duplicate URL.
   */
  @Override
  public CompletionStage<Void> add(String viaNode, String node) {
    return idOf(viaNode, node)
        .handle((id, _) -> id != null)
        .thenCompose(isListed ->
            isListed
                ? CompletableFuture.completedFuture(null)
                : caller
                    .call(
                        viaNode,
                        ClusterGrpc.getMemberAddMethod(),
                        MemberAddRequest.newBuilder()
                            .addAllPeerURLs(peerUrlsByNode.getOrDefault(node, List.of()))
                            .setIsLearner(addsLearners)
                            .build())
                    .thenAccept(response -> cacheId(node, response.getMember().getID())));
  }

  private synchronized void cacheId(String node, long id) {
    memberIdsByNode.put(node, id);
  }

  @Override
  public CompletionStage<Void> promote(String viaNode, String node) {
    return idOf(viaNode, node)
        .thenCompose(id ->
            ignoringError(
                ALREADY_VOTER_ERROR,
                caller.call(
                    viaNode,
                    ClusterGrpc.getMemberPromoteMethod(),
                    MemberPromoteRequest.newBuilder().setID(id).build())));
  }

  /**
   * Treats an error whose message ends with {@code messageSuffix} as success: the change had
   * already been made.
   */
  private static CompletionStage<Void> ignoringError(
      String messageSuffix, CompletionStage<?> call) {
    return call.<Void>thenApply(_ -> null)
        .exceptionallyCompose(failure ->
            String.valueOf(failure.getMessage()).endsWith(messageSuffix)
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  public void close() {
    caller.close();
  }
}
