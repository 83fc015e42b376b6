package dev.faultline.harness.simulation.bundled;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Ascii;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.etcd.Command;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a log entry for use in a story, the annotated trace of a run.
 *
 * @param index the log index, which Paxos calls a slot
 * @param term the term of the leader that created it or, in Paxos, the number under which it was
 *     first proposed
 * @param proposal the ID of the client's proposal, which two entries share if it was proposed
 *     twice; null if no client proposed the entry
 * @param key the key that it writes or deletes, or null
 * @param value the value that it writes, or null
 */
public record LogEntry(
    long index,
    long term,
    @Nullable String proposal,
    @Nullable String key,
    @Nullable String value) {

  /** The pseudo-key of entries that change the membership. */
  public static final String MEMBERS = "members";

  /** The pseudo-key of entries that compact the store's history. */
  public static final String OLDEST_REVISION = "oldest revision";

  private static final int MAX_DESCRIPTION_LENGTH = 300;

  static List<LogEntry> of(List<Entry> entries) {
    return entries.stream().map(LogEntry::of).toList();
  }

  static LogEntry of(Entry entry) {
    if (!(entry.payload() instanceof Payload.Command(var id, byte[] command))) {
      return new LogEntry(entry.index(), entry.term(), null, null, null);
    }
    Write write = Write.of(command);
    return new LogEntry(
        entry.index(),
        entry.term(),
        id.origin().name() + "/" + id.incarnation() + "/" + id.sequence(),
        write == null ? null : write.key(),
        write == null ? null : write.value());
  }

  /** Describes the entry's effect on the data, or returns empty if it has none. */
  public Optional<String> effect() {
    return Optional.ofNullable(key).map(name -> new Write(name, value).toString());
  }

  /** Returns a short description of a command. */
  static String describe(byte[] command) {
    Write write = Write.of(command);
    return write == null ? Command.decode(command).getClass().getSimpleName() : write.toString();
  }

  /** Returns the full text of a command, truncated to a few lines. */
  static String describeFully(byte[] command) {
    String text = Command.decode(command).toString().replaceAll("\\s+", " ");
    return Ascii.truncate(text, MAX_DESCRIPTION_LENGTH, "…");
  }

  /** Returns the members' names, with non-voters marked. */
  static String describe(Collection<Configuration.Member> members) {
    return members.stream()
        .map(member ->
            member.node().name() + (member.type() == MemberType.VOTER ? "" : " without a vote"))
        .collect(joining(", "));
  }

  /** A command's first change to the data: setting a key, or deleting a key or a lease. */
  private record Write(String key, @Nullable String value) {

    static @Nullable Write of(byte[] command) {
      return switch (Command.decode(command)) {
        case Command.Put(PutRequest request) -> of(request);
        case Command.DeleteRange(var request) -> new Write(request.getKey().toStringUtf8(), null);
        case Command.LeaseRevoke(var request) -> new Write("lease " + request.getID(), null);
        case Command.LeaseExpiry(long id, var _) -> new Write("lease " + id, null);
        case Command.Txn(TxnRequest request) -> of(request);
        case Command.ChangeMembers(MemberChange change) when !change.newMembers().isEmpty() ->
            new Write(MEMBERS, describe(change.newMembers()));
        case Command.Compact(var request) ->
            new Write(OLDEST_REVISION, Long.toString(request.getRevision()));
        default -> null;
      };
    }

    private static @Nullable Write of(TxnRequest request) {
      for (RequestOp operation : request.getSuccessList()) {
        if (operation.hasRequestPut()) {
          return of(operation.getRequestPut());
        }
        if (operation.hasRequestDeleteRange()) {
          return new Write(operation.getRequestDeleteRange().getKey().toStringUtf8(), null);
        }
      }
      return null;
    }

    private static Write of(PutRequest request) {
      return new Write(request.getKey().toStringUtf8(), request.getValue().toStringUtf8().strip());
    }

    @Override
    public String toString() {
      return value == null ? "deletes " + key : key + " = " + value;
    }
  }
}
