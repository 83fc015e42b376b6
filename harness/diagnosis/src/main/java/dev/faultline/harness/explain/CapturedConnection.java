package dev.faultline.harness.explain;

import dev.faultline.harness.simulation.TraceEvent;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The reassembled bytes of a TCP connection or a datagram, with the time of each byte. */
record CapturedConnection(int number, Direction fromClient, Direction fromServer) {

  /** One write to a socket. */
  static final class Segment {
    final Capture.Entry entry;

    final long sentNanos;
    final TraceEvent.Flow flow;
    final byte[] data;

    /** When it reached an open socket; null if it never did. */
    @Nullable Long arrivedNanos;

    private Segment(Capture.Entry entry, TraceEvent.SegmentSent sent) {
      this.entry = entry;
      this.sentNanos = entry.nanos();
      this.flow = sent.flow();
      this.data = sent.data();
    }
  }

  /** The bytes that one side has sent. */
  static final class Direction {

    /** The segments, by the offset after their last byte. */
    final NavigableMap<Integer, Segment> segments = new TreeMap<>();

    /** Each read, by the offset up to which the receiver had then read. */
    private final NavigableMap<Integer, Capture.Entry> reads = new TreeMap<>();

    byte[] bytes() {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      segments.values().forEach(segment -> bytes.writeBytes(segment.data));
      return bytes.toByteArray();
    }

    /** Returns the read of the last byte before {@code end}; null if there was none. */
    Capture.@Nullable Entry readOf(int end) {
      Map.Entry<Integer, Capture.Entry> read = reads.ceilingEntry(end);
      return read == null ? null : read.getValue();
    }
  }

  /** Returns the connections on which data was sent, in the order of their first segments. */
  static List<CapturedConnection> allIn(List<Capture.Entry> entries) {
    Map<Integer, CapturedConnection> connections = new LinkedHashMap<>();
    Map<Integer, Segment> segments = new LinkedHashMap<>();
    for (Capture.Entry entry : entries) {
      if (entry.event() instanceof TraceEvent.SegmentSent sent && sent.data().length > 0) {
        Segment segment = new Segment(entry, sent);
        segments.put(sent.id(), segment);
        CapturedConnection connection =
            connections.computeIfAbsent(
                sent.flow().connection(),
                number -> new CapturedConnection(number, new Direction(), new Direction()));
        putAtNextEndOffset(
            connection.direction(sent.flow().isFromClient()).segments, sent.data().length, segment);
      } else if (entry.event() instanceof TraceEvent.SegmentArrived arrived) {
        Segment segment = segments.remove(arrived.id());
        if (segment != null) {
          segment.arrivedNanos = entry.nanos();
        }
      } else if (entry.event() instanceof TraceEvent.BytesRead read && read.count() > 0) {
        CapturedConnection connection = connections.get(read.connection());
        if (connection != null) {
          putAtNextEndOffset(connection.direction(read.isFromClient()).reads, read.count(), entry);
        }
      }
    }
    return new ArrayList<>(connections.values());
  }

  private static <T> void putAtNextEndOffset(
      NavigableMap<Integer, T> byEndOffset, int lengthBytes, T value) {
    byEndOffset.put((byEndOffset.isEmpty() ? 0 : byEndOffset.lastKey()) + lengthBytes, value);
  }

  Direction direction(boolean isFromClient) {
    return isFromClient ? fromClient : fromServer;
  }
}
