package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Turns operations with call and return times into a sequence of events. Events with equal times
 * are concurrent, and overlapping operations of one client get separate processes.
 */
final class OperationTimeline {
  /** The return time of an operation that never returned. */
  static final long NEVER = Long.MAX_VALUE;

  private static final class Client {
    final String name;
    final Deque<Integer> idleProcesses = new ArrayDeque<>();

    Client(Json name) {
      this.name = Objects.requireNonNullElse(IndependentKeys.name(name), "0");
    }
  }

  /** An operation. Its invocation has the function and key of its completion. */
  private record Operation(
      Client client, long callTime, long returnTime, Json argument, Event completion) {
    Event invocation(int process, long timeOrigin) {
      return new Event(
          callTime - timeOrigin,
          process,
          EventType.INVOKE,
          completion.f(),
          completion.key(),
          argument,
          null,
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
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      emitCompletionsBefore(operation.callTime(), pending, timeOrigin, sink);
      Integer idle = operation.client().idleProcesses.poll();
      int process = idle == null ? processes.allocateUnnamed() : idle;
      sink.accept(operation.invocation(process, timeOrigin));
      if (operation.returnTime() != NEVER) {
        pending.add(new Pending(operation.returnTime(), i, process));
      }
    }
    emitCompletionsBefore(NEVER, pending, timeOrigin, sink);
  }

  private void emitCompletionsBefore(
      long time, PriorityQueue<Pending> pending, long timeOrigin, Consumer<Event> sink) {
    while (!pending.isEmpty() && pending.element().returnTime() < time) {
      Pending next = pending.remove();
      Operation operation = operations.get(next.operationIndex());
      sink.accept(operation.completion().by(next.process(), next.returnTime() - timeOrigin));
      if (operation.completion().type() != EventType.INFO) {
        operation.client().idleProcesses.add(next.process());
      }
    }
  }
}
