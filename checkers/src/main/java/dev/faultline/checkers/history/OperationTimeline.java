package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns operations with call and return times into a sequence of events. Overlapping operations of
 * one client get separate processes.
 */
final class OperationTimeline {
  /** The return time of an operation that never returned. */
  static final long NEVER = Long.MAX_VALUE;

  private static final class Client {
    final String name;
    final boolean isNamed;
    final boolean isNumber;
    final Deque<Integer> idleProcesses = new ArrayDeque<>();

    /** The invocations that never return, and whose process has not been used again. */
    final Deque<Event> unanswered = new ArrayDeque<>();

    /** Whether some of its operations overlap, so that it has several threads. */
    boolean hasOverlaps;

    Client(Json name) {
      this.isNumber = name instanceof Json.Int;
      this.isNamed = !(name instanceof Json.Null);
      this.name = Objects.requireNonNullElse(IndependentKeys.name(name), "0");
    }
  }

  /**
   * An operation. Its invocation has the function and key of its completion.
   *
   * @param position its number in the file
   */
  private record Operation(
      int position,
      Client client,
      long callTime,
      long returnTime,
      Json argument,
      Event completion) {

    boolean isTransaction() {
      return EventSyntax.functionOf(EventType.INVOKE, argument) != null;
    }

    /** Returns the earliest time at which a sequential client can call its next operation. */
    long endTime() {
      return returnTime == NEVER ? callTime : returnTime;
    }

    Event invocation(int process, long timeOrigin) {
      return new Event(
          callTime - timeOrigin,
          process,
          EventType.INVOKE,
          completion.f(),
          completion.key(),
          argument,
          completion.node(),
          null,
          null);
    }
  }

  private record Pending(long returnTime, int operationIndex, int process)
      implements Comparable<Pending> {
    @Override
    public int compareTo(Pending other) {
      return returnTime == other.returnTime
          ? Integer.compare(operationIndex, other.operationIndex)
          : Long.compare(returnTime, other.returnTime);
    }
  }

  private final Map<Json, Client> clients = new LinkedHashMap<>();
  private final List<Operation> operations = new ArrayList<>();

  /** The client of each process that does not have its number, in the last pass. */
  final Map<Integer, String> processNames = new HashMap<>();

  void add(Json client, long callTime, long returnTime, OperationRecords.EventPair events) {
    operations.add(
        new Operation(
            operations.size(),
            clients.computeIfAbsent(client, Client::new),
            callTime,
            returnTime,
            events.invocation().value(),
            events.completion()));
  }

  /** Returns whether several operations returned, and each at an implausibly late time. */
  boolean seemsToHaveTwoClocks() {
    return returned().limit(2).count() == 2
        && returned()
            .allMatch(
                each -> TimeScale.seemFromDifferentClocks(each.callTime(), each.returnTime()));
  }

  private Stream<Operation> returned() {
    return operations.stream().filter(each -> each.returnTime() != NEVER);
  }

  /**
   * Passes all events to {@code sink} in the order of their times.
   *
   * @param keepsClientOrder whether an operation follows one of its client that returned at the
   *     time of its call; otherwise events with equal times are concurrent
   * @return whether that order may be wrong, because it is not that of one session of transactions
   */
  boolean forEachEvent(boolean keepsClientOrder, Consumer<Event> sink) {
    operations.sort(Comparator.comparingLong(Operation::callTime));
    processNames.clear();
    return new Pass(keepsClientOrder ? successors() : Map.of(), sink).run();
  }

  /**
   * Returns, by index, the operations that a client called next at the time of each return. All
   * operations without a client may be those of one client.
   */
  private Map<Integer, List<Integer>> successors() {
    Map<Client, List<Integer>> indexesByClient = new HashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      indexesByClient
          .computeIfAbsent(operations.get(i).client(), unused -> new ArrayList<>())
          .add(i);
    }
    Map<Integer, List<Integer>> successors = new HashMap<>();
    for (List<Integer> indexes : indexesByClient.values()) {
      indexes.sort(
          Comparator.comparing(
              operations::get,
              Comparator.comparingLong(Operation::callTime).thenComparingLong(Operation::endTime)));
      NavigableMap<Long, Integer> lastByReturnTime = new TreeMap<>();
      long latestEnd = Long.MIN_VALUE;
      for (int index : indexes) {
        Operation operation = operations.get(index);
        operation.client().hasOverlaps |= operation.callTime() < latestEnd;
        latestEnd = Math.max(latestEnd, operation.endTime());
        lastByReturnTime.headMap(operation.callTime()).clear();
        Integer last = lastByReturnTime.get(operation.callTime());
        if (last != null) {
          successors.computeIfAbsent(last, unused -> new ArrayList<>()).add(index);
        }
        lastByReturnTime.put(operation.returnTime(), index);
      }
    }
    return successors;
  }

  /** One pass over the operations, which are sorted by call time. */
  private final class Pass {
    private final Map<Integer, List<Integer>> successors;
    private final Consumer<Event> sink;
    private final long timeOrigin =
        operations.isEmpty() ? 0 : Math.min(0, operations.getFirst().callTime());
    private final ProcessNames processes = new ProcessNames();
    private final PriorityQueue<Pending> pending = new PriorityQueue<>();

    /**
     * The pending operations that have successors. Most recorders append an operation when it
     * returns, so the file shows the order of returns.
     */
    private final PriorityQueue<Pending> continued =
        new PriorityQueue<>(
            Comparator.comparingLong(Pending::returnTime)
                .thenComparingInt(each -> operations.get(each.operationIndex()).position()));

    private boolean isUncertain;

    Pass(Map<Integer, List<Integer>> successors, Consumer<Event> sink) {
      this.successors = successors;
      this.sink = sink;
      for (Client client : clients.values()) {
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
        long time = operations.get(i).callTime();
        completeBefore(time);
        if (!hasPredecessor.get(i)) {
          invoke(i);
        }
        // Operations with a predecessor wait for all other calls with the same time.
        if (i + 1 == operations.size() || operations.get(i + 1).callTime() != time) {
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
          Operation next = operations.get(index);
          first = first == null ? next.client() : first;
          isUncertain |=
              !next.client().equals(first)
                  || !first.isNamed
                  || first.hasOverlaps
                  || !next.isTransaction();
          invoke(index);
        }
      }
    }

    private void invoke(int index) {
      Operation operation = operations.get(index);
      Integer idle = takeIdleProcess(operation);
      int process = idle == null ? processes.allocateUnnamed() : idle;
      if (operation.client().isNamed && (idle == null || !operation.client().isNumber)) {
        processNames.computeIfAbsent(process, unused -> "client " + operation.client().name);
      }
      Event invocation = operation.invocation(process, timeOrigin);
      sink.accept(invocation);
      if (operation.returnTime() != NEVER) {
        (successors.containsKey(index) ? continued : pending)
            .add(new Pending(operation.returnTime(), index, process));
      } else if (operation.client().isNamed) {
        operation.client().unanswered.add(invocation);
      }
    }

    /**
     * If none is idle, ends an operation that never returns as {@code info}, and takes its process.
     */
    private @Nullable Integer takeIdleProcess(Operation next) {
      Client client = next.client();
      if (!client.idleProcesses.isEmpty() || client.unanswered.isEmpty()) {
        return client.idleProcesses.poll();
      }
      Event invocation = client.unanswered.remove();
      sink.accept(
          invocation
              .at(next.callTime() - timeOrigin)
              .ended(EventType.INFO, invocation.value(), null));
      return invocation.process();
    }

    private void completeBefore(long time) {
      while (!pending.isEmpty() && pending.element().returnTime() < time) {
        complete(pending.remove());
      }
    }

    private void complete(Pending next) {
      Operation operation = operations.get(next.operationIndex());
      sink.accept(operation.completion().by(next.process(), next.returnTime() - timeOrigin));
      // Locks and sessions belong to a process, so a named client keeps it after a timeout.
      if (operation.client().isNamed || operation.completion().type() != EventType.INFO) {
        operation.client().idleProcesses.add(next.process());
      }
    }
  }
}
