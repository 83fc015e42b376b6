package dev.faultline.harness.simulation.kernel;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;

/**
 * The DNS server of one container, at the same address as Docker's. It answers A and PTR queries
 * over UDP from a {@link NameTable}, and forwards nothing. See RFC 1035, section 4.
 */
public final class NameServer {
  public static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddresses.forString("127.0.0.11"), 53);

  private static final int MAX_MESSAGE_BYTES = 512;
  private static final int TTL_SECONDS = 600;

  private final ListMultimap<String, InetAddress> addressesByName = LinkedListMultimap.create();
  private final Map<Name, Name> namesByReverseName = new LinkedHashMap<>();
  private final UnaryOperator<List<InetAddress>> selection;

  /**
   * Creates a server whose answers have the addresses that {@code selection} picks from those of a
   * name.
   */
  NameServer(NameTable names, UnaryOperator<List<InetAddress>> selection) {
    this.selection = selection;
    for (Map.Entry<String, InetAddress> each : new LinkedHashSet<>(names.dns().entries())) {
      addressesByName.put(each.getKey().toLowerCase(Locale.ROOT), each.getValue());
      try {
        Name host = Name.fromString(each.getKey(), Name.root);
        namesByReverseName.putIfAbsent(ReverseMap.fromAddress(each.getValue()), host);
      } catch (TextParseException _) {
        // Compose allows longer names than DNS does. No query or answer can contain one.
      }
    }
  }

  /** Returns the records of all types that {@code name} has. */
  private List<? extends Record> recordsOf(Name name) {
    Name host = namesByReverseName.get(name);
    if (host != null) {
      return List.of(new PTRRecord(name, DClass.IN, TTL_SECONDS, host));
    }
    String lowerCase = name.canonicalize().toString(/* omitFinalDot= */ true);
    return selection.apply(addressesByName.get(lowerCase)).stream()
        .map(address -> new ARecord(name, DClass.IN, TTL_SECONDS, address))
        .toList();
  }

  /**
   * Returns the response to a query, or null if it is malformed. A known name without records of
   * the type gets an empty answer, because NXDOMAIN for AAAA would make musl discard the A records.
   * Records that do not fit are left out.
   */
  byte @Nullable [] answer(byte[] message) {
    Message query = parse(message);
    if (query == null) {
      return null;
    }
    Record question = query.getQuestion();
    List<? extends Record> records = recordsOf(question.getName());
    Message response = new Message(query.getHeader().getID());
    Header header = response.getHeader();
    header.setFlag(Flags.QR);
    header.setFlag(Flags.RA);
    if (query.getHeader().getFlag(Flags.RD)) {
      header.setFlag(Flags.RD);
    }
    header.setRcode(records.isEmpty() ? Rcode.NXDOMAIN : Rcode.NOERROR);
    response.addRecord(question, Section.QUESTION);
    for (Record record : records) {
      if (record.getType() == question.getType()) {
        response.addRecord(record, Section.ANSWER);
        // dnsjava's own truncation would drop all records and send the client to TCP.
        if (response.toWire().length > MAX_MESSAGE_BYTES) {
          response.removeRecord(record, Section.ANSWER);
          break;
        }
      }
    }
    return response.toWire();
  }

  /** Returns a standard query with one question, or null for any other message. */
  private static @Nullable Message parse(byte[] message) {
    try {
      Message query = new Message(message);
      boolean isStandard =
          !query.getHeader().getFlag(Flags.QR)
              && query.getHeader().getOpcode() == Opcode.QUERY
              && query.getSection(Section.QUESTION).size() == 1
              && query.getQuestion().getDClass() == DClass.IN;
      return isStandard ? query : null;
    } catch (IOException _) {
      return null;
    }
  }
}
