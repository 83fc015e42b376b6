package dev.faultline.harness.explain;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.results.OperationText;
import dev.faultline.results.explain.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the requests and responses that belong to each client operation. The clients do not record
 * that, so it is inferred from the times, the node and the key:
 *
 * <ol>
 *   <li>An operation completes as soon as its last response arrives. It therefore gets the exchange
 *       with its node whose response arrived last before its completion.
 *   <li>An operation that was redirected, or got no response, also gets the first request to its
 *       node after its invocation.
 *   <li>An operation can take several round trips, such as a read and a conditional write. If no
 *       concurrent operation uses its connection, it gets the other exchanges on that connection.
 *   <li>An operation without a key can be a sequence of requests on pooled connections. Each
 *       follows the previous response at once, or after a handshake, so they are linked from the
 *       last to the first.
 * </ol>
 *
 * <p>If some of the candidates mention the operation's key, the others are ignored. In a database
 * session or an unknown protocol, a request such as a commit need not repeat the key, so it is
 * enough that another request on its connection does.
 *
 * <p>A client program may use its node only to discover the others, so its exchanges with all nodes
 * are candidates.
 */
final class OperationLinker {

  /** The time within which a client sends its next request if it has a connection. */
  private static final long AT_ONCE_NANOS = 100_000;

  /** A request of a client with its responses. The messages are given by their indexes. */
  private static final class Exchange {
    final Message request;
    final int connection;

    /** Whether its request stands alone, and so names its key. */
    final boolean isStateless;

    final List<Integer> messages = new ArrayList<>();

    /** When each part of the response arrived. */
    final List<Long> responseNanos = new ArrayList<>();

    boolean isAssignedToOperation;

    Exchange(MessageLog.Item request) {
      this.request = request.message();
      this.connection = request.connection();
      this.isStateless = request.isStateless();
    }

    /** Returns the last arrival of a response up to {@code nanos}, or the smallest long. */
    long lastResponseUntil(long nanos) {
      return responseNanos.stream().filter(each -> each <= nanos).reduce(Long.MIN_VALUE, Math::max);
    }
  }

  private final History history;
  private final boolean hasClientProgram;

  /** The exchanges, by the time at which their requests were sent. */
  private final NavigableMap<Long, List<Exchange>> exchanges = new TreeMap<>();

  /** The invocations that have been given an exchange, in order, by its connection. */
  private final SetMultimap<Integer, Integer> invocationsByConnection =
      MultimapBuilder.treeKeys().treeSetValues().build();

  /** The earliest exchange so far of each invocation that may be a sequence of requests. */
  private final Map<Integer, Exchange> sequenceStarts = new TreeMap<>();

  /** The invocations without a key, by the {@link Identifiers} among their arguments. */
  private final SetMultimap<String, Integer> invocationsByIdentifier =
      MultimapBuilder.treeKeys().treeSetValues().build();

  private final Integer[] operationByMessage;

  /** Prepares to link {@code items}, which must be sorted by the time at which they were sent. */
  OperationLinker(List<MessageLog.Item> items, History history, boolean hasClientProgram) {
    this.hasClientProgram = hasClientProgram;
    this.history = history;
    this.operationByMessage = new Integer[items.size()];
    Map<Long, Exchange> open = new LinkedHashMap<>();
    for (int i = 0; i < items.size(); i++) {
      Message message = items.get(i).message();
      long key = items.get(i).exchange();
      if (message.connectsNodes() || message.operation() != null) {
        continue;
      }
      Exchange exchange = open.get(key);
      boolean isRequest = message.from().equals(Message.CLIENT);
      // In an unknown protocol, a request after a response begins the next exchange.
      if (isRequest && (exchange == null || (key < 0 && !exchange.responseNanos.isEmpty()))) {
        exchange = new Exchange(items.get(i));
        open.put(key, exchange);
        exchanges.computeIfAbsent(message.sentNanos(), _ -> new ArrayList<>()).add(exchange);
      }
      if (exchange != null) {
        exchange.messages.add(i);
        if (!isRequest && message.arrivedNanos() != null) {
          exchange.responseNanos.add(message.arrivedNanos());
        }
      }
    }
  }

  /** Returns, for each message, the history position of its operation's invocation, or null. */
  Integer[] link() {
    if (exchanges.isEmpty()) {
      return operationByMessage;
    }
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE && history.key(i) == null) {
        for (String identifier : Identifiers.in(JsonWriter.toString(history.value(i))).values()) {
          invocationsByIdentifier.put(identifier, i);
        }
      }
    }
    List<Integer> withoutFirstRequest = new ArrayList<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0 && history.type(i) == EventType.INVOKE && !linkResponse(i)) {
        withoutFirstRequest.add(i);
      }
    }
    sequenceStarts.replaceAll(
        (invocation, next) -> linkEarlierRequests(invocation, next, AT_ONCE_NANOS));
    for (int invocation : withoutFirstRequest) {
      candidates(invocation, history.node(invocation)).stream()
          .findFirst()
          .ifPresent(exchange -> assign(exchange, invocation));
    }
    sequenceStarts.replaceAll(
        (invocation, next) -> linkEarlierRequests(invocation, next, Long.MAX_VALUE));
    for (int connection : List.copyOf(invocationsByConnection.keySet())) {
      linkOtherRoundTrips(connection);
    }
    return operationByMessage;
  }

  /** Links the exchanges that led to {@code next}, and returns the earliest. */
  private Exchange linkEarlierRequests(int invocation, Exchange next, long maxGapNanos) {
    long sentNanos = next.request.sentNanos();
    Optional<Exchange> previous =
        candidates(invocation, next.request.to()).stream()
            .filter(exchange -> exchange.lastResponseUntil(sentNanos) >= sentNanos - maxGapNanos)
            .max(Comparator.comparingLong(exchange -> exchange.lastResponseUntil(sentNanos)));
    previous.ifPresent(exchange -> assign(exchange, invocation));
    return previous
        .map(exchange -> linkEarlierRequests(invocation, exchange, maxGapNanos))
        .orElse(next);
  }

  /**
   * Gives each operation that had {@code connection} to itself the exchanges that it made on it.
   */
  private void linkOtherRoundTrips(int connection) {
    List<Integer> invocations = List.copyOf(invocationsByConnection.get(connection));
    long busyUntilNanos = Long.MIN_VALUE;
    for (int i = 0; i < invocations.size(); i++) {
      int invocation = invocations.get(i);
      boolean isAlone =
          busyUntilNanos <= history.timeNanos(invocation)
              && (i + 1 == invocations.size()
                  || completionNanosOrMax(invocation) <= history.timeNanos(invocations.get(i + 1)));
      if (isAlone) {
        Predicate<Exchange> mentionsKey = mentionsKey(invocation);
        unassignedDuring(invocation).stream()
            .filter(exchange -> exchange.connection == connection)
            .filter(exchange -> !exchange.isStateless || mentionsKey.test(exchange))
            .forEach(exchange -> assign(exchange, invocation));
      }
      busyUntilNanos = Math.max(busyUntilNanos, completionNanosOrMax(invocation));
    }
  }

  /** Links the last response, and returns whether it came from the node that was asked first. */
  private boolean linkResponse(int invocation) {
    int completion = history.counterpart(invocation);
    if (completion < 0) {
      return false;
    }
    long endNanos = history.timeNanos(completion);
    String node = OperationText.finalNode(history, invocation);
    Optional<Exchange> last =
        candidates(invocation, node).stream()
            .filter(exchange -> exchange.lastResponseUntil(endNanos) != Long.MIN_VALUE)
            // An operation that timed out must not take the response to a later one.
            .filter(exchange ->
                history.type(completion) == EventType.OK
                    || endNanos - exchange.lastResponseUntil(endNanos) < 1_000_000)
            .max(Comparator.comparingLong(exchange -> exchange.lastResponseUntil(endNanos)));
    last.ifPresent(exchange -> assign(exchange, invocation));
    last.filter(exchange -> exchange.isStateless && history.key(invocation) == null)
        .ifPresent(exchange -> sequenceStarts.put(invocation, exchange));
    // A rule's query goes straight to its role, whichever node its client has.
    return last.isPresent()
        && (Objects.equals(node, history.node(invocation))
            || history.f(invocation).equals(RulesChecker.EXPECT));
  }

  /** Returns the unassigned exchanges with {@code node} that began during an operation. */
  private List<Exchange> candidates(int invocation, @Nullable String node) {
    boolean allowsAnyNode = hasClientProgram && !OperationText.isRerouted(history, invocation);
    List<Exchange> all =
        unassignedDuring(invocation).stream()
            .filter(exchange -> allowsAnyNode || exchange.request.to().equals(node))
            .filter(exchange -> !namesAnotherOperation(exchange, invocation))
            .toList();
    Predicate<Exchange> mentionsKey = mentionsKey(invocation);
    List<Integer> connections =
        all.stream().filter(mentionsKey).map(exchange -> exchange.connection).toList();
    List<Exchange> mentioning =
        all.stream()
            .filter(exchange ->
                exchange.isStateless
                    ? mentionsKey.test(exchange)
                    : connections.contains(exchange.connection))
            .toList();
    return mentioning.isEmpty() ? all : mentioning;
  }

  private boolean namesAnotherOperation(Exchange exchange, int invocation) {
    List<Set<Integer>> owners =
        Identifiers.in(exchange.request.text()).values().stream()
            .map(invocationsByIdentifier::get)
            .toList();
    return owners.stream().anyMatch(each -> each.size() == 1)
        && owners.stream().noneMatch(each -> each.contains(invocation));
  }

  private List<Exchange> unassignedDuring(int invocation) {
    return exchanges
        .subMap(history.timeNanos(invocation), true, completionNanosOrMax(invocation), true)
        .values()
        .stream()
        .flatMap(List::stream)
        .filter(exchange -> !exchange.isAssignedToOperation)
        .toList();
  }

  private long completionNanosOrMax(int invocation) {
    int completion = history.counterpart(invocation);
    return completion < 0 ? Long.MAX_VALUE : history.timeNanos(completion);
  }

  /** Returns a test of whether a request names the operation's key. Without a key, all do. */
  private Predicate<Exchange> mentionsKey(int invocation) {
    String key = history.key(invocation);
    if (key == null) {
      return exchange -> true;
    }
    Pattern mention = Pattern.compile(Pattern.quote(key) + "(?!\\d)");
    return exchange -> mention.matcher(exchange.request.text()).find();
  }

  private void assign(Exchange exchange, int invocation) {
    exchange.isAssignedToOperation = true;
    invocationsByConnection.put(exchange.connection, invocation);
    exchange.messages.forEach(index -> operationByMessage[index] = history.place(invocation));
  }
}
