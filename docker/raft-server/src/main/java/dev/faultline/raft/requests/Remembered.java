package dev.faultline.raft.requests;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The protocol metadata that a snapshot stores about the entries it covers.
 *
 * @param term the current term of the node when it took the snapshot. In Raft, every leader of this
 *     or a later term has all the covered entries, which is not guaranteed for the term of the last
 *     entry. Paxos does not need it and does not write it.
 * @param sessions the applied proposals; mutable, so it must be serialized before it changes
 * @param configuration the membership; written only if a log entry introduced it
 */
public record Remembered(long term, SessionTable sessions, Configuration configuration) {

  private static final byte FORMAT_VERSION = 1;

  /** The format version that ends with the configuration: its log index and its members. */
  private static final byte FORMAT_VERSION_WITH_MEMBERS = 2;

  public byte[] toBytes(boolean hasTerm) {
    boolean hasMembers = configuration.index() > 0;
    int membersBytes =
        hasMembers ? Long.BYTES + Configuration.sizeBytes(configuration.members()) : 0;
    ByteBuffer out =
        ByteBuffer.allocate(
            Byte.BYTES + (hasTerm ? Long.BYTES : 0) + sessions.sizeBytes() + membersBytes);
    out.put(hasMembers ? FORMAT_VERSION_WITH_MEMBERS : FORMAT_VERSION);
    if (hasTerm) {
      out.putLong(term);
    }
    sessions.write(out);
    if (hasMembers) {
      Configuration.write(out.putLong(configuration.index()), configuration.members());
    }
    return out.array();
  }

  public static Remembered of(@Nullable Snapshot snapshot, boolean hasTerm) {
    if (snapshot == null) {
      return new Remembered(0, new SessionTable(), Configuration.UNKNOWN);
    }
    ByteBuffer in = ByteBuffer.wrap(snapshot.protocolState());
    byte version = in.get();
    if (version != FORMAT_VERSION && version != FORMAT_VERSION_WITH_MEMBERS) {
      throw new IllegalArgumentException(
          "a snapshot has format %d, but this server reads up to %d"
              .formatted(version, FORMAT_VERSION_WITH_MEMBERS));
    }
    return new Remembered(
        hasTerm ? in.getLong() : 0,
        SessionTable.read(in),
        version == FORMAT_VERSION_WITH_MEMBERS
            ? new Configuration(in.getLong(), Configuration.read(in))
            : Configuration.UNKNOWN);
  }
}
