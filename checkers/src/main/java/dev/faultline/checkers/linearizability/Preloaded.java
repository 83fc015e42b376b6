package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.operations.Limits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A set or a queue that starts with declared values, or with any distinct values that no operation
 * adds.
 *
 * <p>In the latter case, each such value that a client saw must have been there from the start, and
 * any other can only rule out orders. So the history is checked as if those values had been added
 * before its first event.
 *
 * @param delegate the model of the empty collection
 * @param start an array of the initial values, or {@link Register#ANY}
 */
record Preloaded<S>(BuiltInModel<S> delegate, Json start)
    implements BuiltInModel<S>, ForwardingModel<S> {

  @Override
  public String description() {
    return name() + "=" + (start instanceof Json.Array ? JsonWriter.toString(start) : FOUND);
  }

  @Override
  public S initial() {
    return delegate.initial();
  }

  @Override
  public @Nullable S step(S state, Call call) {
    return delegate.step(state, call);
  }

  @Override
  public Call normalize(Call call, int process) {
    return delegate.normalize(call, process);
  }

  /** Returns {@code history} after the operations that load its keys. */
  History load(History history, Limits limits) {
    String add = delegate instanceof SetOfValues ? SetOfValues.ADD : Sequence.QUEUE.put();
    List<Event> loads = new ArrayList<>();
    for (int[] invocations : KeyHistory.invocationsByKey(history, limits)) {
      for (Json value :
          start instanceof Json.Array(List<Json> declared)
              ? declared
              : contents(new KeyHistory(history, delegate, invocations).all(limits), add)) {
        Event invocation = Event.invoke(0, add, history.key(invocations[0]), value);
        loads.addAll(List.of(invocation, invocation.ok(value)));
      }
    }
    return HistoryBuilder.prepend(loads, "the initial load", history);
  }

  /**
   * Returns the initial values in the order of a queue. The read that lists most of them has their
   * order, and the others were dequeued before it.
   */
  private static Set<Json> contents(List<TimedOperation> operations, String add) {
    Set<Json> added =
        operations.stream()
            .map(TimedOperation::call)
            .filter(call -> call.f().equals(add))
            .map(Call::argument)
            .collect(Collectors.toSet());
    Set<Json> contents = new LinkedHashSet<>();
    List<Json> longestRead = List.of();
    for (TimedOperation operation : operations) {
      List<Json> seen =
          seenBy(operation.call()).stream().filter(value -> !added.contains(value)).toList();
      contents.addAll(seen);
      if (UnorderedQueue.isRead(operation.call()) && seen.size() > longestRead.size()) {
        longestRead = seen;
      }
    }
    longestRead.forEach(contents::remove);
    contents.addAll(longestRead);
    return contents;
  }

  private static List<Json> seenBy(Call call) {
    return switch (call.f()) {
      case SetOfValues.READ -> Members.elements(call.result());
      case SetOfValues.ADD, SetOfValues.CONTAINS, SetOfValues.REMOVE ->
          call.result().equals(Json.of(true)) ? List.of(call.argument()) : List.of();
      default -> UnorderedQueue.dequeued(call);
    };
  }
}
