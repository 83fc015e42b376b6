package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import java.nio.ByteBuffer;
import java.util.List;

public sealed interface RaftMessage extends Message {

  /** Returns the sender's term or, for a PreVote, the term of the prospective election. */
  long term();

  sealed interface ToLeader extends RaftMessage {}

  /** Requests a vote (RequestVote; paper, section 5.2) or a PreVote (thesis, section 9.6). */
  record VoteRequest(long term, long lastLogIndex, long lastLogTerm, boolean preVote)
      implements RaftMessage {}

  /** The response to a vote request. A granted PreVote carries the term of the request. */
  record VoteResponse(long term, boolean granted, boolean preVote) implements RaftMessage {}

  /**
   * Replicates entries, or serves as a heartbeat if there are none (AppendEntries; paper, section
   * 5.3). The response echoes {@code round}, which proves that the follower recognized the sender
   * as leader after that heartbeat round began (thesis, section 6.4).
   */
  record AppendRequest(
      long term,
      long prevLogIndex,
      long prevLogTerm,
      List<Entry> entries,
      long commitIndex,
      long round)
      implements RaftMessage {

    public AppendRequest {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The response to an {@link AppendRequest}.
   *
   * @param matchIndex if accepted, the highest index at which the follower's durable log matches
   * @param conflictTerm if rejected, the term of the follower's entry at the request's previous
   *     index, or 0 if it has none
   * @param conflictIndex if rejected, the first index of that term, or the follower's last index
   *     plus one; 0 if the request was from an earlier term
   */
  record AppendResponse(
      long term,
      boolean accepted,
      long matchIndex,
      long conflictTerm,
      long conflictIndex,
      long round)
      implements ToLeader {

    /**
     * Returns whether this responds to a request from an earlier term. Its round number then
     * belongs to that term, so the current leader must ignore it, even if the same node sent the
     * request.
     */
    public boolean isToEarlierTerm() {
      return !accepted && conflictIndex == 0;
    }
  }

  record ForwardProposal(long term, Payload.Command command) implements ToLeader {}

  /**
   * Requests a read index from the leader. Later incarnations of the sender never reuse {@code
   * token}.
   */
  record ReadIndexRequest(long term, long token) implements ToLeader {}

  record ReadIndexResponse(long term, long token, long index) implements RaftMessage {}

  /**
   * Reports that the leader's log is durable up to {@code index}. It is encoded as a read index
   * response with an unused token, which nodes of early versions ignore.
   */
  record Stored(long term, long index) implements RaftMessage {}

  /**
   * Announces that the leader of {@code term} has stepped down, and asks {@code successor} to start
   * an election immediately (compare TimeoutNow; thesis, section 3.10).
   */
  record MadeWay(long term, NodeId successor) implements RaftMessage {}

  // ---- serialization: the type, the term, then the remaining fields

  byte VOTE_REQUEST = 16;
  byte VOTE_RESPONSE = 17;
  byte APPEND_REQUEST = 18;
  byte APPEND_RESPONSE = 19;
  byte FORWARD_PROPOSAL = 20;
  byte READ_INDEX_REQUEST = 21;
  byte READ_INDEX_RESPONSE = 22;

  /** The type of {@code MadeWay}, which announces a leadership transfer. */
  byte MADE_WAY = 23;

  /** A token that no read uses. */
  long RESERVED_READ_TOKEN = 0;

  @Override
  default int sizeBytes() {
    return Byte.BYTES
        + Long.BYTES
        + switch (this) {
          case VoteRequest _ -> 2 * Long.BYTES + 1;
          case VoteResponse _ -> 2;
          case AppendRequest request -> 4 * Long.BYTES + EntryCodec.sizeBytes(request.entries());
          case AppendResponse _ -> 4 * Long.BYTES + 1;
          case ForwardProposal forward -> EntryCodec.sizeBytes(forward.command());
          case ReadIndexRequest _ -> Long.BYTES;
          case ReadIndexResponse _ -> 2 * Long.BYTES;
          case Stored _ -> 2 * Long.BYTES;
          case MadeWay madeWay -> EntryCodec.sizeBytes(madeWay.successor());
        };
  }

  @Override
  default void write(ByteBuffer out) {
    switch (this) {
      case VoteRequest(long term, long lastIndex, long lastTerm, boolean preVote) -> {
        out.put(VOTE_REQUEST).putLong(term).putLong(lastIndex).putLong(lastTerm);
        out.put(flag(preVote));
      }
      case VoteResponse(long term, boolean granted, boolean preVote) ->
          out.put(VOTE_RESPONSE).putLong(term).put(flag(granted)).put(flag(preVote));
      case AppendRequest request -> {
        out.put(APPEND_REQUEST).putLong(request.term());
        out.putLong(request.prevLogIndex()).putLong(request.prevLogTerm());
        out.putLong(request.commitIndex()).putLong(request.round());
        EntryCodec.write(out, request.entries());
      }
      case AppendResponse response -> {
        out.put(APPEND_RESPONSE).putLong(response.term()).put(flag(response.accepted()));
        out.putLong(response.matchIndex()).putLong(response.conflictTerm());
        out.putLong(response.conflictIndex()).putLong(response.round());
      }
      case ForwardProposal(long term, Payload.Command command) ->
          EntryCodec.writeCommand(out.put(FORWARD_PROPOSAL).putLong(term), command);
      case ReadIndexRequest(long term, long token) ->
          out.put(READ_INDEX_REQUEST).putLong(term).putLong(token);
      case ReadIndexResponse(long term, long token, long index) ->
          out.put(READ_INDEX_RESPONSE).putLong(term).putLong(token).putLong(index);
      case Stored(long term, long index) ->
          out.put(READ_INDEX_RESPONSE).putLong(term).putLong(RESERVED_READ_TOKEN).putLong(index);
      case MadeWay(long term, NodeId successor) ->
          EntryCodec.writeNode(out.put(MADE_WAY).putLong(term), successor);
    }
  }

  static RaftMessage read(ByteBuffer in) {
    byte type = in.get();
    long term = in.getLong();
    return switch (type) {
      case VOTE_REQUEST -> new VoteRequest(term, in.getLong(), in.getLong(), getBoolean(in));
      case VOTE_RESPONSE -> new VoteResponse(term, getBoolean(in), getBoolean(in));
      case APPEND_REQUEST -> {
        long prevLogIndex = in.getLong();
        long prevLogTerm = in.getLong();
        long commitIndex = in.getLong();
        long round = in.getLong();
        List<Entry> entries = EntryCodec.readAll(in);
        yield new AppendRequest(term, prevLogIndex, prevLogTerm, entries, commitIndex, round);
      }
      case APPEND_RESPONSE ->
          new AppendResponse(
              term, getBoolean(in), in.getLong(), in.getLong(), in.getLong(), in.getLong());
      case FORWARD_PROPOSAL -> new ForwardProposal(term, EntryCodec.readCommand(in));
      case READ_INDEX_REQUEST -> new ReadIndexRequest(term, in.getLong());
      case READ_INDEX_RESPONSE -> {
        long token = in.getLong();
        long index = in.getLong();
        yield token == RESERVED_READ_TOKEN
            ? new Stored(term, index)
            : new ReadIndexResponse(term, token, index);
      }
      case MADE_WAY -> new MadeWay(term, EntryCodec.readNode(in));
      default -> throw new IllegalArgumentException("unknown type of message " + type);
    };
  }

  /** Encodes a boolean as 1 or 0. */
  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  private static boolean getBoolean(ByteBuffer in) {
    byte value = in.get();
    if (value != 0 && value != 1) {
      throw new IllegalArgumentException("neither true nor false: " + value);
    }
    return value == 1;
  }
}
