package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A model of one key of a map, whose updates return the previous value.
 *
 * @param returning the functions that return it. With {@link #EXISTED}, a delete returns whether
 *     there was one.
 * @param absent the results besides null that stand for an absent key
 */
record MapEntry(List<String> returning, Set<Json> absent) implements BuiltInModel<Json> {
  static final String EXISTED = "existed";
  static final List<String> PARAMETERS = List.of("write", "delete", "append", "cas", EXISTED);
  private static final Register REGISTER = new Register("map", true, Json.NULL);

  MapEntry(List<String> returning) {
    this(returning, Set.of());
  }

  MapEntry withAbsent(Set<Json> results) {
    return new MapEntry(returning, results);
  }

  @Override
  public String name() {
    return REGISTER.name();
  }

  @Override
  public String description() {
    return returning.containsAll(List.of("write", "delete"))
        ? name()
        : name() + "=" + String.join(",", returning);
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

    if (call.f().equals("delete") && returning.contains(EXISTED)) {
      return (state instanceof Json.Null) == Members.isZero(result);
    }
    return !returnsValue(call) || shows(result, state);
  }

  /** Returns whether a call, as it was recorded, has 0, "" or the like as the value of its key. */
  boolean returnsZero(Call call) {
    String f = Synonyms.canonical(call.f());
    return Members.isZero(call.result())
        && !(call.result() instanceof Json.Null)
        && returnsValue(new Call(f, call.argument(), call.result(), call.answer()));
  }

  private boolean returnsValue(Call call) {
    return isReadOnly(call)
        || (returning.contains(call.f())
            && !(call.f().equals("cas")
                && (call.result().equals(call.argument()) || call.result() instanceof Json.Bool)));
  }

  private boolean shows(Json value, Json state) {
    return value.equals(state) || (state instanceof Json.Null && absent.contains(value));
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
    return call.f().equals("read");
  }

  @Override
  public @Nullable String problem(Call call) {
    return call.f().equals("append")
        ? new AppendKv().problem(call)
        : REGISTER.problem(REGISTER.normalize(call, 0));
  }
}
