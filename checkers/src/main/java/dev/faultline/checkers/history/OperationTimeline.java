package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns operations with call and return times into a sequence of events. Overlapping operations of
 * one client get separate processes.
 */
final class OperationTimeline {
  /** The return time of an operation that never returned. */
  static final long NEVER = Long.MAX_VALUE;

  private static final class Client {
    final int number;
    final String name;
    final boolean isNamed;
    final boolean isNumber;
    final Deque<Integer> idleProcesses = new ArrayDeque<>();

    /** The invocations that never return, and whose process has not been used again. */
    final Deque<Event> unanswered = new ArrayDeque<>();

    /** Whether some of its operations overlap, so that it has several threads. */
    boolean hasOverlaps;

    Client(int number, Json name) {
      this.number = number;
      this.isNumber = name instanceof Json.Int;
      this.isNamed = !(name instanceof Json.Null);
      this.name = Objects.requireNonNullElse(IndependentKeys.name(name), "0");
    }
  }

  /** An operation in progress. {@code operationIndex} is its place in the order of calls. */
  private record Pending(long returnTime, int operationIndex, int process)
      implements Comparable<Pending> {
    @Override
    public int compareTo(Pending other) {
      return returnTime == other.returnTime
          ? Integer.compare(operationIndex, other.operationIndex)
          : Long.compare(returnTime, other.returnTime);
    }
  }

  private final Map<Json, Client> clientsByName = new HashMap<>();
  private final List<Client> clients = new ArrayList<>();
  private final OperationColumns operations = new OperationColumns();

  /** The operations, sorted by call time. An "index" in this class is a position in this array. */
  private int[] order = new int[0];

  /** The client of each process that does not have its number, in the last pass. */
  private final Map<Integer, String> processNames = new HashMap<>();

  void add(Json client, long callTime, long returnTime, Json argument, Event completion) {
    Client known = clientsByName.get(client);
    if (known == null) {
      known = new Client(clients.size(), client);
      clients.add(known);
      clientsByName.put(client, known);
    }
    operations.add(known.number, callTime, returnTime, argument, completion);
  }

  private Client client(int index) {
    return clients.get(operations.client(order[index]));
  }

  private long callTime(int index) {
    return operations.callTime(order[index]);
  }

  private long returnTime(int index) {
    return operations.returnTime(order[index]);
  }

  /** Returns the earliest time at which a sequential client can call its next operation. */
  private long endTime(int index) {
    return returnTime(index) == NEVER ? callTime(index) : returnTime(index);
  }

  /** Builds the history. If equal times leave its order open, it has both orders. */
  History build(Optional<EventOrder> order, boolean truncated, Ambiguities ambiguities) {
    if (truncated) {
      ambiguities.add(Ambiguities.TRUNCATED);
    }
    if (order.isEmpty() && seemsToHaveTwoClocks()) {
      ambiguities.add(
          new Doubt(
              "calls and returns seem to come from different clocks; use one, or trust them with --ordered-by time",
              /* ofValid= */ true));
    }
    Doubt ambiguity = ambiguities.strongest().orElse(null);
    HistoryBuilder builder = new HistoryBuilder();
    boolean isUncertain =
        forEachEvent(!order.equals(Optional.of(EventOrder.TIME)), builder::append);
    History history = builder.build(truncated, null, processNames, ambiguity);
    if (!isUncertain || order.isPresent()) {
      return history;
    }
    HistoryBuilder concurrent = new HistoryBuilder();
    boolean _ = forEachEvent(/* keepsClientOrder= */ false, concurrent::append);
    OtherOrder inClientOrder =
        OtherOrder.ofClients(
            history, "record finer times, or choose with --ordered-by time or --ordered-by file");
    return concurrent.build(truncated, inClientOrder, processNames, ambiguity);
  }

  /** Returns whether several operations returned, and each at an implausibly late time. */
  private boolean seemsToHaveTwoClocks() {
    int returned = 0;
    for (int i = 0; i < operations.size(); i++) {
      if (operations.returnTime(i) != NEVER) {
        if (!TimeScale.seemFromDifferentClocks(operations.callTime(i), operations.returnTime(i))) {
          return false;
        }
        returned++;
      }
    }
    return returned > 1;
  }

  /**
   * Passes all events to {@code sink} in the order of their times.
   *
   * @param keepsClientOrder whether an operation follows one of its client that returned at the
   *     time of its call; otherwise events with equal times are concurrent
   * @return whether that order may be wrong, because it is not that of one session of transactions
   */
  boolean forEachEvent(boolean keepsClientOrder, Consumer<Event> sink) {
    order = operations.byCallTime();
    processNames.clear();
    return new Pass(keepsClientOrder && mayHaveSuccessors() ? successors() : Map.of(), sink).run();
  }

  /** Returns false in the usual case that every client calls only after its last return. */
  private boolean mayHaveSuccessors() {
    long[] latestEnds = new long[clients.size()];
    Arrays.fill(latestEnds, Long.MIN_VALUE);
    for (int i = 0; i < order.length; i++) {
      int client = operations.client(order[i]);
      if (callTime(i) <= latestEnds[client]) {
        return true;
      }
      latestEnds[client] = endTime(i);
    }
    return false;
  }

  /**
   * Returns, by index, the operations that a client called next at the time of each return. All
   * operations without a client may be those of one client.
   */
  private Map<Integer, List<Integer>> successors() {
    Map<Client, List<Integer>> indexesByClient = new HashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      indexesByClient.computeIfAbsent(client(i), _ -> new ArrayList<>()).add(i);
    }
    Map<Integer, List<Integer>> successors = new HashMap<>();
    for (List<Integer> indexes : indexesByClient.values()) {
      indexes.sort(
          Comparator.<Integer>comparingLong(this::callTime).thenComparingLong(this::endTime));
      NavigableMap<Long, Integer> lastByReturnTime = new TreeMap<>();
      long latestEnd = Long.MIN_VALUE;
      for (int index : indexes) {
        client(index).hasOverlaps |= callTime(index) < latestEnd;
        latestEnd = Math.max(latestEnd, endTime(index));
        lastByReturnTime.headMap(callTime(index)).clear();
        Integer last = lastByReturnTime.get(callTime(index));
        if (last != null) {
          successors.computeIfAbsent(last, _ -> new ArrayList<>()).add(index);
        }
        lastByReturnTime.put(returnTime(index), index);
      }
    }
    return successors;
  }

  /** One pass over the operations, which are sorted by call time. */
  private final class Pass {
    private final Map<Integer, List<Integer>> successors;
    private final Consumer<Event> sink;
    private final long timeOrigin = order.length == 0 ? 0 : Math.min(0, callTime(0));
    private final ProcessNames processes = new ProcessNames();
    private final PriorityQueue<Pending> pending = new PriorityQueue<>();

    /**
     * The pending operations that have successors. Most recorders append an operation when it
     * returns, so the file shows the order of returns.
     */
    private final PriorityQueue<Pending> continued =
        new PriorityQueue<>(
            Comparator.comparingLong(Pending::returnTime)
                .thenComparingInt(each -> order[each.operationIndex()]));

    private boolean isUncertain;

    Pass(Map<Integer, List<Integer>> successors, Consumer<Event> sink) {
      this.successors = successors;
      this.sink = sink;
      for (Client client : clients) {
        // Reserve the clients' own numbers before assigning additional processes.
        client.idleProcesses.clear();
        client.unanswered.clear();
        client.idleProcesses.add(
            processes.contains(client.name)
                ? processes.allocateUnnamed()
                : processes.getOrAssignNumber(client.name));
      }
    }

    boolean run() {
      BitSet hasPredecessor = new BitSet();
      successors.values().forEach(indexes -> indexes.forEach(hasPredecessor::set));
      for (int i = 0; i < operations.size(); i++) {
        long time = callTime(i);
        completeBefore(time);
        if (!hasPredecessor.get(i)) {
          invoke(i);
        }
        // Operations with a predecessor wait for all other calls with the same time.
        if (i + 1 == operations.size() || callTime(i + 1) != time) {
          invokeSuccessorsAt(time);
        }
      }
      completeBefore(NEVER);
      return isUncertain;
    }

    private void invokeSuccessorsAt(long time) {
      Client first = null;
      while (!continued.isEmpty() && continued.element().returnTime() == time) {
        Pending before = continued.remove();
        complete(before);
        for (int index : successors.getOrDefault(before.operationIndex(), List.of())) {
          first = first == null ? client(index) : first;
          isUncertain |=
              !client(index).equals(first)
                  || !first.isNamed
                  || first.hasOverlaps
                  || !isTransaction(index);
          invoke(index);
        }
      }
    }

    private void invoke(int index) {
      Integer idle = takeIdleProcess(index);
      int process = idle == null ? processes.allocateUnnamed() : idle;
      if (client(index).isNamed && (idle == null || !client(index).isNumber)) {
        processNames.computeIfAbsent(process, _ -> "client " + client(index).name);
      }
      Event invocation = operations.invocation(order[index], process, callTime(index) - timeOrigin);
      sink.accept(invocation);
      if (returnTime(index) != NEVER) {
        (!successors.isEmpty() && successors.containsKey(index) ? continued : pending)
            .add(new Pending(returnTime(index), index, process));
      } else if (client(index).isNamed) {
        client(index).unanswered.add(invocation);
      }
    }

    /**
     * If none is idle, ends an operation that never returns as {@code info}, and takes its process.
     */
    private @Nullable Integer takeIdleProcess(int index) {
      Client client = client(index);
      if (!client.idleProcesses.isEmpty() || client.unanswered.isEmpty()) {
        return client.idleProcesses.poll();
      }
      Event invocation = client.unanswered.remove();
      sink.accept(
          invocation
              .at(callTime(index) - timeOrigin)
              .ended(EventType.INFO, invocation.value(), null));
      return invocation.process();
    }

    private void completeBefore(long time) {
      while (!pending.isEmpty() && pending.element().returnTime() < time) {
        complete(pending.remove());
      }
    }

    private boolean isTransaction(int index) {
      Json argument = operations.invocation(order[index], 0, 0).value();
      return EventSyntax.functionOf(EventType.INVOKE, argument) != null;
    }

    private void complete(Pending next) {
      Client client = client(next.operationIndex());
      Event completion =
          operations.completion(
              order[next.operationIndex()], next.process(), next.returnTime() - timeOrigin);
      sink.accept(completion);
      // Locks and sessions belong to a process. A named client keeps it even after a timeout, and
      // operations without a client must not share one.
      if (client.isNamed) {
        client.idleProcesses.add(next.process());
      }
    }
  }
}
