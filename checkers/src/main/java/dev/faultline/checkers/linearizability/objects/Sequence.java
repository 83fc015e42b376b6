package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.UnsuitableCallException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A model of an initially empty sequence: a FIFO queue ({@code enqueue x}, {@code dequeue}) or a
 * stack ({@code push x}, {@code pop}). Removing from an empty sequence returns null. A queue also
 * has {@code read}, which returns its contents from front to back without removing them.
 *
 * @param name the model's name
 * @param put the function that appends a value
 * @param take the function that removes and returns a value
 * @param fromTheFront whether values are removed from the front (a queue) rather than the end (a
 *     stack)
 */
public record Sequence(String name, String put, String take, boolean fromTheFront)
    implements BuiltInModel<List<Json>>, ObjectAlgorithm {

  public static final Sequence QUEUE = new Sequence("queue", "enqueue", "dequeue", true);
  public static final Sequence STACK = new Sequence("stack", "push", "pop", false);

  @Override
  public List<Json> initial() {
    return List.of();
  }

  @Override
  public @Nullable List<Json> step(List<Json> state, Call call) {
    Deque<Json> row = new ArrayDeque<>(state);
    return takesEffect(row, call) ? List.copyOf(row) : null;
  }

  @Override
  public Predicate<Call> inPlace() {
    Deque<Json> row = new ArrayDeque<>();
    return call -> takesEffect(row, call);
  }

  private boolean takesEffect(Deque<Json> row, Call call) {
    if (call.f().equals(put)) {
      row.addLast(call.argument());
      return true;
    }
    if (isReadOnly(call)) {
      return Members.elements(call.result()).equals(List.copyOf(row));
    }
    Json taken = fromTheFront ? row.pollFirst() : row.pollLast();
    return call.answer() != Call.Answer.OK
        || call.result().equals(taken == null ? Json.NULL : taken);
  }

  /**
   * Refutes a queue or stack history in which a value was removed more often than it was added, and
   * otherwise tries to decide a queue history. If some values were enqueued more than once, the
   * operations on the remaining values can still refute it.
   */
  @Override
  public Conclusion decide(Operations operations) {
    int[] updates = UnorderedQueue.withoutReads(operations);
    if (updates.length < operations.size()) {
      return UnorderedQueue.contradictionAmong(updates, operations, this::decide);
    }
    Conclusion inAnyOrder = new UnorderedQueueOrder(put, false).decide(operations);
    if (inAnyOrder instanceof Contradiction || !fromTheFront) {
      return inAnyOrder instanceof Contradiction ? inAnyOrder : UNDECIDED;
    }
    FifoOrder all = new FifoOrder(operations, this);
    Conclusion conclusion = all.decide();
    int[] once = all.withoutRepeated();
    if (conclusion instanceof Ordered || once.length == operations.size()) {
      return conclusion;
    }
    // Removing all operations on one value from a linearization leaves a linearization of the rest.
    return UnorderedQueue.contradictionAmong(
        once, operations, some -> new FifoOrder(some, this).decide());
  }

  @Override
  public boolean isReadOnly(Call call) {
    return fromTheFront && UnorderedQueue.isRead(call);
  }

  @Override
  public boolean isBlind(Call call) {
    return call.f().equals(put) || call.answer() == Call.Answer.UNKNOWN;
  }

  @Override
  public @Nullable String problem(Call call) {
    if (isReadOnly(call)) {
      return UnorderedQueue.problemOfList(call);
    }
    return call.f().equals(put) || call.f().equals(take)
        ? null
        : UnsuitableCallException.unknownFunction(name, call);
  }
}
