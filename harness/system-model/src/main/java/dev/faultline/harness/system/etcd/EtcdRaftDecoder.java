package dev.faultline.harness.system.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.faultline.harness.ByteText;
import dev.faultline.harness.system.MessageDecoder.Decoded;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Decodes the Raft messages in the HTTP bodies of etcd's peer protocol. The framing is that of
 * etcd's package {@code rafthttp}, and the field numbers are those of {@code raft.proto} and {@code
 * raft_internal.proto}.
 */
final class EtcdRaftDecoder {

  /** The names of the message types, by number. */
  private static final List<String> TYPES =
      List.of(
          "MsgHup",
          "MsgBeat",
          "MsgProp",
          "MsgApp",
          "MsgAppResp",
          "MsgVote",
          "MsgVoteResp",
          "MsgSnap",
          "MsgHeartbeat",
          "MsgHeartbeatResp",
          "MsgUnreachable",
          "MsgSnapStatus",
          "MsgCheckQuorum",
          "MsgTransferLeader",
          "MsgTimeoutNow",
          "MsgReadIndex",
          "MsgReadIndexResp",
          "MsgPreVote",
          "MsgPreVoteResp");

  /** The requests in an entry, by field number from {@link #FIRST_REQUEST_FIELD} on. */
  private static final List<String> REQUESTS =
      List.of(
          "Range",
          "Put",
          "DeleteRange",
          "Txn",
          "Compaction",
          "LeaseGrant",
          "LeaseRevoke",
          "Alarm",
          "LeaseCheckpoint");

  private static final int FIRST_REQUEST_FIELD = 3;
  private static final int MAX_SHOWN_ENTRIES = 3;

  // The frame types of the stream that carries only MsgApp.
  private static final int LINK_HEARTBEAT = 0;
  private static final int ENTRIES_ONLY = 1;

  private final ByteBuffer body;
  private final List<Decoded> messages = new ArrayList<>();

  /** The offset of the current frame. */
  private int start;

  private EtcdRaftDecoder(byte[] body) {
    this.body = ByteBuffer.wrap(body);
  }

  /** Returns whether the bodies of requests for {@code requestPath} can hold Raft messages. */
  static boolean accepts(String requestPath) {
    return requestPath.equals("/raft")
        || requestPath.equals("/raft/snapshot")
        || isStream(requestPath);
  }

  /** Returns whether the response for {@code requestPath} is an endless stream of Raft messages. */
  static boolean isStream(String requestPath) {
    return requestPath.startsWith("/raft/stream/");
  }

  /** Returns the complete messages in a body, with offsets in that body. */
  static List<Decoded> decode(String requestPath, byte[] body) {
    EtcdRaftDecoder decoder = new EtcdRaftDecoder(body);
    try {
      decoder.decode(requestPath);
    } catch (BufferUnderflowException | InvalidProtocolBufferException _) {
      // The rest is incomplete, or belongs to another system that uses the same path.
    }
    return decoder.messages;
  }

  private void decode(String requestPath) throws InvalidProtocolBufferException {
    if (requestPath.equals("/raft")) {
      decodeRaftMessage(readProtobufMessage(body.remaining()));
    } else if (requestPath.equals("/raft/snapshot")) {
      decodeRaftMessage(readProtobufMessage(body.getLong())); // The database follows.
    } else {
      boolean hasFrameTypes = requestPath.startsWith("/raft/stream/msgapp");
      for (; body.hasRemaining(); start = body.position()) {
        switch (hasFrameTypes ? body.get() : -1) {
          case LINK_HEARTBEAT -> {}
          case ENTRIES_ONLY -> addEntriesOnly();
          default -> decodeRaftMessage(readProtobufMessage(body.getLong()));
        }
      }
    }
  }

  private UnknownFieldSet readProtobufMessage(long length) throws InvalidProtocolBufferException {
    if (length < 0 || length > body.remaining()) {
      throw new BufferUnderflowException();
    }
    return UnknownFieldSet.parseFrom(ByteString.copyFrom(body, (int) length));
  }

  /** Decodes a MsgApp that continues the previous one, so that only its entries are sent. */
  private void addEntriesOnly() throws InvalidProtocolBufferException {
    List<UnknownFieldSet> entries = new ArrayList<>();
    for (long left = body.getLong(); left > 0; left--) {
      entries.add(readProtobufMessage(body.getLong()));
    }
    addDecodedFrame("MsgApp", "commit=" + body.getLong() + " " + describeEntries(entries));
  }

  private void decodeRaftMessage(UnknownFieldSet message) throws InvalidProtocolBufferException {
    long type = varintField(message, 1);
    if (varintField(message, 2) == 0 || type < 0 || type >= TYPES.size()) {
      return; // A message without a receiver only keeps the connection alive.
    }
    StringJoiner text = new StringJoiner(" ");
    addNonZero(text, "term", varintField(message, 4));
    addNonZero(text, "logTerm", varintField(message, 5));
    addNonZero(text, "index", varintField(message, 6));
    addNonZero(text, "commit", varintField(message, 8));
    addNonZero(text, "reject", varintField(message, 10));
    addNonZero(text, "rejectHint", varintField(message, 11));
    UnknownFieldSet snapshot = messageField(messageField(message, 9), 2);
    addNonZero(text, "snapshotIndex", varintField(snapshot, 2));
    addNonZero(text, "snapshotTerm", varintField(snapshot, 3));
    String name = TYPES.get((int) type);
    if (!bytesField(message, 12).isEmpty()) {
      text.add("context=" + ByteText.of(bytesField(message, 12).toByteArray()));
    }
    if (!name.startsWith("MsgReadIndex")) { // Their entry holds only the ID of the request.
      List<UnknownFieldSet> entries = new ArrayList<>();
      for (ByteString entry : message.getField(7).getLengthDelimitedList()) {
        entries.add(UnknownFieldSet.parseFrom(entry));
      }
      text.add(describeEntries(entries));
    }
    addDecodedFrame(name, text.toString());
  }

  private void addDecodedFrame(String type, String details) {
    messages.add(new Decoded(body.position(), body.position() - start, type, details));
  }

  private static void addNonZero(StringJoiner text, String name, long value) {
    if (value != 0) {
      text.add(name + "=" + Long.toUnsignedString(value));
    }
  }

  private static String describeEntries(List<UnknownFieldSet> entries) {
    StringJoiner text = new StringJoiner("; ", "entries=[", "]").setEmptyValue("");
    for (UnknownFieldSet entry : entries.stream().limit(MAX_SHOWN_ENTRIES).toList()) {
      long index = varintField(entry, 3);
      text.add((index == 0 ? "" : index + ": ") + describeCommand(entry));
    }
    if (entries.size() > MAX_SHOWN_ENTRIES) {
      text.add((entries.size() - MAX_SHOWN_ENTRIES) + " more");
    }
    return text.toString();
  }

  private static String describeCommand(UnknownFieldSet entry) {
    if (varintField(entry, 1) != 0) {
      return "configuration change";
    }
    try {
      UnknownFieldSet request = messageField(entry, 4);
      for (int i = 0; i < REQUESTS.size(); i++) {
        byte[] fields = bytesField(request, FIRST_REQUEST_FIELD + i).toByteArray();
        if (fields.length > 0) {
          return REQUESTS.get(i) + " " + ApiMessageText.of(REQUESTS.get(i) + "Request", fields);
        }
      }
    } catch (InvalidProtocolBufferException _) {
      // Other systems use etcd's transport with their own commands.
    }
    return bytesField(entry, 4).isEmpty()
        ? "empty"
        : ByteText.of(bytesField(entry, 4).toByteArray());
  }

  private static long varintField(UnknownFieldSet message, int fieldNumber) {
    List<Long> values = message.getField(fieldNumber).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  private static ByteString bytesField(UnknownFieldSet message, int fieldNumber) {
    List<ByteString> values = message.getField(fieldNumber).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getLast();
  }

  private static UnknownFieldSet messageField(UnknownFieldSet message, int fieldNumber)
      throws InvalidProtocolBufferException {
    return UnknownFieldSet.parseFrom(bytesField(message, fieldNumber));
  }
}
