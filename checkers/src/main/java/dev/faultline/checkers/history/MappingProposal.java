package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.mapping.Condition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a mapping for a file with an unknown layout, which the user completes.
 *
 * <p>It fills in what the names of fields suggest. It leaves {@code ?} for the model, for the
 * results of updates, for outcomes other than success, and for every other field, since those are
 * where a wrong guess would hide a bug.
 */
public final class MappingProposal {
  private static final Pattern INVOKED =
      Pattern.compile("(?i):?(invoke|invocation|call|start|begin|request)");
  private static final Pattern SUCCEEDED =
      Pattern.compile(
          "(?i):?(ok|success|succeeded|committed|true|return|complete|done|end|value|20[014])");
  private static final Pattern UNDECIDED =
      Pattern.compile("(?i):?(info|unknown|timeout|indeterminate)");
  private static final Pattern PLAIN_WORD =
      Pattern.compile("(?!(?i:null|true|false)$)[A-Za-z][\\w-]*");
  private static final Set<String> READS = Set.of("read", "dequeue", "pop", "drain", "generate");

  private final LayoutSurvey survey;
  private final StringBuilder yaml = new StringBuilder();

  /** The fields that the proposal has not used yet. */
  private final Set<String> left;

  private MappingProposal(LayoutSurvey survey) {
    this.survey = survey;
    this.left = new LinkedHashSet<>(survey.values.keySet());
  }

  /**
   * Returns the proposal for {@code file} as YAML.
   *
   * @param model the model that the user has named, or null
   */
  public static String of(Path file, Optional<HistoryFormat> format, @Nullable String model)
      throws IOException {
    MappingProposal proposal = new MappingProposal(new LayoutSurvey(file, format));
    proposal.line(
        model == null
            ? "model: ?  # see 'faultline list models'"
            : "model: " + literal(Json.of(model)));
    proposal.yaml.append(proposal.survey.rows);
    proposal.addLayout();
    proposal.addRemainder();
    return proposal.yaml.toString();
  }

  private void addLayout() {
    Optional<String> event =
        FieldNames.EVENT.in(left).stream()
            .filter(path -> invocationWord(path).isPresent())
            .findFirst();
    if (event.equals(Optional.of(".type"))
        && survey.valuesOf(".type").contains(Json.of("invoke"))
        && FieldNames.PAIR.in(left).isEmpty()
        && left.containsAll(List.of(".process", ".f"))) {
      addJepsenLayout();
      return;
    }
    event.ifPresent(left::remove);
    take(FieldNames.CLIENT).ifPresent(path -> line("client: " + path));
    take(FieldNames.KEY).ifPresent(path -> line("key: " + path));
    take(FieldNames.NODE).ifPresent(path -> line("node: " + path));
    if (event.isPresent()) {
      addEventTime();
      line(
          "events: {invoke: {%s: %s}%s}"
              .formatted(
                  event.get(),
                  literal(invocationWord(event.get()).orElseThrow()),
                  take(FieldNames.PAIR).map(path -> ", pair: " + path).orElse("")));
    } else {
      addOperationTimes();
    }
    addFunctions();
    addOutcomes(event);
  }

  /** Only the further fields of Jepsen's events need a meaning. */
  private void addJepsenLayout() {
    boolean hasKey = left.contains(".key");
    boolean hasTime = left.contains(".time");
    left.removeIf(path -> {
      String name = MappedRow.topLevelName(path);
      return EventFields.of(Map.of(name, Json.of(0))).others.isEmpty()
          || EventFields.isIgnored(name);
    });
    if (!hasKey) {
      take(FieldNames.KEY).ifPresent(path -> line("key: " + path));
    }
    if (!hasTime) {
      addEventTime();
    }
    line("# These are Jepsen's events. If a field below is an argument or a result, add");
    line("# a rule for each function instead of ignoring it:");
    line("# functions:");
    line("#   - {when: {.f: write}, f: write, argument: .value, result: .FIELD}");
  }

  private Optional<Json> invocationWord(String path) {
    return survey.valuesOf(path).stream().filter(word -> is(INVOKED, word)).findFirst();
  }

  private void addEventTime() {
    take(FieldNames.TIME).ifPresent(path -> line("time: {at: " + path + unitOf(path) + "}"));
  }

  private void addOperationTimes() {
    String call = takeTime(FieldNames.CALL);
    String end = takeTime(FieldNames.RETURN);
    String never =
        Stream.of(Json.of(0), Json.of(-1))
            .filter(time -> valuesOf(end).contains(time))
            .map(JsonWriter::toString)
            .collect(Collectors.joining(", "));
    line(
        "time: {call: %s, return: %s%s%s}"
            .formatted(call, end, unitOf(call), never.isEmpty() ? "" : ", never: [" + never + "]"));
  }

  /** Prefers the name that is furthest from that of a result: return_ns rather than response. */
  private String takeTime(FieldNames kind) {
    String path =
        kind.in(left).stream()
            .filter(each -> each.lastIndexOf('.') == 0 || kind.in(left).size() == 1)
            .max(Comparator.comparingInt(each -> valuesOf(each).size() * 100 + each.length()))
            .orElse("?");
    left.remove(path);
    return path;
  }

  private static String unitOf(String path) {
    return FieldNames.unitOf(path).map(unit -> ", unit: " + unit).orElse("");
  }

  private void addFunctions() {
    line("functions:  # an update's result is none, or the field that the model checks");
    Optional<String> field =
        FieldNames.FUNCTION.in(left).stream().filter(path -> !isOutput(path)).findFirst();
    if (field.isEmpty()) {
      line("  - {when: {.FIELD: ?}, f: ?, argument: ?, result: ?}");
      return;
    }
    left.remove(field.get());
    Set<String> candidates = Set.copyOf(left);
    for (Json name : survey.valuesOf(field.get())) {
      if (name instanceof Json.Null) {
        continue;
      }
      List<String> paths =
          survey.fieldsWhere(field.get(), name).stream().filter(candidates::contains).toList();
      String recorded = Condition.text(name).replaceFirst("^:", "").toLowerCase(Locale.ROOT);
      String f = Synonyms.canonical(Synonyms.inSequence(recorded, "write", "read"));
      boolean isKnown = Synonyms.names().contains(f);
      Optional<String> argument =
          FieldNames.ARGUMENT.in(paths).stream().filter(path -> !isOutput(path)).findFirst();
      Optional<String> result =
          Stream.concat(
                  FieldNames.ARGUMENT.in(paths).stream().filter(MappingProposal::isOutput),
                  FieldNames.RESULT.in(paths).stream())
              .findFirst()
              .or(() -> argument.filter(path -> path.matches("(?i).*\\.(value|val|v)")));
      // A list of arguments may also hold the key, or wrap a single value.
      boolean isList =
          !f.equals("txn")
              && argument.stream()
                  .flatMap(path -> valuesOf(path).stream())
                  .anyMatch(Json.Array.class::isInstance);
      String parts;
      if (READS.contains(f)) {
        result.ifPresent(left::remove);
        parts = "result: " + result.orElse("?");
      } else {
        String composite = f.equals("cas") ? oldAndNew(paths, argument) : null;
        if (isList && composite == null) {
          composite = "?";
        } else {
          argument.ifPresent(left::remove);
        }
        parts =
            Optional.ofNullable(composite)
                    .or(() -> argument)
                    .or(() -> Optional.of("?").filter(_ -> EventFactory.needsArgument(recorded)))
                    .map(each -> "argument: " + each + ", ")
                    .orElse("")
                + "result: ?";
      }
      line(
          "  - {when: {%s: %s}, f: %s, %s}"
              .formatted(field.get(), literal(name), isKnown ? recorded : "?", parts));
    }
  }

  private @Nullable String oldAndNew(List<String> paths, Optional<String> argument) {
    List<String> old = FieldNames.OLD.in(paths);
    if (old.isEmpty()) {
      return null;
    }
    String next = FieldNames.NEW.in(paths).stream().findFirst().or(() -> argument).orElse("?");
    left.removeAll(List.of(old.getFirst(), next));
    return "[" + old.getFirst() + ", " + next + "]";
  }

  /** Returns whether {@code path} is inside an object such as {@code Output}. */
  private static boolean isOutput(String path) {
    int end = path.indexOf('.', 1);
    return end > 0 && FieldNames.RESULT.matches(path.substring(0, end));
  }

  private void addOutcomes(Optional<String> event) {
    List<String> fields = new ArrayList<>(FieldNames.OUTCOME.in(left));
    event.ifPresent(fields::add);
    List<String> errors = FieldNames.ERROR.in(left);
    if (fields.isEmpty() && errors.isEmpty()) {
      return;
    }
    line("outcomes:  # ok, fail (no effect), info (unknown), mismatch or absent");
    List<String> conditions = new ArrayList<>();
    for (String path : fields) {
      // In a flag such as timeout, true is the exception.
      boolean isInverted = is(UNDECIDED, Json.of(path.substring(path.lastIndexOf('.') + 1)));
      List<String> successes = new ArrayList<>();
      for (Json value : survey.valuesOf(path)) {
        if (is(SUCCEEDED, value) != isInverted && !(value instanceof Json.Null)) {
          successes.add(literal(value));
        } else if (!(value instanceof Json.Null)
            && !(event.equals(Optional.of(path)) && is(INVOKED, value))) {
          line(
              "  - {when: {%s: %s}, is: %s}"
                  .formatted(path, literal(value), is(UNDECIDED, value) ? "info" : "?"));
        }
      }
      if (survey.valuesOf(path).contains(Json.NULL) && !successes.isEmpty()) {
        line("  - {when: {%s: null}, is: ?}".formatted(path));
      }
      if (!successes.isEmpty()) {
        conditions.add(path + ": " + (successes.size() == 1 ? successes.getFirst() : successes));
      }
    }
    errors.forEach(path ->
        conditions.add(path + (valuesOf(path).contains(Json.of("")) ? ": [null, '']" : ": null")));
    left.removeAll(fields);
    left.removeAll(errors);
    line(
        conditions.isEmpty()
            ? "  - {is: ok}"
            : "  - {when: {" + String.join(", ", conditions) + "}, is: ok}");
    if (!errors.isEmpty()) {
      line("  - {is: info}");
    }
  }

  private void addRemainder() {
    if (survey.isText) {
      survey.values.values().stream()
          .flatMap(Set::stream)
          .filter(value -> value instanceof Json.Text(String text) && TextCells.isLikeNull(text))
          .findFirst()
          .ifPresent(
              value -> line("absent: [? %s]  # or [] if it is a string".formatted(literal(value))));
    }
    if (!left.isEmpty()) {
      line("ignore:  # use each field above, or remove its ? if no verdict depends on it");
      left.forEach(path -> line("  - ? " + path));
    }
  }

  private Optional<String> take(FieldNames kind) {
    Optional<String> path = kind.in(left).stream().filter(each -> !isOutput(each)).findFirst();
    path.ifPresent(left::remove);
    return path;
  }

  private Set<Json> valuesOf(String path) {
    return survey.values.getOrDefault(path, Set.of());
  }

  private static boolean is(Pattern words, Json value) {
    return words.matcher(Condition.text(value)).matches();
  }

  /** Returns a value as YAML. Users' text is quoted, so that it cannot become syntax. */
  private static String literal(Json value) {
    return value instanceof Json.Text(String text) && PLAIN_WORD.matcher(text).matches()
        ? text
        : JsonWriter.toString(value);
  }

  private void line(String text) {
    yaml.append(text).append('\n');
  }
}
