package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns operations with call and return times into a sequence of events. Events with equal times
 * are concurrent, and overlapping operations of one client get separate processes.
 */
final class OperationTimeline {
  /** The return time of an operation that never returned. */
  static final long NEVER = Long.MAX_VALUE;

  private static final class Client {
    final String name;
    final boolean isNamed;
    final boolean isNumber;
    @Nullable Pending last;
    final Deque<Integer> idleProcesses = new ArrayDeque<>();

    Client(Json name) {
      this.isNumber = name instanceof Json.Int;
      this.isNamed = !(name instanceof Json.Null);
      this.name = Objects.requireNonNullElse(IndependentKeys.name(name), "0");
    }
  }

  /** An operation. Its invocation has the function and key of its completion. */
  private record Operation(
      Client client, long callTime, long returnTime, Json argument, Event completion) {
    /**
     * Returns the transaction of its client that returned at the time of this one's call, if any.
     */
    @Nullable Pending predecessor() {
      Pending last = client.last;
      return last != null
              && last.returnTime() == callTime
              && client.isNamed
              && EventSyntax.functionOf(EventType.INVOKE, argument) != null
          ? last
          : null;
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

  /** The client of each process that does not have its number. */
  final Map<Integer, String> processNames = new HashMap<>();

  void add(Json client, long callTime, long returnTime, OperationRecords.EventPair events) {
    operations.add(
        new Operation(
            clients.computeIfAbsent(client, Client::new),
            callTime,
            returnTime,
            events.invocation().value(),
            events.completion()));
  }

  /** Passes all events to {@code sink} in the order of their times. */
  void forEachEvent(Consumer<Event> sink) {
    boolean unused = forEachEvent(/* keepsSessions= */ false, sink);
  }

  /**
   * Passes all events to {@code sink}.
   *
   * @param keepsSessions whether a transaction follows one of its client that returned at the time
   *     of its call
   * @return whether that has also ordered transactions of different clients, which may be wrong
   */
  boolean forEachEvent(boolean keepsSessions, Consumer<Event> sink) {
    operations.sort((first, second) -> Long.compare(first.callTime(), second.callTime()));
    long timeOrigin = operations.isEmpty() ? 0 : Math.min(0, operations.getFirst().callTime());
    ProcessNames processes = new ProcessNames();
    for (Client client : clients.values()) {
      // Reserve the clients' own numbers before assigning additional processes.
      client.idleProcesses.clear();
      client.idleProcesses.add(
          processes.contains(client.name)
              ? processes.allocateUnnamed()
              : processes.getOrAssignNumber(client.name));
    }
    PriorityQueue<Pending> pending = new PriorityQueue<>();
    IntConsumer invoke =
        index -> {
          Operation operation = operations.get(index);
          Integer idle = operation.client().idleProcesses.poll();
          int process = idle == null ? processes.allocateUnnamed() : idle;
          if (operation.client().isNamed && (idle == null || !operation.client().isNumber)) {
            processNames.computeIfAbsent(process, unused -> "client " + operation.client().name);
          }
          sink.accept(operation.invocation(process, timeOrigin));
          if (operation.returnTime() != NEVER) {
            operation.client().last = new Pending(operation.returnTime(), index, process);
            pending.add(operation.client().last);
          }
        };
    // Transactions that continue a session wait for all other calls with the same time.
    List<Integer> continuing = new ArrayList<>();
    boolean ordersClients = false;
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      emitCompletionsBefore(operation.callTime(), pending, timeOrigin, sink);
      if (keepsSessions && operation.predecessor() != null) {
        continuing.add(i);
      } else {
        invoke.accept(i);
      }
      if (!continuing.isEmpty()
          && (i + 1 == operations.size()
              || operations.get(i + 1).callTime() > operation.callTime())) {
        ordersClients |=
            continuing.stream().map(index -> operations.get(index).client()).distinct().count() > 1;
        for (int index : continuing) {
          Pending before = operations.get(index).predecessor();
          if (before != null && pending.remove(before)) {
            emitCompletion(before, timeOrigin, sink);
          }
          invoke.accept(index);
        }
        continuing.clear();
      }
    }
    emitCompletionsBefore(NEVER, pending, timeOrigin, sink);
    return ordersClients;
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
    if (operation.completion().type() != EventType.INFO) {
      operation.client().idleProcesses.add(next.process());
    }
  }
}
