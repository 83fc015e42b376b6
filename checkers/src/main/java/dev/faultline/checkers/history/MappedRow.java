package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.mapping.Condition;
import dev.faultline.checkers.mapping.Mapping;
import dev.faultline.checkers.mapping.Template;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One row of a file, interpreted by the rules of a mapping. Every method throws {@link
 * IllegalHistoryException} if the mapping does not cover the row.
 *
 * @param fields the {@linkplain Fields#extract fields} that the mapping names
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
record MappedRow(Mapping mapping, Json[] fields) {
  private static final Set<String> READS =
      Set.of("read", "dequeue", "pop", "drain", "generate", "contains", "txn");

  private static final Set<String> MAY_BE_REFUSED =
      Set.of("cas", "add", "remove", "acquire", "release");
  private static final Set<String> COUNTERS = Set.of("counter", "number-register");

  private static final Set<String> CONDITIONAL = Set.of("cas", "acquire", "release");
  private static final Set<String> REGISTERS =
      Set.of("", "cas-register", "register", "map", "number-register");
  private static final OperationError KEY_ABSENT =
      new OperationError(OperationError.KEY_ABSENT, "the key did not exist", true);
  private static final OperationError MISMATCH =
      new OperationError(OperationError.COMPARE_FAILED, "another value was there", true);

  /** Returns the row, or null if the mapping skips it. It must not have any other fields. */
  static @Nullable MappedRow of(Mapping mapping, Map<String, Json> row) {
    List<String> others = new ArrayList<>(0);
    Json[] fields = mapping.fields().extract(row, others::add);
    if (mapping.skips(fields)) {
      return null;
    }
    if (!others.isEmpty()) {
      throw otherFieldError(others.getFirst());
    }
    return new MappedRow(mapping, fields);
  }

  /** Returns the first name in a path such as {@code .a.b}. */
  static String topLevelName(String path) {
    return path.replaceFirst("^\\.\"?([^.\"]*).*", "$1");
  }

  static IllegalHistoryException otherFieldError(String path) {
    return new IllegalHistoryException(
            topLevelName(path),
            "the field " + path + " has no declared meaning",
            "use it in a mapping, or list it there under ignore")
        .needingMapping();
  }

  /** Returns a field as it was recorded, or JSON null if the mapping names none. */
  Json get(@Nullable Template template) {
    return template == null ? Json.NULL : template.in(fields);
  }

  Mapping.FunctionRule rule() {
    Mapping.FunctionRule rule = mapping.functionOf(fields);
    if (rule == null) {
      throw noRuleError("functions", mapping.functions().stream().map(Mapping.FunctionRule::when));
    }
    return rule;
  }

  String function(Mapping.FunctionRule rule) {
    Json name = get(rule.f());
    if (name instanceof Json.Text(String f)) {
      if (mapping.client() == null && mapping.times().call() != null && hasOwners()) {
        throw new IllegalHistoryException(
            "", "the model needs to know who calls " + f, "add client to the mapping");
      }
      return f;
    }
    if (name instanceof Json.Int(long number) && mapping.isVerbatim()) {
      return Long.toString(number);
    }
    throw new IllegalHistoryException(
            rule.f().fieldName(),
            JsonWriter.toString(name) + " is not the name of a function",
            "name it under functions in a mapping")
        .needingMapping();
  }

  Json key(Mapping.FunctionRule rule) {
    return get(rule.key() == null ? mapping.key() : rule.key());
  }

  Json argument(Mapping.FunctionRule rule, String f) {
    Template argument = rule.argument();
    if (argument != null) {
      return EventSyntax.padShortReads(argument.in(fields, mapping.absent()));
    }
    if (!mapping.isVerbatim() && EventFactory.needsArgument(f)) {
      throw new IllegalHistoryException(
          "", f + " needs an argument", "add argument to its rule in the mapping");
    }
    return Json.NULL;
  }

  Mapping.Outcome outcome() {
    Mapping.Outcome outcome = mapping.outcomeOf(fields);
    if (outcome == null) {
      throw noRuleError("outcomes", mapping.outcomes().stream().map(Mapping.OutcomeRule::when));
    }
    return outcome;
  }

  /** Returns the value of a completion. Without a result, it repeats the argument, as in Jepsen. */
  Json result(Mapping.FunctionRule rule, String f, Json argument, Mapping.Outcome outcome) {
    if (outcome != Mapping.Outcome.OK) {
      return Objects.requireNonNullElse(resultOf(outcome, f), argument);
    }
    Template result = rule.result();
    if (result == null) {
      requireNoResult(rule, f);
      return argument;
    }
    Json value = EventSyntax.padShortReads(result.in(fields, mapping.absent()));
    if (value instanceof Json.Int
        && Synonyms.canonical(f).equals("add")
        && COUNTERS.contains(mapping.modelWords().getFirst())
        && !returnsSums()) {
      String model = mapping.modelWords().getFirst();
      throw new IllegalHistoryException(
          result.fieldName(),
          "the model %s ignores the result of %s".formatted(model, f),
          "declare %s=after if it is the new sum, or result: none".formatted(model));
    }
    return value;
  }

  private void requireNoResult(Mapping.FunctionRule rule, String name) {
    String f = canonical(name);
    if (!mapping.isVerbatim() && needsResult(f)) {
      throw new IllegalHistoryException(
              "", "the model needs the result of " + name, "add result to its rule in the mapping")
          .needingMapping();
    }
    if (!rule.statesResult() && MAY_BE_REFUSED.contains(f)) {
      for (Template.Field field : mapping.results()) {
        if (get(field) instanceof Json.Bool) {
          throw new IllegalHistoryException(
                  field.fieldName(),
                  "%s may be the result of this %s".formatted(field.path(), name),
                  "add result: %s or result: none to its rule in the mapping"
                      .formatted(field.path()))
              .needingMapping();
        }
      }
    }
  }

  private boolean needsResult(String f) {
    List<String> model = mapping.modelWords();
    return READS.contains(f)
        || (model.getFirst().equals("map")
            && (model.size() == 1
                ? !f.equals("cas")
                : model.contains(f) || (f.equals("delete") && model.contains("existed"))))
        || (f.equals("add") && returnsSums());
  }

  /** Returns the name by which the declared model knows a function. */
  private String canonical(String name) {
    boolean isSequence =
        mapping.model().isPresent() && Synonyms.isSequence(mapping.modelWords().getFirst());
    return Synonyms.canonical(isSequence ? Synonyms.inSequence(name, "enqueue", "dequeue") : name);
  }

  private boolean hasOwners() {
    return mapping.model().filter(name -> name.matches("(owned|reentrant)-.*")).isPresent();
  }

  private boolean returnsSums() {
    return mapping.modelWords().contains("after") || mapping.modelWords().contains("before");
  }

  EventType typeOf(Mapping.Outcome outcome, String f) {
    return switch (outcome) {
      case OK -> EventType.OK;
      case ABSENT, MISMATCH -> errorOf(outcome, f) == null ? EventType.OK : EventType.FAIL;
      case FAIL -> EventType.FAIL;
      case INFO -> EventType.INFO;
    };
  }

  /**
   * Returns why a call was refused, or null if the outcome is no refusal. A refusal is an
   * observation of the state, so the model must be able to check it.
   */
  @Nullable OperationError errorOf(Mapping.Outcome outcome, String name) {
    boolean isAbsent = outcome == Mapping.Outcome.ABSENT;
    if ((!isAbsent && outcome != Mapping.Outcome.MISMATCH) || resultOf(outcome, name) != null) {
      return null;
    }
    String f = canonical(name);
    String model = mapping.modelWords().getFirst();
    boolean readsNull = isAbsent && REGISTERS.contains(model);
    if (!mapping.isVerbatim()
        && !readsNull
        && !CONDITIONAL.contains(f)
        && !model.equals("etcd-kv")) {
      throw new IllegalHistoryException(
          "",
          "the model cannot check the outcome %s of %s"
              .formatted(isAbsent ? "absent" : "mismatch", name),
          "map it to a conditional function such as cas, or give it the outcome fail");
    }
    return isAbsent ? KEY_ABSENT : MISMATCH;
  }

  /** Returns the result with which the model of {@code f} reports an outcome, if it has one. */
  @Nullable Json resultOf(Mapping.Outcome outcome, String name) {
    String f = canonical(name);
    boolean isAbsent = outcome == Mapping.Outcome.ABSENT;
    boolean isSet = f.equals("contains") || mapping.modelWords().getFirst().equals("set");
    if (isSet && !f.equals("read")) {
      boolean adds = f.equals("add") || f.equals("write");
      return outcome == Mapping.Outcome.MISMATCH || (isAbsent && !adds) ? Json.of(false) : null;
    }
    // The user's own model gets an absent key as the result null.
    return isAbsent && (READS.contains(f) || (mapping.isVerbatim() && !f.equals("cas")))
        ? Json.NULL
        : null;
  }

  /** Returns the fields of this completion, with those of its invocation where it has none. */
  MappedRow over(MappedRow invocation) {
    Json[] merged = new Json[fields.length];
    Arrays.setAll(merged, i -> fields[i] instanceof Json.Null ? invocation.fields[i] : fields[i]);
    return new MappedRow(mapping, merged);
  }

  private IllegalHistoryException noRuleError(String key, Stream<Condition> conditions) {
    return new IllegalHistoryException(
            "",
            "no rule in %s applies to %s".formatted(key, Mapping.describe(conditions, fields)),
            "add one to the mapping")
        .needingMapping();
  }
}
