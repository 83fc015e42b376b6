package dev.faultline.harness.explain;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.ByteText;
import dev.faultline.harness.explain.CapturedConnection.Direction;
import dev.faultline.harness.explain.CapturedConnection.Segment;
import dev.faultline.harness.explain.wire.MessageDecoders;
import dev.faultline.harness.explain.wire.WireDecoder;
import dev.faultline.harness.explain.wire.WireMessage;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.programs.ClientHost;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.results.OperationText;
import dev.faultline.results.explain.Message;
import dev.faultline.results.text.NumberText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The decoded messages of a replay, in the order in which they were sent. */
final class MessageLog {

  private static final int MAX_VALUE_LENGTH = 200;

  /**
   * A message with the details that are not stored.
   *
   * @param order the position in the capture at which it was sent
   * @param exchange identifies a request and its response, with the connection's number in the
   *     upper half. In an unknown protocol, it is that number negated.
   * @param isStateless whether each request of its protocol stands alone
   * @param socketCalls null if it was not sent through a socket
   */
  record Item(
      Message message,
      int order,
      long exchange,
      boolean isStateless,
      @Nullable SocketCalls socketCalls) {

    /** Returns whether the side that opened the connection sent it. */
    boolean isRequest() {
      return socketCalls != null && socketCalls.isFromOpener;
    }

    /** Returns whether its protocol pairs requests with responses. */
    boolean isPaired() {
      return exchange >= 0;
    }

    /** Returns the number of its connection, which {@code exchange} includes. */
    int connection() {
      return (int) (exchange < 0 ? -exchange : exchange >> Integer.SIZE);
    }
  }

  /** The write and the read of a message's last byte. {@code read} is null if there was none. */
  record SocketCalls(boolean isFromOpener, Capture.Entry write, Capture.@Nullable Entry read) {}

  private final List<Item> items = new ArrayList<>();
  private final Secrets secrets = new Secrets();

  /** Decodes the traffic of unmodified servers, or else lists that of in-process nodes. */
  MessageLog(
      List<Capture.Entry> entries,
      List<CapturedConnection> connections,
      History history,
      boolean hasClientProgram,
      MessageDecoders decoders) {
    for (CapturedConnection connection : connections) {
      Direction requests = connection.fromClient();
      if (requests.segments.values().stream()
          .anyMatch(each -> displayName(each.flow.from()).equals(Message.CLIENT))) {
        secrets.addFrom(requests.bytes());
        secrets.addFrom(connection.fromServer().bytes());
      }
    }
    connections.forEach(connection -> decodeAndAddConnection(connection, decoders));
    if (connections.isEmpty()) {
      addInProcessMessages(entries);
      addOperations(history);
    }
    items.sort(
        Comparator.<Item>comparingLong(item -> item.message.sentNanos())
            .thenComparingInt(Item::order));
    Integer[] operations = new OperationLinker(items, history, hasClientProgram).link();
    for (int id = 0; id < items.size(); id++) {
      Item item = items.get(id);
      Integer known = item.message.operation();
      Message numbered = item.message.with(id, known == null ? operations[id] : known);
      items.set(
          id, new Item(numbered, item.order, item.exchange, item.isStateless, item.socketCalls));
    }
  }

  /** Returns all messages. The id of each is its index. */
  List<Message> messages() {
    return items.stream().map(Item::message).toList();
  }

  /** Returns the stack of the thread that sent {@code message}; empty if it is unknown. */
  List<StackFrame> stack(Message message) {
    SocketCalls calls = item(message).socketCalls;
    return calls == null ? List.of() : calls.write.stack();
  }

  /**
   * Returns the text of {@code message}, and the bytes of its last write if that text is cut off.
   * Never show it: it can contain secrets.
   */
  String searchableText(Message message) {
    SocketCalls calls = item(message).socketCalls;
    return message.text().contains("…")
            && calls != null
            && calls.write.event() instanceof TraceEvent.SegmentSent sent
        ? message.text() + " " + new String(sent.data(), StandardCharsets.ISO_8859_1)
        : message.text();
  }

  Item item(Message message) {
    return items.get(message.id());
  }

  /** Returns whether {@code call} began before {@code message} was sent, even at the same time. */
  boolean precedes(DiskLog.Call call, Message message) {
    return call.order < items.get(message.id()).order;
  }

  private void decodeAndAddConnection(CapturedConnection connection, MessageDecoders decoders) {
    WireDecoder.Connection decoded =
        WireDecoder.decode(
            connection.fromClient().bytes(), connection.fromServer().bytes(), decoders);
    addMessagesOfDirection(
        connection, connection.fromClient(), decoded.fromClient(), decoded.isStateless());
    addMessagesOfDirection(
        connection, connection.fromServer(), decoded.fromServer(), decoded.isStateless());
  }

  private void addMessagesOfDirection(
      CapturedConnection connection,
      Direction direction,
      WireDecoder.Direction decoded,
      boolean isStateless) {
    for (WireMessage message : decoded.messages()) {
      add(connection, direction, message, isStateless);
    }
    // In an unknown protocol, each write counts as a message.
    for (Map.Entry<Integer, Segment> each :
        direction.segments.tailMap(decoded.decodedBytes(), false).entrySet()) {
      byte[] data = each.getValue().data;
      String text = NumberText.count(data.length, "byte") + ": " + ByteText.of(data);
      add(
          connection,
          direction,
          new WireMessage(each.getKey(), data.length, WireMessage.UNPAIRED, "", text),
          false);
    }
  }

  private void add(
      CapturedConnection connection, Direction direction, WireMessage wire, boolean isStateless) {
    long exchange =
        wire.exchange() == WireMessage.UNPAIRED
            ? -connection.number()
            : ((long) connection.number() << Integer.SIZE) + wire.exchange();
    Segment last = Objects.requireNonNull(direction.segments.ceilingEntry(wire.end())).getValue();
    Capture.Entry read = direction.readOf(wire.end());
    Long readNanos = read == null ? null : Long.valueOf(read.nanos());
    Message message =
        new Message(
            0,
            last.sentNanos,
            last.arrivedNanos,
            last.flow.isDatagram() ? last.arrivedNanos : readNanos,
            displayName(last.flow.from()),
            displayName(last.flow.to()),
            wire.sizeBytes(),
            wire.type(),
            secrets.redact(wire.text()),
            null);
    items.add(
        new Item(
            message,
            last.entry.order(),
            exchange,
            isStateless,
            new SocketCalls(last.flow.isFromClient(), last.entry, read)));
  }

  /** Returns the name under which messages show a host of the simulator. */
  static String displayName(String host) {
    return host.equals(ClientHost.NAME) ? Message.CLIENT : host;
  }

  private void addInProcessMessages(List<Capture.Entry> entries) {
    IdentityHashMap<Object, Deque<Capture.Entry>> arrivals = new IdentityHashMap<>();
    for (Capture.Entry entry : entries) {
      if (entry.event() instanceof TraceEvent.MessageArrived arrived) {
        arrivals.computeIfAbsent(arrived.message(), _ -> new ArrayDeque<>(1)).add(entry);
      }
    }
    for (Capture.Entry entry : entries) {
      if (entry.event() instanceof NodeEvent.Sent sent) {
        Long nanos = takeArrival(arrivals.get(sent.message()), entry.nanos(), sent.peer());
        Message message =
            new Message(
                0,
                entry.nanos(),
                nanos,
                nanos,
                sent.node(),
                sent.peer(),
                sent.sizeBytes(),
                sent.message().getClass().getSimpleName(),
                describe(sent.message()),
                null);
        items.add(new Item(message, entry.order(), -1, false, null));
      }
    }
  }

  /** Formats an in-process message. The identity hashes of arrays would differ between runs. */
  private static String describe(Object message) {
    return ByteText.shorten(message.toString().replaceAll("\\[B@\\p{XDigit}+", "…"));
  }

  /** Returns when an object, which may be sent to several peers, next arrived at {@code peer}. */
  private static @Nullable Long takeArrival(
      @Nullable Deque<Capture.Entry> arrivals, long sentNanos, String peer) {
    if (arrivals != null) {
      for (var each = arrivals.iterator(); each.hasNext(); ) {
        Capture.Entry arrival = each.next();
        if (arrival.nanos() >= sentNanos && arrival.event().node().equals(peer)) {
          each.remove();
          return arrival.nanos();
        }
      }
    }
    return null;
  }

  /** Adds the requests and responses of clients that call their nodes without a network. */
  private void addOperations(History history) {
    OperationText text = new OperationText(history, MAX_VALUE_LENGTH);
    for (int i = 0; i < history.size(); i++) {
      String node = history.node(i);
      if (history.process(i) < 0 || history.type(i) != EventType.INVOKE || node == null) {
        continue;
      }
      String request = history.f(i) + " " + Objects.toString(history.key(i), "");
      addClientMessage(history, i, i, Message.CLIENT, node, request);
      if (text.outcome(i) != EventType.INFO) {
        String response =
            request + " " + text.value(i) + ": " + OperationText.label(text.outcome(i));
        addClientMessage(history, i, history.counterpart(i), node, Message.CLIENT, response);
      }
    }
  }

  private void addClientMessage(
      History history,
      int invocation,
      int requestOrResponseEvent,
      String from,
      String to,
      String text) {
    long nanos = history.timeNanos(requestOrResponseEvent);
    Message message =
        new Message(
            0,
            nanos,
            nanos,
            nanos,
            from,
            to,
            0,
            history.f(requestOrResponseEvent),
            text,
            history.place(invocation));
    items.add(new Item(message, Integer.MAX_VALUE, -1, false, null));
  }
}
