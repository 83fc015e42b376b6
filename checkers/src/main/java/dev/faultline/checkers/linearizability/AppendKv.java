package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A model of one key of a string store with the operations {@code get}, {@code put s} and {@code
 * append s} (Porcupine's {@code kv} model). The initial value is the empty string.
 */
record AppendKv() implements BuiltInModel<String> {

  static final String GET = "get";
  static final String PUT = "put";
  private static final String APPEND = "append";

  @Override
  public String name() {
    return "append-kv";
  }

  @Override
  public String initial() {
    return "";
  }

  @Override
  public @Nullable String step(String state, Call call) {
    return switch (call.f()) {
      case GET -> text(call.result()).equals(state) ? state : null;
      case PUT -> text(call.argument());
      default -> state + text(call.argument());
    };
  }

  @Override
  public Model<?> specializeTo(List<Call> calls) {
    return new SpecializedModel(this, calls);
  }

  @Override
  public boolean isReadOnly(Call call) {
    return call.f().equals(GET);
  }

  @Override
  public boolean isBlind(Call call) {
    return !isReadOnly(call);
  }

  @Override
  public boolean overwrites(Call call) {
    return call.f().equals(PUT);
  }

  @Override
  public @Nullable String problem(Call call) {
    return switch (call.f()) {
      case GET ->
          call.result() instanceof Json.Text || call.result() instanceof Json.Null
              ? null
              : "get must return a string or null, not " + JsonWriter.toString(call.result());
      case PUT, APPEND ->
          call.argument() instanceof Json.Text
              ? null
              : "the value of "
                  + call.f()
                  + " must be a string, not "
                  + JsonWriter.toString(call.argument());
      default -> UnsupportedCallException.unknownFunctionMessage(name(), call);
    };
  }

  /** Returns the string in {@code json}, treating null as the empty string. */
  static String text(Json json) {
    return json instanceof Json.Text(String text) ? text : "";
  }

  /**
   * The append model specialized to the results of a history's gets. If the current string is not a
   * prefix of any result, no get can return it or any extension of it, so all such strings are
   * merged into one state.
   *
   * <p>Among all orders of concurrent appends, only the order that the next get reveals leads to a
   * different state.
   */
  static final class SpecializedModel implements ForwardingModel<String> {

    private final AppendKv model;
    private final NavigableSet<String> readResults = new TreeSet<>();

    /** The merged state: a string longer than every result of a get. */
    private final String unobservedState;

    SpecializedModel(AppendKv model, List<Call> calls) {
      this.model = model;
      calls.stream()
          .filter(call -> model.isReadOnly(call) && call.answer() == Call.Answer.OK)
          .forEach(call -> readResults.add(AppendKv.text(call.result())));
      unobservedState =
          "?".repeat(1 + readResults.stream().mapToInt(String::length).max().orElse(0));
    }

    @Override
    public AppendKv delegate() {
      return model;
    }

    @Override
    public String initial() {
      return model.initial();
    }

    @Override
    public @Nullable String step(String state, Call call) {
      String after = model.step(state, call);
      if (after == null || model.isReadOnly(call)) {
        return after;
      }
      String next = readResults.ceiling(after);
      return next != null && next.startsWith(after) ? after : unobservedState;
    }
  }
}
