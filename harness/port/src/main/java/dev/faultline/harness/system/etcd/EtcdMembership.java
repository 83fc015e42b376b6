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
 * Changes members by etcd's Cluster API. A new one is a learner until it is promoted.
 *
 * <p>A node that comes back is another member of the same name, with another id. A member that lags
 * behind may still list the old one, or not list the new one yet. So ids are remembered, and what
 * the cluster says of an id counts.
 */
public final class EtcdMembership implements Membership {

  /** Makes a call of the Cluster API through a node. */
  public interface Caller extends AutoCloseable {

    <Q extends Message, A> CompletionStage<A> call(
        String through, MethodDescriptor<Q, A> method, Q request);

    @Override
    void close();
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final String GONE = "member not found";

  /** What follows these words if it has none: "which is in sync with leader". */
  private static final String HAS_A_VOTE = "can only promote a learner member";

  /** The number of the field {@code linearizable} of such a request, which jetcd's stubs lack. */
  private static final int LINEARIZABLE = 1;

  private static final MemberListRequest LATEST =
      MemberListRequest.newBuilder()
          .setUnknownFields(
              UnknownFieldSet.newBuilder()
                  .addField(LINEARIZABLE, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                  .build())
          .build();

  private final Caller caller;
  private final Map<String, List<String>> urls;
  private final boolean isAlone;
  private final boolean addsLearners;
  private final Map<String, Long> ids = new HashMap<>();
  private final Set<Long> removed = new HashSet<>();

  /**
   * Makes one.
   *
   * @param urls the URLs at which each node may be dialled by its peers
   */
  public EtcdMembership(Caller caller, Map<String, List<String>> urls) {
    this(caller, urls, true, true);
  }

  private EtcdMembership(
      Caller caller, Map<String, List<String>> urls, boolean isAlone, boolean addsLearners) {
    this.caller = caller;
    this.urls = new LinkedHashMap<>(urls);
    this.isAlone = isAlone;
    this.addsLearners = addsLearners;
  }

  /**
   * Makes one for somebody who is not the only one to change members: what it lists is what the
   * cluster had agreed on when it was asked.
   *
   * @param addsLearners whether new members wait until they are promoted; else they get a vote as
   *     soon as they have caught up
   */
  public static EtcdMembership amongOthers(
      Caller caller, Map<String, List<String>> urls, boolean addsLearners) {
    return new EtcdMembership(caller, urls, false, addsLearners);
  }

  /** Makes one that calls nodes at {@code endpoints}, with {@code tls} unless that is null. */
  public static EtcdMembership over(
      Map<String, InetSocketAddress> endpoints,
      Map<String, NodeAddresses> nodes,
      @Nullable SSLContext tls) {
    EtcdChannels channels = new EtcdChannels(endpoints, tls);
    Caller caller =
        new Caller() {
          @Override
          public <Q extends Message, A> CompletionStage<A> call(
              String through, MethodDescriptor<Q, A> method, Q request) {
            return channels.call(through, method, request, TIMEOUT);
          }

          @Override
          public void close() {
            channels.close();
          }
        };
    return new EtcdMembership(caller, urls(nodes, tls == null ? "http://" : "https://"));
  }

  /** Where proxies stand between nodes, each may know another one by an address of its own. */
  private static Map<String, List<String>> urls(Map<String, NodeAddresses> nodes, String scheme) {
    Map<String, List<String>> urls = new LinkedHashMap<>();
    for (String node : nodes.keySet()) {
      urls.put(
          node,
          nodes.values().stream()
              .flatMap(by -> Stream.ofNullable(by.peers().get(node)))
              .map(address -> scheme + NodeAddresses.text(address))
              .distinct()
              .toList());
    }
    return urls;
  }

  @Override
  public CompletionStage<Map<String, Boolean>> members(String through) {
    return list(through)
        .thenApply(members -> {
          Map<String, Boolean> names = new LinkedHashMap<>();
          for (Member member : members) {
            nodeOf(member).ifPresent(node -> names.put(node, !member.getIsLearner()));
          }
          return names;
        });
  }

  /** A member has no name before it has started. */
  private Optional<String> nodeOf(Member member) {
    return urls.entrySet().stream()
        .filter(node -> node.getValue().stream().anyMatch(member.getPeerURLsList()::contains))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private CompletionStage<List<Member>> list(String through) {
    return caller
        .call(
            through,
            ClusterGrpc.getMemberListMethod(),
            isAlone ? MemberListRequest.getDefaultInstance() : LATEST)
        .thenApply(answer -> withoutRemoved(answer.getMembersList()));
  }

  private synchronized List<Member> withoutRemoved(List<Member> members) {
    List<Member> left = new ArrayList<>(members);
    left.removeIf(member -> removed.contains(member.getID()));
    if (!isAlone) {
      ids.clear(); // Others have removed what is not listed any more.
    }
    left.forEach(member -> nodeOf(member).ifPresent(node -> ids.put(node, member.getID())));
    return left;
  }

  private CompletionStage<Optional<Long>> lookUp(String through, String node) {
    Optional<Long> known = known(node);
    return known.isPresent()
        ? CompletableFuture.completedFuture(known)
        : list(through).thenApply(unused -> known(node));
  }

  /** Others may have removed what was there, and added it again. */
  private CompletionStage<Long> idOf(String through, String node) {
    CompletionStage<Optional<Long>> id =
        isAlone ? lookUp(through, node) : list(through).thenApply(unused -> known(node));
    return id.thenCompose(found -> orFail(found, through, node));
  }

  private static CompletionStage<Long> orFail(Optional<Long> id, String through, String node) {
    return id.<CompletionStage<Long>>map(CompletableFuture::completedFuture)
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new IOException(node + " is not in the member list of " + through)));
  }

  private synchronized Optional<Long> known(String node) {
    return Optional.ofNullable(ids.get(node));
  }

  @Override
  public CompletionStage<Void> remove(String through, String node) {
    return lookUp(through, node)
        .thenCompose(id ->
            id.isEmpty() && !isAlone
                ? CompletableFuture.completedFuture(null) // Others have removed it.
                : orFail(id, through, node).thenCompose(known -> remove(through, node, known)));
  }

  private CompletionStage<Void> remove(String through, String node, long id) {
    return unless(
            GONE,
            caller.call(
                through,
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build()))
        .thenRun(() -> forget(node, id));
  }

  private synchronized void forget(String node, long id) {
    removed.add(id);
    ids.remove(node, id);
  }

  /** One that was added by a request whose answer was lost is listed; the same URL is refused. */
  @Override
  public CompletionStage<Void> add(String through, String node) {
    return idOf(through, node)
        .handle((id, unused) -> id != null)
        .thenCompose(isThere ->
            isThere
                ? CompletableFuture.completedFuture(null)
                : caller
                    .call(
                        through,
                        ClusterGrpc.getMemberAddMethod(),
                        MemberAddRequest.newBuilder()
                            .addAllPeerURLs(urls.getOrDefault(node, List.of()))
                            .setIsLearner(addsLearners)
                            .build())
                    .thenAccept(answer -> remember(node, answer.getMember().getID())));
  }

  private synchronized void remember(String node, long id) {
    ids.put(node, id);
  }

  @Override
  public CompletionStage<Void> promote(String through, String node) {
    return idOf(through, node)
        .thenCompose(id ->
            unless(
                HAS_A_VOTE,
                caller.call(
                    through,
                    ClusterGrpc.getMemberPromoteMethod(),
                    MemberPromoteRequest.newBuilder().setID(id).build())));
  }

  /** An error that says {@code done} tells that there was nothing left to do. */
  private static CompletionStage<Void> unless(String done, CompletionStage<?> call) {
    return call.<Void>thenApply(unused -> null)
        .exceptionallyCompose(failure ->
            String.valueOf(failure.getMessage()).endsWith(done)
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  public void close() {
    caller.close();
  }
}
