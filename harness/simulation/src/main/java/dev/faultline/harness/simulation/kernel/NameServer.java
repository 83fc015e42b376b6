package dev.faultline.harness.simulation.kernel;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.Splitter;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The DNS server of one container, at the same address as Docker's. It answers A and PTR queries
 * over UDP from a {@link NameTable}, and forwards nothing. See RFC 1035, section 4.
 */
public final class NameServer {
  public static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddresses.forString("127.0.0.11"), 53);

  private static final int HEADER_BYTES = 12;
  private static final int MAX_MESSAGE_BYTES = 512;
  private static final int MAX_LABEL_BYTES = 63;
  private static final int MAX_NAME_BYTES = 255;

  /** The size of a resource record with a compressed name, without its data. */
  private static final int RECORD_BYTES = 12;

  // Offsets in the header.
  private static final int FLAGS = 2;
  private static final int QDCOUNT = 4;
  private static final int ANCOUNT = 6;

  // Parts of the flags.
  private static final int QR = 0x8000;
  private static final int OPCODE = 0x7800;
  private static final int RD = 0x100;
  private static final int RA = 0x80;
  private static final int NXDOMAIN = 3;

  private static final short TYPE_A = 1;
  private static final short TYPE_PTR = 12;
  private static final short CLASS_IN = 1;
  private static final short POINTER_TO_QUESTION = (short) (0xc000 | HEADER_BYTES);
  private static final int TTL_SECONDS = 600;

  private record Question(String name, short type, int endOffset) {}

  private final ListMultimap<String, InetAddress> addressesByName = LinkedListMultimap.create();
  private final Map<String, String> namesByReverseName = new LinkedHashMap<>();
  private final UnaryOperator<List<InetAddress>> selection;

  /**
   * Creates a server whose answers have the addresses that {@code selection} picks from those of a
   * name.
   */
  NameServer(NameTable names, UnaryOperator<List<InetAddress>> selection) {
    this.selection = selection;
    for (Map.Entry<String, InetAddress> each : new LinkedHashSet<>(names.dns().entries())) {
      addressesByName.put(each.getKey().toLowerCase(Locale.ROOT), each.getValue());
      namesByReverseName.putIfAbsent(reverseName(each.getValue()), each.getKey());
    }
  }

  /** Returns the data of the records of a lower-case name, by their type. */
  private Map<Short, List<byte[]>> recordsOf(String name) {
    String host = namesByReverseName.get(name);
    if (host != null) {
      return Map.of(TYPE_PTR, List.of(encodeName(host)));
    }
    List<byte[]> addresses =
        selection.apply(addressesByName.get(name)).stream().map(InetAddress::getAddress).toList();
    return addresses.isEmpty() ? Map.of() : Map.of(TYPE_A, addresses);
  }

  /**
   * Returns the response to a query, or null if it is malformed. A known name without records of
   * the type gets an empty answer, because NXDOMAIN for AAAA would make musl discard the A records.
   * Records that do not fit are left out.
   */
  byte @Nullable [] answer(byte[] message) {
    ByteBuffer query = ByteBuffer.wrap(message);
    Question question = parse(query);
    if (question == null) {
      return null;
    }
    Map<Short, List<byte[]>> byType = recordsOf(question.name);
    int flags = QR | RA | (query.getShort(FLAGS) & RD) | (byType.isEmpty() ? NXDOMAIN : 0);
    ByteBuffer response = ByteBuffer.allocate(MAX_MESSAGE_BYTES);
    response.putShort(query.getShort(0)).putShort((short) flags).putShort((short) 1);
    response.position(HEADER_BYTES).put(message, HEADER_BYTES, question.endOffset - HEADER_BYTES);
    short count = 0;
    for (byte[] data : byType.getOrDefault(question.type, List.of())) {
      if (response.remaining() >= RECORD_BYTES + data.length) {
        response.putShort(POINTER_TO_QUESTION).putShort(question.type).putShort(CLASS_IN);
        response.putInt(TTL_SECONDS).putShort((short) data.length).put(data);
        count++;
      }
    }
    return Arrays.copyOf(response.putShort(ANCOUNT, count).array(), response.position());
  }

  private static @Nullable Question parse(ByteBuffer query) {
    if (query.limit() <= HEADER_BYTES
        || (query.getShort(FLAGS) & (QR | OPCODE)) != 0
        || query.getShort(QDCOUNT) != 1) {
      return null;
    }
    query.position(HEADER_BYTES);
    List<String> labels = new ArrayList<>();
    for (int length = query.get(); length != 0; length = query.get()) {
      if (length < 0 || length > MAX_LABEL_BYTES || length >= query.remaining()) {
        return null;
      }
      labels.add(new String(ByteQueue.take(query, length), US_ASCII).toLowerCase(Locale.ROOT));
    }
    if (query.remaining() < 2 * Short.BYTES || query.position() > HEADER_BYTES + MAX_NAME_BYTES) {
      return null;
    }
    short type = query.getShort();
    return query.getShort() == CLASS_IN
        ? new Question(String.join(".", labels), type, query.position())
        : null;
  }

  private static String reverseName(InetAddress address) {
    return String.join(".", Splitter.on('.').splitToList(address.getHostAddress()).reversed())
        + ".in-addr.arpa";
  }

  private static byte[] encodeName(String name) {
    ByteBuffer encoded = ByteBuffer.allocate(name.length() + 2);
    for (String label : Splitter.on('.').split(name)) {
      encoded.put((byte) label.length()).put(label.getBytes(US_ASCII));
    }
    return encoded.array();
  }
}
