package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.operations.Operations;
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
 * @param isFifo whether values are removed from the front (a queue) rather than the end (a stack)
 */
record Sequence(String name, String put, String take, boolean isFifo)
    implements BuiltInModel<List<Json>>, ObjectAlgorithm {

  public static final Sequence QUEUE = new Sequence("queue", "enqueue", "dequeue", true);
  public static final Sequence STACK = new Sequence("stack", "push", "pop", false);

  @Override
  public List<Json> initial() {
    return List.of();
  }

  @Override
  public Call normalize(Call call, int process) {
    String f = Synonyms.inSequence(call.f(), put, take);
    return f.equals(call.f()) ? call : new Call(f, call.argument(), call.result(), call.answer());
  }

  @Override
  public @Nullable List<Json> step(List<Json> state, Call call) {
    Deque<Json> elements = new ArrayDeque<>(state);
    return applyAndCheckResult(elements, call) ? List.copyOf(elements) : null;
  }

  @Override
  public Predicate<Call> newReplayer() {
    Deque<Json> elements = new ArrayDeque<>();
    return call -> applyAndCheckResult(elements, call);
  }

  private boolean applyAndCheckResult(Deque<Json> elements, Call call) {
    if (call.f().equals(put)) {
      elements.addLast(call.argument());
      return true;
    }
    if (isReadOnly(call)) {
      return Members.elements(call.result()).equals(List.copyOf(elements));
    }
    Json taken = isFifo ? elements.pollFirst() : elements.pollLast();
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
    if (inAnyOrder instanceof Contradiction || !isFifo) {
      return inAnyOrder instanceof Contradiction ? inAnyOrder : UNDECIDED;
    }
    FifoOrder fifo = new FifoOrder(operations, this);
    Conclusion conclusion = fifo.decide();
    int[] onUniqueValues = fifo.unambiguousOperations();
    if (conclusion instanceof Ordered || onUniqueValues.length == operations.size()) {
      return conclusion;
    }
    // Removing all operations on one value from a linearization leaves a linearization of the rest.
    return UnorderedQueue.contradictionAmong(
        onUniqueValues, operations, subset -> new FifoOrder(subset, this).decide());
  }

  @Override
  public boolean isReadOnly(Call call) {
    return isFifo && UnorderedQueue.isRead(call);
  }

  @Override
  public boolean isBlind(Call call) {
    return call.f().equals(put) || call.answer() == Call.Answer.UNKNOWN;
  }

  @Override
  public @Nullable String problem(Call call) {
    if (isReadOnly(call)) {
      return UnorderedQueue.validateListResult(call);
    }
    return call.f().equals(put) || call.f().equals(take)
        ? null
        : UnsupportedCallException.unknownFunctionMessage(name, call);
  }
}
