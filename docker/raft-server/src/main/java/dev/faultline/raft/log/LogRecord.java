package dev.faultline.raft.log;

import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol;
import java.nio.ByteBuffer;

/**
 * A record in a log segment. Type 0 is unused, so that zeroed disk blocks are never read as
 * records.
 */
sealed interface LogRecord {

  byte BOOT = 1;
  byte STATE = 2;
  byte ENTRY = 3;
  byte START = 4;

  /** Identifies the node and incarnation that write the following records. */
  record Boot(NodeId node, long incarnation) implements LogRecord {}

  record State(DurableState state) implements LogRecord {}

  /** Appends an entry, replacing any entries at or after its index. */
  record Append(Entry entry) implements LogRecord {}

  /**
   * Names the entry that precedes a segment. If the earlier log lacks that entry, it is discarded
   * and the log continues from a snapshot.
   */
  record Start(long index, long term) implements LogRecord {}

  default int sizeBytes() {
    return Byte.BYTES
        + switch (this) {
          case Boot boot -> EntryCodec.sizeBytes(boot.node()) + Long.BYTES;
          case State(DurableState state) -> state.sizeBytes();
          case Append append -> EntryCodec.sizeBytes(append.entry());
          case Start _ -> 2 * Long.BYTES;
        };
  }

  default void write(ByteBuffer out) {
    switch (this) {
      case Boot boot -> {
        out.put(BOOT);
        EntryCodec.writeNode(out, boot.node());
        out.putLong(boot.incarnation());
      }
      case State(DurableState state) -> {
        out.put(STATE);
        state.write(out);
      }
      case Append append -> {
        out.put(ENTRY);
        EntryCodec.write(out, append.entry());
      }
      case Start start -> out.put(START).putLong(start.index()).putLong(start.term());
    }
  }

  static LogRecord read(ByteBuffer in, Protocol protocol) {
    byte type = in.get();
    return switch (type) {
      case BOOT -> new Boot(EntryCodec.readNode(in), in.getLong());
      case STATE -> new State(protocol.readState(in));
      case ENTRY -> new Append(EntryCodec.read(in));
      case START -> new Start(in.getLong(), in.getLong());
      default ->
          throw new IllegalArgumentException(
              "unknown record type " + type + "; was it written by a newer version?");
    };
  }
}
