package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A model of an initially empty set with the operations {@code add x}, {@code remove x}, {@code
 * contains x}, which returns {@code true} or {@code false}, and {@code read}, which returns all
 * elements in any order.
 *
 * <p>{@code write x} is a synonym for {@code add x}, as in Jepsen's causal-order tests, and {@code
 * delete x} is a synonym for {@code remove x}.
 *
 * <p>A {@code read} that returns null counts as empty, because a set may not exist until it is
 * first updated.
 *
 * <p>If {@code add} or {@code remove} returns a boolean, it indicates whether the set changed.
 */
record SetOfValues() implements BuiltInModel<Set<Json>>, ObjectAlgorithm {

  static final String ADD = "add";
  private static final String WRITE = "write";
  static final String REMOVE = "remove";
  private static final String DELETE = "delete";
  static final String CONTAINS = "contains";
  static final String READ = "read";
  private static final Json EMPTY = new Json.Array(List.of());

  @Override
  public String name() {
    return "set";
  }

  @Override
  public Set<Json> initial() {
    return Set.of();
  }

  @Override
  public Call normalize(Call call, int process) {
    boolean returnsNull = call.answer() == Call.Answer.OK && call.result() instanceof Json.Null;
    return switch (call.f()) {
      case WRITE -> new Call(ADD, call.argument(), call.result(), call.answer());
      case DELETE -> new Call(REMOVE, call.argument(), call.result(), call.answer());
      case READ -> returnsNull ? new Call(READ, call.argument(), EMPTY, call.answer()) : call;
      default -> call;
    };
  }

  @Override
  public @Nullable Set<Json> step(Set<Json> state, Call call) {
    if (!isLegal(state, call)) {
      return null;
    }
    if (isReadOnly(call) || state.contains(call.argument()) == call.f().equals(ADD)) {
      return state;
    }
    Set<Json> changed = new HashSet<>(state);
    apply(changed, call);
    return Collections.unmodifiableSet(changed);
  }

  @Override
  public Conclusion decide(Operations operations) {
    return SetOrder.decide(operations);
  }

  @Override
  public Predicate<Call> newReplayer() {
    Set<Json> elements = new HashSet<>();
    return call -> {
      boolean legal = isLegal(elements, call);
      apply(elements, call);
      return legal;
    };
  }

  @Override
  public boolean isReadOnly(Call call) {
    return call.f().equals(READ) || call.f().equals(CONTAINS);
  }

  @Override
  public boolean isBlind(Call call) {
    return !isReadOnly(call)
        && !(call.answer() == Call.Answer.OK && call.result() instanceof Json.Bool);
  }

  @Override
  public @Nullable Object part(Call call) {
    return call.f().equals(READ) ? null : call.argument();
  }

  @Override
  public @Nullable String problem(Call call) {
    return switch (call.f()) {
      case ADD, REMOVE, CONTAINS -> null;
      case READ ->
          call.answer() != Call.Answer.OK || call.result() instanceof Json.Array
              ? null
              : "a read of a set must return an array, not " + JsonWriter.toString(call.result());
      default -> UnsupportedCallException.unknownFunctionMessage(name(), call);
    };
  }

  private static boolean matchesRead(Set<Json> state, Json result) {
    return result instanceof Json.Array(List<Json> elements)
        && elements.size() == state.size()
        && state.containsAll(elements)
        && new HashSet<>(elements).size() == elements.size();
  }

  private static boolean isLegal(Set<Json> state, Call call) {
    if (call.f().equals(READ)) {
      return matchesRead(state, call.result());
    }
    boolean expected = state.contains(call.argument()) != call.f().equals(ADD);
    return call.answer() != Call.Answer.OK
        || !(call.result() instanceof Json.Bool(boolean reported))
        || reported == expected;
  }

  private static void apply(Set<Json> elements, Call call) {
    var _ =
        switch (call.f()) {
          case ADD -> elements.add(call.argument());
          case REMOVE -> elements.remove(call.argument());
          default -> false;
        };
  }

  @Override
  public boolean usesResult(Call call) {
    return call.result() instanceof Json.Bool || Synonyms.canonical(call.f()).equals(READ);
  }

  @Override
  public boolean usesArgument(Call call) {
    return !Synonyms.canonical(call.f()).equals(READ);
  }
}
