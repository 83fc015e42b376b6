package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

public sealed interface MultiPaxosMessage extends Message {

  /**
   * Returns the proposal number (ballot) that this message concerns, or else the highest that its
   * sender has seen.
   */
  long number();

  /** A message that only the leader (distinguished proposer) processes. */
  sealed interface ToProposer extends MultiPaxosMessage {}

  /** Phase 1a: requests a promise for {@code firstSlot} and all later slots. */
  record Prepare(long number, long firstSlot) implements MultiPaxosMessage {}

  /**
   * Phase 1b: a promise, with all proposals that the sender has accepted in the requested slots.
   */
  record Promise(long number, List<Proposal<Entry>> accepted) implements MultiPaxosMessage {}

  /**
   * Phase 2a: proposes each entry for its slot, or serves as a heartbeat if there are none. {@code
   * learnt} is the slot up to which the sender has learned. Responses echo {@code round}, which
   * confirms the sender's leadership for the reads that wait for that round.
   */
  record Accept(long number, List<Entry> entries, long learnt, long round)
      implements MultiPaxosMessage {}

  /** Phase 2b: reports the accepted slots to the leader, which is the distinguished learner. */
  record Accepted(long number, List<Long> slots, long round) implements ToProposer {}

  /**
   * Rejects a request with proposal number {@code number}, because the higher number {@code
   * promised} was promised.
   */
  record Refused(long number, long promised) implements MultiPaxosMessage {}

  /** Requests the chosen entries from {@code firstSlot} onward. */
  record LearnRequest(long number, long firstSlot) implements MultiPaxosMessage {}

  /** Delivers chosen entries to a node that lags behind. */
  record Learnt(long number, List<Entry> chosen) implements MultiPaxosMessage {}

  record ForwardProposal(long number, Payload.Command command) implements ToProposer {}

  record ReadRequest(long number, long token) implements ToProposer {}

  record ReadResponse(long number, long token, long slot) implements MultiPaxosMessage {}

  // ---- serialization: the type, the proposal number, then the remaining fields. The types differ
  // from Raft's, so that servers configured with different protocols reject each other's messages.

  byte PREPARE = 32;
  byte PROMISE = 33;
  byte ACCEPT = 34;
  byte ACCEPTED = 35;
  byte REFUSED = 36;
  byte LEARN_REQUEST = 37;
  byte LEARNT = 38;
  byte FORWARD_PROPOSAL = 39;
  byte READ_REQUEST = 40;
  byte READ_RESPONSE = 41;

  @Override
  default int sizeBytes() {
    return Byte.BYTES
        + Long.BYTES
        + switch (this) {
          case Promise promise -> ProposalCodec.sizeBytes(promise.accepted());
          case Accept accept -> 2 * Long.BYTES + EntryCodec.sizeBytes(accept.entries());
          case Accepted accepted ->
              Long.BYTES + Integer.BYTES + accepted.slots().size() * Long.BYTES;
          case Learnt learnt -> EntryCodec.sizeBytes(learnt.chosen());
          case ForwardProposal forward -> EntryCodec.sizeBytes(forward.command());
          case Prepare _ -> Long.BYTES;
          case Refused _ -> Long.BYTES;
          case LearnRequest _ -> Long.BYTES;
          case ReadRequest _ -> Long.BYTES;
          case ReadResponse _ -> 2 * Long.BYTES;
        };
  }

  @Override
  default void write(ByteBuffer out) {
    switch (this) {
      case Prepare prepare -> writeHeader(out, PREPARE).putLong(prepare.firstSlot());
      case Promise promise -> ProposalCodec.write(writeHeader(out, PROMISE), promise.accepted());
      case Accept accept -> {
        writeHeader(out, ACCEPT).putLong(accept.learnt()).putLong(accept.round());
        EntryCodec.write(out, accept.entries());
      }
      case Accepted accepted -> {
        writeHeader(out, ACCEPTED).putLong(accepted.round()).putInt(accepted.slots().size());
        accepted.slots().forEach(out::putLong);
      }
      case Refused refused -> writeHeader(out, REFUSED).putLong(refused.promised());
      case LearnRequest request -> writeHeader(out, LEARN_REQUEST).putLong(request.firstSlot());
      case Learnt learnt -> EntryCodec.write(writeHeader(out, LEARNT), learnt.chosen());
      case ForwardProposal forward ->
          EntryCodec.writeCommand(writeHeader(out, FORWARD_PROPOSAL), forward.command());
      case ReadRequest request -> writeHeader(out, READ_REQUEST).putLong(request.token());
      case ReadResponse response ->
          writeHeader(out, READ_RESPONSE).putLong(response.token()).putLong(response.slot());
    }
  }

  private ByteBuffer writeHeader(ByteBuffer out, byte type) {
    return out.put(type).putLong(number());
  }

  static MultiPaxosMessage read(ByteBuffer in) {
    byte type = in.get();
    long number = in.getLong();
    return switch (type) {
      case PREPARE -> new Prepare(number, in.getLong());
      case PROMISE -> new Promise(number, ProposalCodec.read(in));
      case ACCEPT -> {
        long learnt = in.getLong();
        long round = in.getLong();
        yield new Accept(number, EntryCodec.readAll(in), learnt, round);
      }
      case ACCEPTED -> {
        long round = in.getLong();
        yield new Accepted(number, readSlots(in), round);
      }
      case REFUSED -> new Refused(number, in.getLong());
      case LEARN_REQUEST -> new LearnRequest(number, in.getLong());
      case LEARNT -> new Learnt(number, EntryCodec.readAll(in));
      case FORWARD_PROPOSAL -> new ForwardProposal(number, EntryCodec.readCommand(in));
      case READ_REQUEST -> new ReadRequest(number, in.getLong());
      case READ_RESPONSE -> new ReadResponse(number, in.getLong(), in.getLong());
      default ->
          throw new IllegalArgumentException(
              "unknown type of message " + type + "; do all nodes run Paxos?");
    };
  }

  private static List<Long> readSlots(ByteBuffer in) {
    int count = EntryCodec.readCount(in, Long.BYTES);
    List<Long> slots = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      slots.add(in.getLong());
    }
    return slots;
  }
}
