package dev.faultline.checkers.linearizability;

import com.carrotsearch.hppc.LongIntHashMap;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.StateSpace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a model's state graph that a search has explored.
 *
 * <p>States and distinct calls are numbered in order of appearance. The model computes each
 * transition once, and the result is cached in an open-addressing table.
 */
final class ModelSpace<S> implements StateSpace {

  /** The estimated memory per entry of the two hash maps, including object headers. */
  private static final long STATE_BYTES = 200;

  private final Model<S> model;
  private final Map<S, Integer> stateNumbers = new HashMap<>();
  private final List<S> states = new ArrayList<>();
  private final Map<Call, Integer> callNumbers = new HashMap<>();
  private final List<Call> calls = new ArrayList<>();

  /**
   * The next state's number, keyed by state number (high 32 bits) and call number (low 32 bits).
   */
  private final LongIntHashMap transitions = new LongIntHashMap(8, /* loadFactor= */ 0.5);

  ModelSpace(Model<S> model) {
    this.model = model;
    var _ = internState(model.initial());
  }

  /** Returns the number of {@code call}; equivalent calls have the same number. */
  int number(Call call) {
    // The result of a blind call is irrelevant, so calls that differ only in it share a number.
    Call canonical =
        call.answer() == Call.Answer.OK && model.isBlind(call)
            ? TimedOperation.asIndeterminate(call)
            : call;
    return callNumbers.computeIfAbsent(
        canonical,
        added -> {
          calls.add(added);
          return calls.size() - 1;
        });
  }

  /**
   * Returns the call of an operation that is encoded in a {@code ModelSpace}. Also polls the
   * deadline, so that loops over the operations can be cancelled.
   */
  static Call callOf(Operations operations, int operation) {
    operations.limits().checkPeriodically(operation);
    return ((ModelSpace<?>) operations.space()).call(operations.call(operation));
  }

  Model<S> model() {
    return model;
  }

  @Override
  public ModelSpace<?> specializeTo(IntStream usedCalls) {
    Model<?> specialized = model.specializeTo(usedCalls.mapToObj(calls::get).toList());
    if (specialized.equals(model)) {
      return this;
    }
    ModelSpace<?> space = new ModelSpace<>(specialized);
    calls.forEach(space::number);
    return space;
  }

  public Call call(int number) {
    return calls.get(number);
  }

  @Override
  public int asIndeterminate(int call) {
    return number(TimedOperation.asIndeterminate(calls.get(call)));
  }

  @Override
  public int step(int state, int call) {
    long key = (long) state << Integer.SIZE | call;
    int slot = transitions.indexOf(key);
    if (transitions.indexExists(slot)) {
      return transitions.indexGet(slot);
    }
    Call decoded = calls.get(call);
    S next = stepModel(states.get(state), decoded);
    int target = next == null ? IMPOSSIBLE : internState(next);
    if (next != null && decoded.answer() == Call.Answer.REFUSED) {
      target = state; // A refused call never changes the state.
    }
    transitions.put(key, target);
    return target;
  }

  /** Replays calls directly on the model without interning the states, which can be large. */
  @Override
  public IntPredicate replay() {
    Predicate<Call> replayer =
        model instanceof ObjectAlgorithm algorithm ? algorithm.newReplayer() : null;
    if (replayer != null) {
      return call -> replayer.test(calls.get(call));
    }
    AtomicReference<S> state = new AtomicReference<>(model.initial());
    return call -> {
      S next = stepModel(state.get(), calls.get(call));
      if (next != null && calls.get(call).answer() != Call.Answer.REFUSED) {
        state.set(next);
      }
      return next != null;
    };
  }

  private @Nullable S stepModel(S state, Call call) {
    try {
      return model.step(state, call);
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "model " + model.name() + " threw an exception for " + call + " in state " + state, e);
    }
  }

  @Override
  public boolean isReadOnly(int call) {
    return calls.get(call).answer() == Call.Answer.REFUSED || model.isReadOnly(calls.get(call));
  }

  @Override
  public boolean isBlind(int call) {
    return model.isBlind(calls.get(call));
  }

  @Override
  public boolean overwrites(int call) {
    return model.overwrites(calls.get(call));
  }

  @Override
  public @Nullable Object partition(int call) {
    return model.part(calls.get(call));
  }

  @Override
  public long memoryBytes() {
    long slots = transitions.keys.length - 1L; // The last element is reserved for the key 0.
    return slots * (Long.BYTES + Integer.BYTES) + states.size() * STATE_BYTES;
  }

  private int internState(S state) {
    return stateNumbers.computeIfAbsent(
        state,
        added -> {
          states.add(added);
          return states.size() - 1;
        });
  }
}
