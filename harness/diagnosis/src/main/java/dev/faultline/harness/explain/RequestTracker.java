package dev.faultline.harness.explain;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import dev.faultline.results.explain.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the client request that caused each message between nodes. Unmodified programs send no
 * trace identifiers, so this follows threads:
 *
 * <ol>
 *   <li>A reply has the origin of the request that it answers.
 *   <li>A call that repeats the text or an {@linkplain Identifiers identifier} of a request that
 *       its node is handling has the origin of that request. That follows it through a proxy.
 *   <li>Any other message has the origin of the last message that its thread read, unless that
 *       thread has replied since, or the client has its response.
 * </ol>
 *
 * <p>That fits a thread per request, and an event loop that handles each message as it reads it.
 * The origin is missing or wrong if a program hands the work to another thread.
 */
final class RequestTracker {
  /** Bounds the requests of a node that are never answered. */
  private static final int MAX_OPEN_REQUESTS = 100;

  private record SocketCall(Capture.Entry entry, MessageLog.Item item, boolean isRead) {}

  // These maps and sets use the ids of messages.
  private final Map<Integer, Message> origins = new LinkedHashMap<>();
  private final Map<Integer, Message> requestsByReply = new LinkedHashMap<>();
  private final Set<Integer> answeredOrigins = new LinkedHashSet<>();
  private final ListMultimap<Integer, Message> callsByOrigin =
      MultimapBuilder.treeKeys().arrayListValues().build();

  private final Map<Long, Message> lastRequestByExchange = new LinkedHashMap<>();
  private final Map<Integer, Message> lastRequestByConnection = new LinkedHashMap<>();
  private final IdentityHashMap<Object, Message> originByThread = new IdentityHashMap<>();

  /** The requests with an origin that each node has read but not answered. */
  private final ListMultimap<String, Message> openRequests =
      MultimapBuilder.treeKeys().arrayListValues().build();

  RequestTracker(List<MessageLog.Item> items) {
    List<SocketCall> calls = new ArrayList<>();
    for (MessageLog.Item item : items) {
      MessageLog.SocketCalls socket = item.socketCalls();
      if (socket != null) {
        calls.add(new SocketCall(socket.write(), item, false));
        if (socket.read() != null) {
          calls.add(new SocketCall(socket.read(), item, true));
        }
      }
    }
    calls.sort(Comparator.comparingInt(call -> call.entry.order()));
    for (SocketCall call : calls) {
      Object thread = Objects.requireNonNullElseGet(call.entry.thread(), Object::new);
      if (call.isRead) {
        onRead(call.item, thread);
      } else if (call.item.isRequest()) {
        onRequest(call.item, thread);
      } else {
        onReply(call.item, thread);
      }
    }
  }

  private void onRead(MessageLog.Item item, Object thread) {
    if (item.isRequest() && origins.containsKey(item.message().id())) {
      List<Message> open = openRequests.get(item.message().to());
      open.add(item.message());
      if (open.size() > MAX_OPEN_REQUESTS) {
        open.removeFirst();
      }
    }
    boolean isGreeting = !lastRequestByConnection.containsKey(item.connection());
    if (!isGreeting) {
      originByThread.compute(thread, (_, previous) -> origins.get(item.message().id()));
    }
  }

  private void onRequest(MessageLog.Item item, Object thread) {
    Message request = item.message();
    Message earlierPart = lastRequestByExchange.put(item.exchange(), request);
    lastRequestByConnection.put(item.connection(), request);
    Message origin =
        originByThread.compute(thread, (_, ofThread) -> originOfCall(request, ofThread));
    if (request.from().equals(Message.CLIENT)) {
      origins.put(
          request.id(),
          earlierPart != null && item.isPaired() ? originOf(earlierPart).orElse(request) : request);
    } else if (origin != null && !answeredOrigins.contains(origin.id())) {
      origins.put(request.id(), origin);
      callsByOrigin.put(origin.id(), request);
    }
  }

  private @Nullable Message originOfCall(Message call, @Nullable Message ofThread) {
    Identifiers identifiers = Identifiers.in(call.text());
    List<Message> matching =
        openRequests.get(call.from()).stream()
            .filter(open -> open.text().equals(call.text()) || identifiers.occurIn(open.text()))
            .flatMap(open -> originOf(open).stream())
            .toList();
    return matching.isEmpty() || matching.contains(ofThread) ? ofThread : matching.getLast();
  }

  private void onReply(MessageLog.Item item, Object thread) {
    Message reply = item.message();
    Message request =
        item.isPaired()
            ? lastRequestByExchange.get(item.exchange())
            : lastRequestByConnection.get(item.connection());
    originByThread.remove(thread);
    if (request == null) {
      return;
    }
    requestsByReply.put(reply.id(), request);
    openRequests.remove(reply.from(), request);
    Message origin = origins.get(request.id());
    if (origin != null && (item.isPaired() || !answeredOrigins.contains(origin.id()))) {
      origins.put(reply.id(), origin);
      if (reply.to().equals(Message.CLIENT)) {
        answeredOrigins.add(origin.id());
      }
    }
  }

  /** Returns the client request that caused {@code message}, which may be that message itself. */
  Optional<Message> originOf(Message message) {
    return Optional.ofNullable(origins.get(message.id()));
  }

  /** Returns whether the operation at history position {@code operation} caused {@code message}. */
  boolean belongsTo(Message message, int operation) {
    return Objects.equals(originOf(message).orElse(message).operation(), operation);
  }

  /** Returns the request that {@code message} answers, or else that message itself. */
  Message requestOf(Message message) {
    return requestsByReply.getOrDefault(message.id(), message);
  }

  /** Returns the requests between nodes that a client's request caused, in order. */
  List<Message> callsFor(Message clientRequest) {
    return callsByOrigin.get(clientRequest.id());
  }

  /**
   * Returns whether one of some clients' requests, or a call for one, was sent to each of {@code
   * nodes}.
   */
  boolean hasReached(List<Message> clientRequests, List<String> nodes) {
    return clientRequests.stream()
        .flatMap(each -> Stream.concat(Stream.of(each), callsFor(each).stream()))
        .map(Message::to)
        .toList()
        .containsAll(nodes);
  }
}
