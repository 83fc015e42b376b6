package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.StatedResult;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A model of one key of a map, whose updates return the previous value.
 *
 * @param returning the functions that return it. With {@link #EXISTED}, a delete returns whether
 *     there was one.
 * @param absence the results that may stand for an absent key
 */
record MapEntry(List<String> returning, AbsentResults absence) implements BuiltInModel<Json> {
  static final String EXISTED = "existed";
  static final List<String> PARAMETERS = List.of("write", "delete", "append", "cas", EXISTED);
  private static final Register REGISTER = new Register("map", true, Json.NULL);

  MapEntry(List<String> returning) {
    this(returning, AbsentResults.ANY);
  }

  /** Returns this model specialized to the key whose operations start at {@code invocations}. */
  MapEntry in(History history, int[] invocations) {
    return new MapEntry(
        returning, AbsentResults.of(new KeyHistory(history, this, invocations), returning));
  }

  @Override
  public Json observed(Json value, Json.@Nullable Obj meta) {
    return StatedResult.ABSENT.isIn(meta) ? Json.NULL : value;
  }

  @Override
  public boolean observesMeta() {
    return true;
  }

  @Override
  public String name() {
    return REGISTER.name();
  }

  @Override
  public Json initial() {
    return Json.NULL;
  }

  @Override
  public @Nullable Json step(Json state, Call call) {
    if (call.answer() == Call.Answer.OK && !allowsResult(state, call)) {
      return null;
    }
    return switch (call.f()) {
      case "write" -> call.argument();
      case "delete" -> Json.NULL;
      case "append" -> Json.of(AppendKv.text(state) + AppendKv.text(call.argument()));
      case "cas" -> compareAndSet(state, call);
      default -> state;
    };
  }

  private @Nullable Json compareAndSet(Json state, Call call) {
    List<Json> pair = Members.elements(call.argument());
    boolean matches = shows(pair.getFirst(), state);
    if (call.answer() == Call.Answer.REFUSED) {
      return matches ? null : state;
    }
    return matches
        ? pair.getLast()
        : call.answer() == Call.Answer.OK && returnsValue(call) ? state : null;
  }

  private boolean allowsResult(Json state, Call call) {
    Json result = call.result();
    if (result.equals(StructuredValues.IGNORED_RESULT)) {
      return true;
    }
    if (call.f().equals("delete") && returning.contains(EXISTED)) {
      return (state instanceof Json.Null)
          == (result.equals(Json.of(false)) || result.equals(Json.of(0)));
    }
    return !returnsValue(call)
        || result.equals(state)
        || (state instanceof Json.Null && absence.includes(call));
  }

  private boolean returnsValue(Call call) {
    return isReadOnly(call)
        || (returning.contains(call.f())
            && !(call.f().equals("cas")
                && (call.result().equals(call.argument()) || call.result() instanceof Json.Bool)));
  }

  private static boolean shows(Json value, Json state) {
    return value.equals(state) || (state instanceof Json.Null && StructuredValues.isZero(value));
  }

  @Override
  public boolean usesResult(Call call) {
    String f = Synonyms.canonical(call.f());
    return f.equals("read")
        || returning.contains(f)
        || (f.equals("delete")
            && returning.contains(EXISTED)
            && (call.result() instanceof Json.Bool || call.result() instanceof Json.Int));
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
    return call.f().equals("read");
  }

  @Override
  public @Nullable String problem(Call call) {
    return call.f().equals("append")
        ? new AppendKv().problem(call)
        : REGISTER.problem(REGISTER.normalize(call, 0));
  }
}
