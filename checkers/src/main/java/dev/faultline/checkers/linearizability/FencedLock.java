package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A model of a lock with fencing tokens, initially free. {@code acquire} returns a token greater
 * than all earlier ones, and {@code release} may specify the token that it releases.
 *
 * <p>A token may be a number, a string or a member of a map. A non-null result that contains no
 * token and does not simply echo the argument is rejected as malformed, so that a lock cannot pass
 * merely because its tokens could not be parsed.
 *
 * <p>An indeterminate acquisition is assumed to have received the lowest possible token, which
 * constrains later acquisitions least.
 */
record FencedLock(boolean refusesSpuriously) implements Lock<FencedLock.State> {

  /**
   * Whether the lock is held, and the last token issued. If {@code exact} is false, the token is
   * only a lower bound.
   */
  record State(boolean held, long token, boolean exact) {}

  @Override
  public String name() {
    return "fenced-lock";
  }

  @Override
  public FencedLock withSpuriousRefusals() {
    return new FencedLock(true);
  }

  @Override
  public boolean explainsRefusal(State state, Call call) {
    boolean mayHaveOtherToken =
        call.f().equals(RELEASE) && call.argument() instanceof Json.Int && !state.exact();
    return mayHaveOtherToken || step(state, call) == null;
  }

  @Override
  public State initial() {
    return new State(false, Long.MIN_VALUE, true);
  }

  @Override
  public Call normalize(Call call, int process) {
    boolean releases = call.f().equals(RELEASE);
    Json tokenSource = releases ? call.argument() : call.result();
    Json token = FencingToken.extract(tokenSource);
    if (tokenSource instanceof Json.Int || token == null) {
      return call;
    }
    return releases
        ? new Call(call.f(), token, call.result(), call.answer())
        : new Call(call.f(), call.argument(), token, call.answer());
  }

  @Override
  public @Nullable String problem(Call call) {
    String problem = Lock.super.problem(call);
    boolean isToken =
        !call.f().equals(ACQUIRE)
            || call.result() instanceof Json.Null
            || call.result() instanceof Json.Int
            || call.result().equals(call.argument());
    return problem != null || isToken
        ? problem
        : "acquire must return an integer token, not " + JsonWriter.toString(call.result());
  }

  @Override
  public @Nullable State step(State state, Call call) {
    if (call.f().equals(RELEASE)) {
      return state.held() ? afterRelease(state, call) : null;
    }
    if (state.held()) {
      return null;
    }
    if (call.result() instanceof Json.Int(long token)) {
      return token > state.token() ? new State(true, token, true) : null;
    }
    return new State(true, state.token() + 1, false);
  }

  /** Returns the state after a release, or null if its token cannot be the holder's. */
  private static @Nullable State afterRelease(State state, Call call) {
    if (!(call.argument() instanceof Json.Int(long token))) {
      return new State(false, state.token(), state.exact());
    }
    boolean fits = state.exact() ? token == state.token() : token >= state.token();
    return fits ? new State(false, token, true) : null;
  }

  /**
   * Decides most histories in O(n log n). It refutes those that contradict the token order or are
   * illegal for a plain mutex. Otherwise it checks whether the mutex's linearization is also legal
   * for the tokens, which it usually is.
   */
  @Override
  public Conclusion decide(Operations operations) {
    Conclusion byToken = new ChangeOrder(FencedLock::position).decide(operations);
    Conclusion asMutex =
        byToken instanceof Contradiction ? byToken : new LockOrder(operations, 1).decide();
    return asMutex instanceof Ordered(Supplier<int[]> order)
            && !operations.isLinearization(order.get(), operations.limits())
        ? UNDECIDED
        : asMutex;
  }

  @Override
  public Optional<Explanation> explain(ModelViolation violation) {
    return LockViolationText.FENCED.explain(violation);
  }

  /**
   * Returns the position of {@code call} in token order, or null unless it succeeded and has a
   * usable token.
   */
  static @Nullable ChangePosition position(Call call) {
    Json token = call.f().equals(RELEASE) ? call.argument() : call.result();
    if (call.answer() != Call.Answer.OK || !(token instanceof Json.Int(long number))) {
      return null;
    }
    return call.f().equals(RELEASE)
        ? ChangePosition.after(number, Map.of())
        : ChangePosition.change(number, Map.of());
  }
}
