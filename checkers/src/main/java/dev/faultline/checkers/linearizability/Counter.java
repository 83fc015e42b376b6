package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A model of a counter, with the operations {@code add n}, {@code add-and-get n}, which returns the
 * new sum, and {@code read}. A read of null counts as 0, because a counter may not exist until it
 * is first updated.
 *
 * @param answer how to interpret a number returned by {@code add}
 * @param start the initial value, or {@link Register#ANY} if it is unknown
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

  /** The approximate memory for each initial value to try, while their number doubles. */
  private static final int BYTES_PER_START = 512;

  @Override
  public String name() {
    return "counter" + answer.modelNameSuffix;
  }

  @Override
  public BigInteger initial() {
    return Objects.requireNonNullElse(Integers.fromJson(start), BigInteger.ZERO);
  }

  @Override
  public String description() {
    String parameter = start.equals(Register.ANY) ? FOUND : JsonWriter.toString(start);
    return start.equals(Json.of(0))
        ? name()
        : name() + (answer == Answer.NOTHING ? "=" : ",") + parameter;
  }

  /**
   * The first sum that a client saw is the initial value plus the additions before it. So there is
   * one value to try for each total of the additions that may or may not have come before it.
   */
  @Override
  public List<Counter> possibleStarts(KeyHistory key, Limits limits) {
    if (!start.equals(Register.ANY)) {
      return List.of(this);
    }
    List<TimedOperation> operations =
        key.all(limits).stream()
            .filter(operation -> !operation.isFailed() && problem(operation.call()) == null)
            .toList();
    TimedOperation first =
        operations.stream()
            .filter(operation -> revealsSum(operation.call()))
            .min(Comparator.comparingInt(TimedOperation::completion))
            .orElse(null);
    BigInteger sum = first == null ? null : Integers.fromJson(sum(first.call()));
    if (first == null || sum == null) {
      return List.of(new Counter(answer));
    }
    Set<BigInteger> totals = new LinkedHashSet<>(List.of(BigInteger.ZERO));
    for (TimedOperation operation : operations) {
      BigInteger amount = amount(operation.call());
      if (operation.equals(first) || operation.precedes(first)) {
        sum = sum.subtract(amount);
      } else if (!first.precedes(operation)) {
        totals.addAll(totals.stream().map(amount::add).toList());
        limits.check();
        if (totals.size() > limits.memoryBytes() / BYTES_PER_START) {
          throw new Limits.BudgetExceededException();
        }
      }
    }
    return totals.stream()
        .map(sum::subtract)
        .map(value -> new Counter(answer, Integers.toJson(value)))
        .toList();
  }

  private BigInteger amount(Call call) {
    return call.argument() instanceof Json.Int(long amount) && !isReadOnly(call)
        ? BigInteger.valueOf(amount)
        : BigInteger.ZERO;
  }

  @Override
  public Call normalize(Call call, int process) {
    return isReadOnly(call) && call.answer() == Call.Answer.OK && call.result() instanceof Json.Null
        ? new Call(call.f(), call.argument(), Json.of(0), call.answer())
        : call;
  }

  @Override
  public @Nullable BigInteger step(BigInteger state, Call call) {
    BigInteger next = state.add(amount(call));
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
