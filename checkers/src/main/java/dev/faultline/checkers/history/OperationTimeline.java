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
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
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

  /**
   * Passes all events to {@code sink} in the order of their times.
   *
   * @param keepsClientOrder whether an operation follows one of its client that returned at the
   *     time of its call; otherwise events with equal times are concurrent
   * @return whether that order may be wrong, because it is not that of one session of transactions
   */
  boolean forEachEvent(boolean keepsClientOrder, Consumer<Event> sink) {
    operations.sort(Comparator.comparingLong(Operation::callTime));
    Map<Integer, List<Integer>> successors = keepsClientOrder ? successors() : Map.of();
    BitSet hasPredecessor = new BitSet();
    successors.values().forEach(indexes -> indexes.forEach(hasPredecessor::set));
    processNames.clear();
    long timeOrigin = operations.isEmpty() ? 0 : Math.min(0, operations.getFirst().callTime());
    ProcessNames processes = new ProcessNames();
    for (Client client : clients.values()) {
      // Reserve the clients' own numbers before assigning additional processes.
      client.idleProcesses.clear();
      client.unanswered.clear();
      client.idleProcesses.add(
          processes.contains(client.name)
              ? processes.allocateUnnamed()
              : processes.getOrAssignNumber(client.name));
    }
    PriorityQueue<Pending> pending = new PriorityQueue<>();
    // Most recorders append an operation when it returns, so the file shows the order of returns.
    PriorityQueue<Pending> continued =
        new PriorityQueue<>(
            Comparator.comparingLong(Pending::returnTime)
                .thenComparingInt(each -> operations.get(each.operationIndex()).position()));
    IntConsumer invoke =
        index -> {
          Operation operation = operations.get(index);
          Integer idle = takeIdleProcess(operation, timeOrigin, sink);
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
        };
    boolean isUncertain = false;
    for (int i = 0; i < operations.size(); i++) {
      long time = operations.get(i).callTime();
      emitCompletionsBefore(time, pending, timeOrigin, sink);
      if (!hasPredecessor.get(i)) {
        invoke.accept(i);
      }
      if (i + 1 < operations.size() && operations.get(i + 1).callTime() == time) {
        continue;
      }
      // Operations with a predecessor wait for all other calls with the same time.
      Client first = null;
      while (!continued.isEmpty() && continued.element().returnTime() == time) {
        Pending before = continued.remove();
        emitCompletion(before, timeOrigin, sink);
        for (int index : successors.getOrDefault(before.operationIndex(), List.of())) {
          Operation next = operations.get(index);
          first = first == null ? next.client() : first;
          isUncertain |= !next.client().equals(first) || !next.isTransaction();
          invoke.accept(index);
        }
      }
    }
    emitCompletionsBefore(NEVER, pending, timeOrigin, sink);
    return isUncertain;
  }

  /** A process that waits in vain becomes idle, and its operation's outcome stays unknown. */
  private static @Nullable Integer takeIdleProcess(
      Operation next, long timeOrigin, Consumer<Event> sink) {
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

  /**
   * Returns, by index, the operations that a client called next at the time of each return. A
   * client whose operations overlap has several threads, and only its transactions form a session.
   */
  private Map<Integer, List<Integer>> successors() {
    Map<Client, List<Integer>> indexesByClient = new HashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i).client().isNamed) {
        indexesByClient
            .computeIfAbsent(operations.get(i).client(), unused -> new ArrayList<>())
            .add(i);
      }
    }
    Map<Integer, List<Integer>> successors = new HashMap<>();
    for (List<Integer> indexes : indexesByClient.values()) {
      indexes.sort(
          Comparator.comparing(
              operations::get,
              Comparator.comparingLong(Operation::callTime).thenComparingLong(Operation::endTime)));
      boolean isSequential =
          IntStream.range(1, indexes.size())
              .allMatch(i ->
                  operations.get(indexes.get(i - 1)).endTime()
                      <= operations.get(indexes.get(i)).callTime());
      int last = -1;
      for (int index : indexes) {
        Operation operation = operations.get(index);
        if (last >= 0
            && operations.get(last).returnTime() == operation.callTime()
            && (isSequential || operation.isTransaction())) {
          successors.computeIfAbsent(last, unused -> new ArrayList<>()).add(index);
        }
        last = operation.returnTime() == NEVER ? last : index;
      }
    }
    return successors;
  }

  private void emitCompletionsBefore(
      long time, PriorityQueue<Pending> pending, long timeOrigin, Consumer<Event> sink) {
    while (!pending.isEmpty() && pending.element().returnTime() < time) {
      emitCompletion(pending.remove(), timeOrigin, sink);
    }
  }

  private void emitCompletion(Pending next, long timeOrigin, Consumer<Event> sink) {
    Operation operation = operations.get(next.operationIndex());
    sink.accept(operation.completion().by(next.process(), next.returnTime() - timeOrigin));
    // Locks and sessions belong to a process, so a named client keeps it after a timeout.
    if (operation.client().isNamed || operation.completion().type() != EventType.INFO) {
      operation.client().idleProcesses.add(next.process());
    }
  }
}
