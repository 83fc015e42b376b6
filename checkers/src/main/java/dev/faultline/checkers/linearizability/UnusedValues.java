package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.operations.Limits;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the arguments and results of an imported history that a built-in model does not use.
 *
 * <p>An unused argument may be a key or a condition, so it leaves every verdict open. An unused
 * result may say that its operation failed. That operation is checked with an unknown outcome, so a
 * violation stands.
 */
final class UnusedValues {
  private static final Json TRUE = Json.of(true);

  /** The invocations whose outcome is unknown because of their results. */
  final BitSet indeterminate = new BitSet();

  /**
   * The results of a {@link MapEntry}, such as 0, that no operation writes and that no mapping has
   * explained. A violation stands if it remains when they mean an absent key.
   */
  final Set<Json> unwrittenZeros = new HashSet<>();

  @Nullable String unusedResult;
  @Nullable String unusedArgument;

  /** By function, the invocations without a result, although that could have been a refusal. */
  private final Map<String, BitSet> withoutResult = new LinkedHashMap<>();

  /** The functions that acknowledge their success with a result. */
  private final Set<String> acknowledging = new HashSet<>();

  private final Set<Json> lockArguments = new HashSet<>();

  UnusedValues(History history, Model<?> model, Limits limits) {
    if (history.origin().isEmpty() || !(model instanceof BuiltInModel<?> builtIn)) {
      return;
    }
    boolean findsZeros = model instanceof MapEntry && history.declaredModel().orElse("").isEmpty();
    Set<Json> writtenZeros = new HashSet<>();
    for (int event = 0; event < history.size(); event++) {
      limits.checkPeriodically(event);
      if (history.type(event) == EventType.OK) {
        int invocation = history.counterpart(event);
        Call call =
            new Call(
                history.f(event), history.value(invocation), history.value(event), Call.Answer.OK);
        addArgument(call, builtIn);
        addResult(call, invocation, builtIn);
        if (findsZeros && ((MapEntry) model).returnsZero(call)) {
          unwrittenZeros.add(call.result());
        }
      } else if (findsZeros && history.type(event) == EventType.INVOKE) {
        List<Json> pair = Members.elements(history.value(event));
        boolean isCas = Synonyms.canonical(history.f(event)).equals("cas") && !pair.isEmpty();
        Json written = isCas ? pair.getLast() : history.value(event);
        if (Members.isZero(written)) {
          writtenZeros.add(written);
        }
      }
    }
    withoutResult.keySet().retainAll(acknowledging);
    withoutResult.forEach((f, invocations) -> {
      indeterminate.or(invocations);
      unusedResult =
          "only some calls of %s have a result, so the others may have failed; declare their outcome in a mapping"
              .formatted(f);
    });
    unwrittenZeros.removeAll(writtenZeros);
    for (Json zero : unwrittenZeros) {
      unusedResult =
          "%1$s is returned but never written; if it stands for an absent key, use a mapping with the model and absent: [%1$s]"
              .formatted(JsonWriter.toString(zero));
    }
  }

  private void addArgument(Call call, BuiltInModel<?> model) {
    Json argument = call.argument();
    if (unusedArgument != null
        || argument instanceof Json.Null
        || (Members.isZero(argument) && !(model instanceof Lock))
        || model.usesArgument(call)) {
      return;
    }
    // Some recorders repeat the result of a read in its invocation, or name their only lock.
    boolean isRedundant =
        model instanceof Lock
            ? !lockArguments.add(argument) || lockArguments.size() == 1
            : argument.equals(call.result()) && !Synonyms.canonical(call.f()).equals("delete");
    unusedArgument = isRedundant ? null : describe(model, call.f(), "argument", argument);
  }

  private void addResult(Call call, int invocation, BuiltInModel<?> model) {
    Json result = call.result();
    if (result instanceof Json.Null) {
      if (model instanceof Lock || !model.usesResult(call)) {
        withoutResult.computeIfAbsent(call.f(), _ -> new BitSet()).set(invocation);
      }
      return;
    }
    boolean isUsed = result.equals(call.argument()) || model.usesResult(call);
    if ((isUsed && !(model instanceof Lock))
        || result.equals(call.argument())
        || model.isRefused(
            new Call(Synonyms.canonical(call.f()), call.argument(), result, call.answer()))) {
      return;
    }
    if (isUsed || isAcknowledgment(result)) {
      acknowledging.add(call.f());
    } else {
      indeterminate.set(invocation);
      unusedResult =
          unusedResult != null ? unusedResult : describe(model, call.f(), "result", result);
    }
  }

  /** Returns whether {@code result} adds nothing to the success that its event has stated. */
  private static boolean isAcknowledgment(Json result) {
    return result.equals(TRUE)
        || (result instanceof Json.Text(String text) && text.equalsIgnoreCase("ok"));
  }

  private static String describe(Model<?> model, String f, String part, Json value) {
    String meaning =
        part.equals("argument")
            ? "the key"
            : model.name().equals("set") ? "true or false" : "an outcome";
    return "the model %s does not use the %s %s of %s; choose one that does, or use a mapping that makes it %s, or ignores it if it means nothing"
        .formatted(model.name(), part, OperationFormatter.abbreviatedJson(value), f, meaning);
  }
}
