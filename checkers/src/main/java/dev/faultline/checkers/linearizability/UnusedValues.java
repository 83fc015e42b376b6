package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.history.StructuredValues.isZero;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the arguments and results of an imported history that a built-in model does not use.
 *
 * <p>An unused argument may be a key or a condition, so it leaves every verdict open. An unused
 * result may say that its operation failed. That operation is checked with an unknown outcome, so a
 * violation stands.
 */
final class UnusedValues {
  /** The results of one function that the model ignores. */
  private static final class Results {
    /** The invocations of those that are neither the argument nor a plain acknowledgment. */
    final BitSet invocations = new BitSet();

    @Nullable Json informative;
    boolean hasFalse;
    boolean hasOtherThanFalse;
    boolean hasOnlyFlags = true;
  }

  /** The invocations whose outcome is unknown because of their results. */
  final BitSet indeterminate = new BitSet();

  /** The parameters with which {@link MapEntry} would use those results. */
  final Set<String> mapParameters = new TreeSet<>();

  final MissingMapResults missingMapResults = new MissingMapResults();

  @Nullable String unusedResult;
  @Nullable String unusedArgument;

  private final Map<String, Results> resultsByFunction = new LinkedHashMap<>();
  private final Set<Json> lockArguments = new HashSet<>();

  UnusedValues(History history, Model<?> model, Limits limits) {
    if (history.origin().isEmpty() || !(model instanceof BuiltInModel<?> builtIn)) {
      return;
    }
    for (int event = 0; event < history.size(); event++) {
      limits.checkPeriodically(event);
      if (history.type(event) == EventType.OK) {
        int invocation = history.counterpart(event);
        add(
            new Call(
                history.f(event), history.value(invocation), history.value(event), Call.Answer.OK),
            invocation,
            builtIn);
      }
    }
    resultsByFunction.forEach((f, results) -> {
      // A result that is always zero or false is a field that the recorder does not set.
      if (results.informative != null || (results.hasFalse && results.hasOtherThanFalse)) {
        String canonical = Synonyms.canonical(f);
        mapParameters.add(
            canonical.equals("delete") && results.hasOnlyFlags ? MapEntry.EXISTED : canonical);
        indeterminate.or(results.invocations);
        unusedResult =
            describe(
                model,
                f,
                "result",
                Objects.requireNonNullElse(results.informative, Json.of(false)),
                "answer");
      }
    });
  }

  private void add(Call call, int invocation, BuiltInModel<?> model) {
    Json argument = call.argument();
    Json result = call.result();
    if (unusedArgument == null
        && (!isZero(argument) || (model instanceof Lock && !(argument instanceof Json.Null)))
        && !model.usesArgument(call)) {
      // Some recorders repeat the result of a read in its invocation, or name their only lock.
      boolean isRedundant =
          model instanceof Lock
              ? !lockArguments.add(argument) || lockArguments.size() == 1
              : argument.equals(result) && !Synonyms.canonical(call.f()).equals("delete");
      unusedArgument =
          isRedundant ? null : describe(model, call.f(), "argument", argument, "value");
    }
    if (model instanceof MapEntry map) {
      missingMapResults.add(map, call);
    }
    boolean isEcho = result.equals(argument) || result instanceof Json.Null;
    if (!isEcho
        && (model.usesResult(call)
            || model.isRefused(
                new Call(Synonyms.canonical(call.f()), argument, result, call.answer())))) {
      return;
    }
    Results results = resultsByFunction.computeIfAbsent(call.f(), unused -> new Results());
    boolean isFalse = !isEcho && result.equals(Json.of(false));
    results.hasFalse |= isFalse;
    results.hasOtherThanFalse |= !isFalse;
    if (isEcho) {
      return;
    }
    String f = Synonyms.canonical(call.f());
    boolean isOne =
        result.equals(Json.of(1)) || (f.equals("delete") && result.equals(Json.of(true)));
    if (!isOne && StructuredValues.isAcknowledgment(result)) {
      return;
    }
    results.hasOnlyFlags &= isOne || isZero(result);
    results.invocations.set(invocation, !(isOne && f.equals("delete")));
    // For a delete, false and 0 are ordinary answers.
    boolean isDeleteFlag = f.equals("delete") && !(result instanceof Json.Text);
    if (isDeleteFlag || (f.equals("cas") ? !isOne : !isZero(result))) {
      results.informative = result;
    }
  }

  private static String describe(
      Model<?> model, String f, String part, Json value, String meaning) {
    String advice =
        model instanceof Lock && part.equals("result")
            ? "declare each result with --member NAME:VALUE=true or =false; if all mean success, ignore them"
            : "ignore it";
    return "the model %s does not use the %s %s of %s; %s with --member %s.%s=nothing"
        .formatted(
            model.name(), part, OperationFormatter.abbreviatedJson(value), f, advice, f, meaning);
  }
}
