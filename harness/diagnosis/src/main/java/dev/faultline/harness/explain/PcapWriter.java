package dev.faultline.harness.explain;

import dev.faultline.harness.explain.CapturedConnection.Segment;
import dev.faultline.harness.simulation.TraceEvent.Flow;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * Writes captured connections in the pcap format; see pcap-savefile(5).
 *
 * <p>The simulator has no packets, so each write becomes an IPv4 packet at the time when it was
 * sent, even if it was lost later. Each connection gets a handshake just before its first data, and
 * no end. All simulated hosts use the loopback address; here the Nth node is 10.0.0.N, and the
 * clients are 10.0.1.1.
 */
final class PcapWriter {

  private static final int MAGIC_FOR_NANOSECONDS = 0xa1b23c4d;
  private static final int LINKTYPE_RAW = 101;
  private static final int MAX_PACKET_BYTES = 65_535;
  private static final int IP_HEADER_BYTES = 20;
  private static final int TCP_HEADER_BYTES = 20;
  private static final int UDP_HEADER_BYTES = 8;
  private static final int MAX_SEGMENT_BYTES = 32_768;
  private static final int NODES_NETWORK = 0x0a000000;
  private static final int CLIENTS_ADDRESS = 0x0a000101;
  private static final byte IPPROTO_TCP = 6;
  private static final byte IPPROTO_UDP = 17;
  private static final byte TTL = 64;

  // TCP flags.
  private static final int SYN = 0x02;
  private static final int PSH = 0x08;
  private static final int ACK = 0x10;

  /** The TCP options of a SYN: a window scale of 2^8, so that the window is never full. */
  private static final byte[] SYN_OPTIONS = {1, 3, 3, 8};

  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Packet(long nanos, byte[] bytes) {}

  private final List<String> nodes;
  private final List<Packet> packets = new ArrayList<>();

  private PcapWriter(List<String> nodes) {
    this.nodes = nodes;
  }

  /**
   * Writes {@code connections} to {@code file}.
   *
   * @param wallClock converts a time on the run's clock to the time in the nodes' logs
   */
  static void write(
      Path file,
      List<CapturedConnection> connections,
      List<String> nodes,
      LongFunction<Instant> wallClock)
      throws IOException {
    PcapWriter writer = new PcapWriter(nodes);
    connections.forEach(writer::addConnection);
    writer.packets.sort(Comparator.comparingLong(Packet::nanos));
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.writeInt(MAGIC_FOR_NANOSECONDS);
      out.writeShort(2); // The version is 2.4.
      out.writeShort(4);
      out.writeLong(0);
      out.writeInt(MAX_PACKET_BYTES);
      out.writeInt(LINKTYPE_RAW);
      for (Packet packet : writer.packets) {
        Instant time = wallClock.apply(packet.nanos);
        out.writeInt((int) time.getEpochSecond());
        out.writeInt(time.getNano());
        out.writeInt(packet.bytes.length);
        out.writeInt(packet.bytes.length);
        out.write(packet.bytes);
      }
    }
  }

  private void addConnection(CapturedConnection connection) {
    List<Map.Entry<Integer, Segment>> segments =
        new ArrayList<>(connection.fromClient().segments.entrySet());
    segments.addAll(connection.fromServer().segments.entrySet());
    segments.sort(Comparator.comparingLong(each -> each.getValue().sentNanos));
    Segment first = segments.getFirst().getValue();
    if (first.flow.isDatagram()) {
      addDatagram(first);
      return;
    }
    // Ports are reused, so each connection has its own initial sequence number.
    int initial = connection.number() << 12;
    Flow forward = first.flow.isFromClient() ? first.flow : reverse(first.flow);
    addTcp(first.sentNanos, forward, SYN, initial - 1, 0, new byte[0]);
    addTcp(first.sentNanos, reverse(forward), SYN | ACK, initial - 1, initial, new byte[0]);
    addTcp(first.sentNanos, forward, ACK, initial, initial, new byte[0]);
    int[] sentBytes = new int[2]; // By the server, and by the client.
    for (Map.Entry<Integer, Segment> each : segments) {
      Segment segment = each.getValue();
      int side = segment.flow.isFromClient() ? 1 : 0;
      for (int at = 0; at < segment.data.length; at += MAX_SEGMENT_BYTES) {
        byte[] data =
            Arrays.copyOfRange(
                segment.data, at, Math.min(segment.data.length, at + MAX_SEGMENT_BYTES));
        int sequence = initial + sentBytes[side];
        addTcp(
            segment.sentNanos,
            segment.flow,
            PSH | ACK,
            sequence,
            initial + sentBytes[1 - side],
            data);
        sentBytes[side] += data.length;
      }
    }
  }

  private static Flow reverse(Flow flow) {
    return new Flow(
        flow.connection(),
        flow.isDatagram(),
        !flow.isFromClient(),
        flow.to(),
        flow.toPort(),
        flow.from(),
        flow.fromPort());
  }

  private void addTcp(long nanos, Flow flow, int flags, int sequence, int ackNumber, byte[] data) {
    byte[] options = (flags & SYN) == 0 ? new byte[0] : SYN_OPTIONS;
    int headerBytes = TCP_HEADER_BYTES + options.length;
    ByteBuffer packet = beginPacket(flow, IPPROTO_TCP, headerBytes + data.length);
    packet.putInt(sequence).putInt(ackNumber).put((byte) (headerBytes << 2)).put((byte) flags);
    packet
        .putShort((short) 0xffff)
        .putInt(0)
        .put(options)
        .put(data); // No checksum, as if offloaded.
    add(nanos, packet);
  }

  private void addDatagram(Segment datagram) {
    int length = UDP_HEADER_BYTES + datagram.data.length;
    ByteBuffer packet = beginPacket(datagram.flow, IPPROTO_UDP, length);
    packet.putShort((short) length).putShort((short) 0).put(datagram.data);
    add(datagram.sentNanos, packet);
  }

  private void add(long nanos, ByteBuffer packet) {
    byte[] bytes = new byte[packet.position()];
    packet.get(0, bytes);
    packets.add(new Packet(nanos, bytes));
  }

  /** Returns a buffer with the IP header and the two ports, and room for the rest. */
  private ByteBuffer beginPacket(Flow flow, byte protocol, int payloadBytes) {
    int length = IP_HEADER_BYTES + payloadBytes;
    ByteBuffer packet = ByteBuffer.allocate(length);
    packet.putShort((short) 0x4500).putShort((short) length).putInt(0x4000); // Do not fragment.
    packet.put(TTL).put(protocol).putShort((short) 0);
    packet.putInt(ipv4Address(flow.from())).putInt(ipv4Address(flow.to()));
    return packet.putShort((short) flow.fromPort()).putShort((short) flow.toPort());
  }

  private int ipv4Address(String host) {
    return nodes.contains(host) ? NODES_NETWORK + nodes.indexOf(host) + 1 : CLIENTS_ADDRESS;
  }
}
