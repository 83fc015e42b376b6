package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A model of a register that is also a counter, like a Redis key. It supports the operations of
 * {@link Register}, and {@code add n} as in {@link Counter}.
 *
 * <p>Such stores keep numbers as strings, and a client may see an absent key as 0 or an empty
 * string. This model therefore treats {@code "5"} as 5, and null and the empty string as 0.
 *
 * @param counter the counter model that interprets the results of additions
 */
record NumberRegister(Counter counter) implements BuiltInModel<Json> {

  private static final Register REGISTER = new Register("number-register", true, Json.of(0));

  @Override
  public String name() {
    return counter.name().replace("counter", REGISTER.name());
  }

  @Override
  public String description() {
    return name();
  }

  @Override
  public Json initial() {
    return REGISTER.initial();
  }

  @Override
  public Call normalize(Call call, int process) {
    Call normalized = REGISTER.normalize(call, process);
    boolean isRead = normalized.f().equals("read");
    return new Call(
        normalized.f(),
        isRead ? normalized.argument() : coerceToNumberIfPossible(normalized.argument()),
        normalized.answer() == Call.Answer.OK
                && (isRead
                    || (isAddition(normalized) && !(normalized.result() instanceof Json.Null)))
            ? coerceToNumberIfPossible(normalized.result())
            : normalized.result(),
        normalized.answer());
  }

  private static Json coerceToNumberIfPossible(Json value) {
    return switch (value) {
      case Json.Null _ -> Json.of(0);
      case Json.Text(String text) when text.isEmpty() -> Json.of(0);
      case Json.Text(String text)
          when text.length() <= Integers.MAX_DIGITS && text.matches("0|-?[1-9][0-9]*") ->
          Integers.toJson(new BigInteger(text));
      case Json.Array(List<Json> values) ->
          new Json.Array(values.stream().map(NumberRegister::coerceToNumberIfPossible).toList());
      default -> value;
    };
  }

  @Override
  public @Nullable Json step(Json state, Call call) {
    if (!isAddition(call)) {
      return REGISTER.step(state, call);
    }
    BigInteger value = Integers.fromJson(state);
    BigInteger sum = value == null ? null : counter.step(value, call);
    return sum == null ? null : Integers.toJson(sum);
  }

  private boolean isAddition(Call call) {
    return !counter.isReadOnly(call) && counter.problem(call) == null;
  }

  @Override
  public boolean readsAbsentKeyAsNull() {
    return true;
  }

  @Override
  public boolean observesRefusals(Call call) {
    return REGISTER.observesRefusals(call);
  }

  @Override
  public boolean isRefused(Call call) {
    return REGISTER.isRefused(call);
  }

  @Override
  public boolean isReadOnly(Call call) {
    return !isAddition(call) && REGISTER.isReadOnly(call);
  }

  @Override
  public boolean isBlind(Call call) {
    return call.f().equals("write");
  }

  @Override
  public boolean overwrites(Call call) {
    return isBlind(call);
  }

  @Override
  public @Nullable String problem(Call call) {
    return isAddition(call) ? null : REGISTER.problem(call);
  }

  @Override
  public boolean usesResult(Call call) {
    return REGISTER.usesResult(call) || Synonyms.canonical(call.f()).startsWith("add");
  }
}
