package dev.faultline.raft.consensus;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The cluster membership in effect from a given log index. Immutable.
 *
 * <p>Index 0 denotes the initial membership that the nodes of a new cluster are configured with. A
 * node that joins an existing cluster knows no members until it learns them from the log.
 */
public final class Configuration {

  public static final Configuration UNKNOWN = new Configuration(0, List.of());

  public enum MemberType {
    /** A voting member, which counts toward quorums. */
    VOTER,
    /** A non-voting member that is promoted automatically once it has caught up. */
    JOINING,
    /** A non-voting member that is promoted only at a client's request. */
    LEARNER
  }

  /**
   * A cluster member, which exists from the entry that adds it to the entry that removes it. A node
   * that is added again is a different member, because it may have a different disk.
   *
   * @param since the index of the entry that added the member, or 0 for an initial member
   * @param peerUrls the peer URLs that are reported to clients; empty for the default
   */
  public record Member(NodeId node, long since, MemberType type, List<String> peerUrls) {

    public Member {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  private final long index;
  private final SortedMap<NodeId, Member> members = new TreeMap<>();
  private final SortedSet<NodeId> voters = new TreeSet<>();

  /** Creates the initial configuration of a new cluster, in which every member is a voter. */
  public Configuration(Collection<NodeId> voters) {
    this(0, voters.stream().map(node -> new Member(node, 0, MemberType.VOTER, List.of())).toList());
  }

  public Configuration(long index, Collection<Member> members) {
    this.index = index;
    for (Member member : members) {
      this.members.put(member.node(), member);
      if (member.type() == MemberType.VOTER) {
        voters.add(member.node());
      }
    }
  }

  /** Returns the index of the log entry that introduced this configuration. */
  public long index() {
    return index;
  }

  public Collection<Member> members() {
    return Collections.unmodifiableCollection(members.values());
  }

  public @Nullable Member member(NodeId node) {
    return members.get(node);
  }

  public SortedSet<NodeId> voters() {
    return Collections.unmodifiableSortedSet(voters);
  }

  public int quorum() {
    return voters.size() / 2 + 1;
  }

  // ---- serialization, for entries and snapshots

  private static final int MIN_MEMBER_BYTES = 2 + Long.BYTES + 1 + Integer.BYTES;

  public static int sizeBytes(Collection<Member> members) {
    int sizeBytes = Integer.BYTES;
    for (Member member : members) {
      sizeBytes +=
          EntryCodec.sizeBytes(member.node())
              + Long.BYTES
              + EntryCodec.sizeBytes(member.type())
              + stringsSizeBytes(member.peerUrls());
    }
    return sizeBytes;
  }

  public static void write(ByteBuffer out, Collection<Member> members) {
    out.putInt(members.size());
    for (Member member : members) {
      EntryCodec.writeNode(out, member.node());
      EntryCodec.writeEnum(out.putLong(member.since()), member.type());
      writeStrings(out, member.peerUrls());
    }
  }

  public static List<Member> read(ByteBuffer in) {
    int count = EntryCodec.readCount(in, MIN_MEMBER_BYTES);
    List<Member> members = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      members.add(
          new Member(
              EntryCodec.readNode(in),
              in.getLong(),
              Objects.requireNonNull(EntryCodec.readEnum(in, MemberType.class)),
              readStrings(in)));
    }
    return members;
  }

  private static int stringsSizeBytes(List<String> strings) {
    int sizeBytes = Integer.BYTES;
    for (String text : strings) {
      sizeBytes += Integer.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
    }
    return sizeBytes;
  }

  private static void writeStrings(ByteBuffer out, List<String> strings) {
    out.putInt(strings.size());
    for (String text : strings) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      out.putInt(bytes.length).put(bytes);
    }
  }

  private static List<String> readStrings(ByteBuffer in) {
    int count = EntryCodec.readCount(in, Integer.BYTES);
    List<String> strings = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      strings.add(new String(EntryCodec.readBytes(in), StandardCharsets.UTF_8));
    }
    return strings;
  }
}
