package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.math.BigInteger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A model of a counter, with the operations {@code add n}, {@code add-and-get n}, which returns the
 * new sum, and {@code read}. A read of null counts as 0, because a counter may not exist until it
 * is first updated.
 *
 * @param answer how to interpret a number returned by {@code add}
 * @param start the initial value, or {@link Register#INFERRED} for the value that each key shows
 *     before its first addition
 */
record Counter(Answer answer, Json start) implements BuiltInModel<BigInteger>, ObjectAlgorithm {

  /**
   * What {@code add} returns: nothing meaningful, the sum before the addition, or the sum after it.
   */
  public enum Answer {
    NOTHING(""),
    SUM_BEFORE("=before"),
    SUM_AFTER("=after");

    private final String modelNameSuffix;

    Answer(String modelNameSuffix) {
      this.modelNameSuffix = modelNameSuffix;
    }
  }

  /** Creates a counter that ignores the results of {@code add}. */
  public Counter() {
    this(Answer.NOTHING);
  }

  /** Creates a counter that starts at 0. */
  public Counter(Answer answer) {
    this(answer, Json.of(0));
  }

  private static final String ADD = "add";
  private static final String ADD_AND_GET = "add-and-get";
  static final String READ = "read";

  @Override
  public String name() {
    return "counter" + answer.modelNameSuffix;
  }

  @Override
  public BigInteger initial() {
    return Objects.requireNonNullElse(Integers.fromJson(start), BigInteger.ZERO);
  }

  /** Returns this model specialized to the key whose operations start at {@code invocations}. */
  Counter in(History history, int[] invocations) {
    if (!start.equals(Register.INFERRED)) {
      return this;
    }
    KeyHistory recorded = new KeyHistory(history, this, invocations);
    int firstAnswer = Operations.NEVER;
    Json found = Json.of(0);
    for (int invocation : invocations) {
      TimedOperation operation = recorded.operation(invocation);
      Call call = operation.call();
      if (!operation.isFailed() && !isReadOnly(call)) {
        return new Counter(answer, firstAnswer < invocation ? found : Json.of(0));
      }
      if (call.result() instanceof Json.Int && operation.completion() < firstAnswer) {
        firstAnswer = operation.completion();
        found = call.result();
      }
    }
    return new Counter(answer, found);
  }

  @Override
  public Call normalize(Call call, int process) {
    return isReadOnly(call) && call.answer() == Call.Answer.OK && call.result() instanceof Json.Null
        ? new Call(call.f(), call.argument(), Json.of(0), call.answer())
        : call;
  }

  @Override
  public @Nullable BigInteger step(BigInteger state, Call call) {
    BigInteger next =
        call.argument() instanceof Json.Int(long amount) && !isReadOnly(call)
            ? state.add(BigInteger.valueOf(amount))
            : state;
    return revealsSum(call) && !next.equals(Integers.fromJson(sum(call))) ? null : next;
  }

  /** Returns whether the result of {@code call} reveals the counter's value. */
  boolean revealsSum(Call call) {
    return call.answer() == Call.Answer.OK
        && (!call.f().equals(ADD)
            || (answer != Answer.NOTHING && Integers.fromJson(call.result()) != null));
  }

  /**
   * Returns the counter's value after {@code call}, whose result must {@linkplain #revealsSum
   * reveal} it.
   */
  Json sum(Call call) {
    BigInteger before =
        call.f().equals(ADD) && answer == Answer.SUM_BEFORE
            ? Integers.fromJson(call.result())
            : null;
    return before != null && call.argument() instanceof Json.Int(long amount)
        ? Integers.toJson(before.add(BigInteger.valueOf(amount)))
        : call.result();
  }

  @Override
  public Conclusion decide(Operations operations) {
    return new CounterBounds(this, operations).decide();
  }

  @Override
  public boolean isReadOnly(Call call) {
    return call.f().equals(READ);
  }

  @Override
  public boolean isBlind(Call call) {
    return call.f().equals(ADD) && !revealsSum(call);
  }

  @Override
  public @Nullable String problem(Call call) {
    return switch (call.f()) {
      case READ ->
          call.result() instanceof Json.Obj || call.result() instanceof Json.Array
              ? "a read of a counter must return a number, not "
                  + JsonWriter.toString(call.result())
              : null;
      case ADD, ADD_AND_GET ->
          call.argument() instanceof Json.Int
              ? null
              : "the value of "
                  + call.f()
                  + " must be an integer, not "
                  + JsonWriter.toString(call.argument());
      default -> UnsupportedCallException.unknownFunctionMessage(name(), call);
    };
  }

  /** Choosing the plain model declares that the numbers which additions return mean nothing. */
  @Override
  public boolean usesResult(Call call) {
    return Integers.fromJson(call.result()) != null || BuiltInModel.super.usesResult(call);
  }
}
