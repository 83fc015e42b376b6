package dev.faultline.raft.etcd;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.NodeId;
import io.etcd.jetcd.api.Member;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The current and potential members of a cluster, as node {@code self} reports them to clients.
 * Immutable.
 */
public record ClusterMembers(
    NodeId self, ClusterIdentity identity, SortedMap<NodeId, Addresses> nodes) {

  /** The URLs of a node. The client URLs are empty if they are unknown. */
  public record Addresses(List<String> peerUrls, List<String> clientUrls) {

    public Addresses {
      peerUrls = List.copyOf(peerUrls);
      clientUrls = List.copyOf(clientUrls);
    }
  }

  public ClusterMembers {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    if (!nodes.containsKey(self)) {
      throw new IllegalArgumentException(self + " is not one of " + nodes.keySet());
    }
  }

  /**
   * Returns the node whose peer address or name matches one of {@code peerUrls}, or null if there
   * is none.
   */
  @Nullable NodeId nodeAt(List<String> peerUrls) {
    for (Map.Entry<NodeId, Addresses> node : nodes.entrySet()) {
      for (String url : peerUrls) {
        String address = url.replaceFirst("^https?://", "");
        boolean isNamed = address.replaceFirst(":\\d+$", "").equals(node.getKey().name());
        if (isNamed
            || node.getValue().peerUrls().stream()
                .anyMatch(peerUrl -> peerUrl.endsWith("//" + address))) {
          return node.getKey();
        }
      }
    }
    return null;
  }

  /**
   * Returns the member for {@code node} in {@code members}. If there is none, the node is treated
   * as an initial voter.
   */
  Configuration.Member member(NodeId node, Configuration members) {
    Configuration.Member member = members.member(node);
    return member == null ? new Configuration.Member(node, 0, MemberType.VOTER, List.of()) : member;
  }

  long memberId(NodeId node, Configuration members) {
    return identity.memberId(node, member(node, members).since());
  }

  /**
   * Converts a member to etcd's representation. As in etcd, it has no name until it has first
   * caught up.
   */
  Member toEtcdMember(Configuration.Member member) {
    Addresses addresses = nodes.getOrDefault(member.node(), new Addresses(List.of(), List.of()));
    boolean isJoining = member.type() == MemberType.JOINING;
    return Member.newBuilder()
        .setID(identity.memberId(member.node(), member.since()))
        .setName(isJoining ? "" : member.node().name())
        .addAllPeerURLs(member.peerUrls().isEmpty() ? addresses.peerUrls() : member.peerUrls())
        .addAllClientURLs(isJoining ? List.of() : addresses.clientUrls())
        .setIsLearner(member.type() == MemberType.LEARNER)
        .build();
  }

  /**
   * Derives the IDs that identify a cluster and its members to clients and peers.
   *
   * <p>The IDs are hashes of the cluster token and, for a member, its name. Unlike etcd's, they do
   * not depend on addresses, which differ between nodes when proxies are used. Nor do they depend
   * on the other members, which may change. A node that is removed and added again gets a new ID.
   */
  public record ClusterIdentity(String token) {

    public long clusterId() {
      return hashId("cluster", token);
    }

    public long memberId(NodeId member, long addedAtIndex) {
      return addedAtIndex == 0
          ? hashId("member", token, member.name())
          : hashId("member", token, member.name(), Long.toString(addedAtIndex));
    }

    /** Returns a hash that is equal only on nodes configured with the same token and members. */
    public long membershipId(Collection<NodeId> members) {
      String names =
          new TreeSet<>(members).stream().map(NodeId::name).collect(Collectors.joining(","));
      return hashId("cluster", token, names);
    }

    private static long hashId(String... parts) {
      try {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        byte[] hash = digest.digest(String.join("\0", parts).getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.wrap(hash).getLong();
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JDK has SHA-256", e);
      }
    }
  }
}
