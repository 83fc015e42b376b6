package dev.faultline.harness.simulation.bundled;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Ascii;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Standing;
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
 * An entry of a log, as a story tells of it.
 *
 * @param index its place, which Paxos calls a slot
 * @param term the term of the leader that made it; of Paxos, the number that it was first proposed
 *     under
 * @param proposal names what clients asked for; the same in two entries if it was proposed twice.
 *     Null if no client did
 * @param key what it writes to or deletes, or null
 * @param value what it writes, or null
 */
public record LogEntry(
    long index,
    long term,
    @Nullable String proposal,
    @Nullable String key,
    @Nullable String value) {

  /** Stands for a key in entries that change the members. */
  public static final String MEMBERS = "members";

  /** Likewise in those that have the store forget its past. */
  public static final String OLDEST_REVISION = "oldest revision";

  private static final int MOST_LETTERS = 300;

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

  /** Says what the entry does to the data, if it does anything. */
  public Optional<String> effect() {
    return Optional.ofNullable(key).map(name -> new Write(name, value).toString());
  }

  /** Says what a command does. */
  static String words(byte[] command) {
    Write write = Write.of(command);
    return write == null ? Command.decode(command).getClass().getSimpleName() : write.toString();
  }

  /** Says all that a command asks for, as far as a few lines hold it. */
  static String inFull(byte[] command) {
    String all = Command.decode(command).toString().replaceAll("\\s+", " ");
    return Ascii.truncate(all, MOST_LETTERS, "…");
  }

  /** Names members, and says who of them has no vote. */
  static String words(Collection<Configuration.Member> members) {
    return members.stream()
        .map(member ->
            member.node().name() + (member.standing() == Standing.VOTER ? "" : " without a vote"))
        .collect(joining(", "));
  }

  /** What a command does first to the data: it sets a key, or deletes a key or a lease. */
  private record Write(String key, @Nullable String value) {

    static @Nullable Write of(byte[] command) {
      return switch (Command.decode(command)) {
        case Command.Put(PutRequest request) -> of(request);
        case Command.DeleteRange(var request) -> new Write(request.getKey().toStringUtf8(), null);
        case Command.LeaseRevoke(var request) -> new Write("lease " + request.getID(), null);
        case Command.LeaseExpiry(long id, var unused) -> new Write("lease " + id, null);
        case Command.Txn(TxnRequest request) -> of(request);
        case Command.ChangeMembers(MemberChange change) when !change.outcome().isEmpty() ->
            new Write(MEMBERS, words(change.outcome()));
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
