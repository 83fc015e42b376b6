package dev.faultline.checkers.mapping;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the document of a {@link Mapping}. An unknown key or a malformed value causes an {@link
 * IllegalArgumentException} that names its place.
 */
final class MappingParser {
  private static final Pattern QUOTED_OR_COMMENT =
      Pattern.compile("(?<![^\\s,\\[{])('(?:[^']|'')*+'|\"(?:[^\"\\\\]|\\\\.)*+\"|#.*)");

  /** Matches what a proposal leaves to the user. */
  private static final Pattern OPEN_QUESTION =
      Pattern.compile("(?<![^\\s,\\[{])\\?(?![^\\s,\\]}])");

  private static final Json NO_RESULT = Json.of("none");

  private final Json.Obj document;
  private final Fields fields = new Fields();

  /** The fields that a condition tests, or that are ignored. */
  private final Set<Template.Field> explained = new HashSet<>();

  MappingParser(Json.Obj document) {
    this.document = document;
  }

  static Mapping parse(String text) {
    List<String> lines = text.lines().toList();
    List<String> open =
        IntStream.range(0, lines.size())
            .filter(i ->
                OPEN_QUESTION
                    .matcher(QUOTED_OR_COMMENT.matcher(lines.get(i)).replaceAll(""))
                    .find())
            .mapToObj(i -> Integer.toString(i + 1))
            .toList();
    if (!open.isEmpty()) {
      throw new IllegalArgumentException(
          "replace the ? in " + (open.size() == 1 ? "line " : "lines ") + String.join(", ", open));
    }
    if (text.isBlank() || !(JsonReader.parseYaml(text) instanceof Json.Obj document)) {
      throw new IllegalArgumentException("a mapping must have keys such as model and functions");
    }
    return new MappingParser(document).compile(/* isVerbatim= */ false);
  }

  Mapping compile(boolean isVerbatim) {
    Map<String, Json> top =
        object(
            document,
            "the mapping",
            "model rows skip client key node time events functions outcomes absent ignore");
    Map<String, Json> events = object(top.get("events"), "events", "invoke pair");
    Mapping.Times times = times(top.get("time"));
    if (top.containsKey("events")) {
      require(events.containsKey("invoke"), "events needs invoke, such as {.type: call}");

      require(!times.isDuration(), "events have times, and no duration");
      require(top.containsKey("functions"), "events needs functions");
    }
    for (Json ignored : list(top.get("ignore"))) {
      explained.add(field(ignored, "ignore"));
    }
    List<Mapping.FunctionRule> functions =
        list(top.get("functions")).stream().map(this::function).toList();
    List<Mapping.OutcomeRule> outcomes =
        list(top.get("outcomes")).stream().map(this::outcome).toList();
    requireReachable("functions", functions.stream().map(Mapping.FunctionRule::when).toList());
    requireReachable("outcomes", outcomes.stream().map(Mapping.OutcomeRule::when).toList());
    List<Template.Field> results =
        functions.stream()
            .flatMap(rule ->
                Stream.ofNullable(rule.result() instanceof Template.Field field ? field : null))
            .filter(field -> !explained.contains(field))
            .distinct()
            .toList();
    return new Mapping(
        document,
        Optional.ofNullable(top.get("model")).map(model -> string(model, "model")),
        rows(top.getOrDefault("rows", Json.of("."))),
        fields,
        list(top.get("skip")).stream().map(each -> condition(each, "skip")).toList(),
        fieldsOrNull(top.get("client"), "client"),
        fieldsOrNull(top.get("key"), "key"),
        fieldsOrNull(top.get("node"), "node"),
        times,
        events.containsKey("invoke") ? condition(events.get("invoke"), "events.invoke") : null,
        fieldsOrNull(events.get("pair"), "events.pair"),
        functions,
        outcomes,
        Set.copyOf(list(top.get("absent"))),
        results,
        isVerbatim);
  }

  /** The fields of a rule that never applies would count as used, and could hide a violation. */
  private static void requireReachable(String key, List<Condition> rules) {
    for (int later = 1; later < rules.size(); later++) {
      for (int earlier = 0; earlier < later; earlier++) {
        if (rules.get(later).implies(rules.get(earlier))) {
          throw new IllegalArgumentException(
              "rule %d in %s never applies, because rule %d takes its rows; put the narrower rule first"
                  .formatted(later + 1, key, earlier + 1));
        }
      }
    }
  }

  private static Mapping.RowFormat rows(Json rows) {
    if (rows instanceof Json.Text(String text)) {
      boolean isPath = text.startsWith(".");
      require(
          isPath || text.equals("lines") || text.equals("csv"),
          "rows must be lines, csv, the path of an array, {pattern: ...} or {columns: [...]}");
      return new Mapping.RowFormat(
          text.equals("csv"), isPath ? names(text) : List.of(), List.of(), List.of(), null);
    }
    Map<String, Json> keys = object(rows, "rows", "pattern columns skip");
    require(
        keys.containsKey("pattern") != keys.containsKey("columns"),
        "rows needs either pattern or columns");
    Json skip = keys.get("skip");
    return new Mapping.RowFormat(
        keys.containsKey("columns"),
        List.of(),
        list(keys.get("pattern")).stream().map(each -> pattern(each, "rows.pattern")).toList(),
        list(keys.get("columns")).stream().map(Condition::text).toList(),
        skip == null ? null : pattern(skip, "rows.skip"));
  }

  private static Pattern pattern(Json regex, String place) {
    try {
      return Pattern.compile(string(regex, place));
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "%s: %s at character %d".formatted(place, e.getDescription(), e.getIndex() + 1), e);
    }
  }

  private Mapping.Times times(@Nullable Json time) {
    Map<String, Json> keys =
        object(time, "time", "call return duration at unit duration-unit never order");
    boolean isOperation = keys.containsKey("call");
    boolean isDuration = keys.containsKey("duration");
    long ends = Stream.of("return", "duration", "at").filter(keys::containsKey).count();
    require(
        time == null || (ends == 1 && isOperation != keys.containsKey("at")),
        "time needs either call and return, call and duration, or at");
    require(isOperation || !keys.containsKey("never"), "time.never needs call and return");
    Optional<String> order = Optional.ofNullable(keys.get("order")).map(Condition::text);
    require(order.orElse("file").matches("file|time"), "time.order must be file or time");
    require(
        !keys.containsKey("duration-unit") || (isDuration && keys.containsKey("unit")),
        "time.duration-unit needs duration and unit");
    return new Mapping.Times(
        fieldsOrNull(keys.get("call"), "time.call"),
        fieldsOrNull(keys.get(isDuration ? "duration" : "return"), "time.return"),
        isDuration,
        fieldsOrNull(keys.get("at"), "time.at"),
        nanosPerUnit(keys, "unit"),
        nanosPerUnit(keys, "duration-unit"),
        list(keys.get("never")),
        order);
  }

  private static long nanosPerUnit(Map<String, Json> time, String key) {
    Json unit = time.get(key);
    int exponent = unit == null ? 0 : Mapping.UNITS.indexOf(string(unit, "time." + key));
    require(exponent >= 0, "time." + key + " must be ns, us, ms or s");
    return unit == null ? 0 : Math.powExact(1_000L, exponent);
  }

  private Mapping.FunctionRule function(Json rule) {
    Map<String, Json> keys = object(rule, "a rule in functions", "when f key argument result");
    Json result = keys.getOrDefault("result", NO_RESULT);
    return new Mapping.FunctionRule(
        condition(keys.get("when"), "when"),
        template(Json.of(string(keys.getOrDefault("f", Json.NULL), "f"))),
        fieldsOrNull(keys.get("key"), "key"),
        keys.containsKey("argument") ? template(keys.get("argument")) : null,
        result.equals(NO_RESULT) ? null : template(result),
        keys.containsKey("result"));
  }

  private Mapping.OutcomeRule outcome(Json rule) {
    Map<String, Json> keys = object(rule, "a rule in outcomes", "when is");
    String word = Condition.text(keys.getOrDefault("is", Json.NULL));
    return new Mapping.OutcomeRule(
        condition(keys.get("when"), "when"),
        Arrays.stream(Mapping.Outcome.values())
            .filter(outcome -> outcome.name().equalsIgnoreCase(word))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "an outcome must be ok, fail, info, mismatch or absent, not " + word)));
  }

  private Condition condition(@Nullable Json when, String place) {
    List<Condition.Test> tests = new ArrayList<>();
    require(when == null || when instanceof Json.Obj, place + " must look like {.op: get}");
    if (when instanceof Json.Obj(Map<String, Json> members)) {
      members.forEach((path, expected) -> {
        Template.Field field = field(Json.of(path), place);
        explained.add(field);
        Json part =
            expected instanceof Json.Obj
                ? object(expected, place + " of " + path, "contains").get("contains")
                : null;
        tests.add(
            new Condition.Test(
                field,
                list(expected),
                part == null ? null : Condition.text(part).toLowerCase(Locale.ROOT)));
      });
    }
    return new Condition(tests);
  }

  private Template template(Json value) {
    return switch (value) {
      case Json.Text(String text) when text.startsWith(".") -> field(value, "");
      case Json.Text(String text) when text.equals("?") ->
          throw new IllegalArgumentException("replace each ?");
      case Json.Array(List<Json> elements) ->
          new Template.ListOf(elements.stream().map(this::template).toList());
      case Json.Obj(Map<String, Json> members) -> {
        Map<String, Template> templates = new LinkedHashMap<>();
        members.forEach((name, member) -> templates.put(name, template(member)));
        yield new Template.ObjectOf(templates);
      }
      default -> new Template.Literal(value);
    };
  }

  /** Compiles a field or a list of fields, where a literal could only be a forgotten dot. */
  private @Nullable Template fieldsOrNull(@Nullable Json value, String place) {
    if (value instanceof Json.Array(List<Json> parts)) {
      return new Template.ListOf(parts.stream().<Template>map(part -> field(part, place)).toList());
    }
    return value == null ? null : field(value, place);
  }

  private Template.Field field(Json value, String place) {
    String path = Condition.text(value);
    require(path.startsWith("."), "%s needs a field such as .name, not %s".formatted(place, path));
    List<String> names = names(path);
    return new Template.Field(fields.add(names), path, names.isEmpty() ? "" : names.getFirst());
  }

  private static List<String> names(String path) {
    return Fields.names(path)
        .orElseThrow(
            () -> new IllegalArgumentException(path + " is not a field; write .a.b, or .\"a.b\""));
  }

  private static Map<String, Json> object(@Nullable Json value, String place, String keys) {
    if (value == null) {
      return Map.of();
    }
    String expected = keys.replace(" ", ", ");
    if (!(value instanceof Json.Obj(Map<String, Json> members))) {
      throw new IllegalArgumentException(place + " must be an object with keys among " + expected);
    }
    for (String key : members.keySet()) {
      require(
          List.of(keys.split(" ")).contains(key),
          "%s has the unknown key '%s'; use %s".formatted(place, key, expected));
    }
    return members;
  }

  /** Returns the elements of a list, or else the single value. */
  private static List<Json> list(@Nullable Json value) {
    if (value == null) {
      return List.of();
    }
    return value instanceof Json.Array(List<Json> elements) ? elements : List.of(value);
  }

  private static String string(Json value, String place) {
    if (value instanceof Json.Text(String text) && !text.isBlank() && !text.equals("?")) {
      return text;
    }
    throw new IllegalArgumentException(
        place + " must be a name, not " + JsonWriter.toString(value));
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
