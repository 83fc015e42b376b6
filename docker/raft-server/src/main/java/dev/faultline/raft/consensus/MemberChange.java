package dev.faultline.raft.consensus;

import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Entry.Payload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A request to change the cluster membership or to transfer leadership. It is the only kind of
 * command that the protocol itself interprets. Like any command, it is forwarded to the leader and
 * applied at most once.
 *
 * <p>The leader accepts or rejects the request and appends its decision to the log. A protocol that
 * does not support membership changes returns the request undecided.
 *
 * @param refusal the reason for the rejection, or null
 * @param member the affected member; a removal or promotion needs only its node and {@code
 *     addedAtIndex}
 * @param newMembers the complete membership from this entry onward; empty if rejected or undecided
 */
public record MemberChange(
    Action action, @Nullable Refusal refusal, Member member, List<Member> newMembers) {

  public enum Action {
    ADD,
    PROMOTE,
    REMOVE,
    UPDATE,
    /** Transfers leadership to the member. */
    LEAD
  }

  public enum Refusal {
    EXISTS,
    NOT_FOUND,
    /** The member to promote is already a voter. */
    NO_LEARNER,
    NOT_CAUGHT_UP,
    TOO_MANY_LEARNERS,
    LAST_VOTER,
    /** Voters that the cluster would need after the change are not responding. */
    UNHEALTHY,
    /** The target of a leadership transfer is not a voter. */
    NO_VOTER
  }

  /**
   * The first byte of a serialized change. No text and no format version starts with it, so it
   * distinguishes a change from all other commands.
   */
  private static final byte TYPE_TAG = (byte) 0xff;

  public MemberChange {
    newMembers = List.copyOf(newMembers);
  }

  public MemberChange(Action action, Member member) {
    this(action, null, member, List.of());
  }

  public MemberChange(Action action, NodeId node, long addedAtIndex) {
    this(action, new Member(node, addedAtIndex, MemberType.VOTER, List.of()));
  }

  public MemberChange refused(Refusal reason) {
    return new MemberChange(action, reason, member, List.of());
  }

  /**
   * Returns the accepted form of this change, to be stored at log index {@code index}. Its outcome
   * is the result of applying the change to the configuration {@code current}.
   */
  public MemberChange accepted(Configuration current, long index) {
    SortedMap<NodeId, Member> members = new TreeMap<>();
    current.members().forEach(each -> members.put(each.node(), each));
    NodeId node = member.node();
    List<String> urls = member.peerUrls();
    switch (action) {
      case ADD -> members.put(node, new Member(node, index, member.type(), urls));
      case REMOVE -> members.remove(node);
      case PROMOTE ->
          members.computeIfPresent(
              node, (_, m) -> new Member(node, m.since(), MemberType.VOTER, m.peerUrls()));
      case UPDATE ->
          members.computeIfPresent(node, (_, m) -> new Member(node, m.since(), m.type(), urls));
      case LEAD -> {}
    }
    return new MemberChange(action, null, member, List.copyOf(members.values()));
  }

  public static boolean isMemberChange(byte[] command) {
    return command.length > 0 && command[0] == TYPE_TAG;
  }

  /** Returns the configuration that {@code entry} introduces, or null if it introduces none. */
  public static @Nullable Configuration configurationOf(Entry entry) {
    if (!(entry.payload() instanceof Payload.Command(var _, byte[] command))
        || !isMemberChange(command)) {
      return null;
    }
    List<Member> members = read(command).newMembers();
    return members.isEmpty() ? null : new Configuration(entry.index(), members);
  }

  public byte[] toBytes() {
    List<Member> affected = List.of(member);
    int sizeBytes =
        Byte.BYTES
            + EntryCodec.sizeBytes(action)
            + EntryCodec.sizeBytes(refusal)
            + Configuration.sizeBytes(affected)
            + Configuration.sizeBytes(newMembers);
    ByteBuffer out = ByteBuffer.allocate(sizeBytes).put(TYPE_TAG);
    EntryCodec.writeEnum(out, action);
    EntryCodec.writeEnum(out, refusal);
    Configuration.write(out, affected);
    Configuration.write(out, newMembers);
    return out.array();
  }

  public static MemberChange read(byte[] command) {
    ByteBuffer in = ByteBuffer.wrap(command, 1, command.length - 1);
    return new MemberChange(
        Objects.requireNonNull(EntryCodec.readEnum(in, Action.class)),
        EntryCodec.readEnum(in, Refusal.class),
        Configuration.read(in).getFirst(),
        Configuration.read(in));
  }
}
