package dev.faultline.checkers.history;

import dev.faultline.checkers.history.RandomOperations.Operation;
import dev.faultline.checkers.history.RandomOperations.Outcome;
import dev.faultline.checkers.history.RandomOperations.Subject;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes operations as some recorder might, with randomly composed names, nesting, times, outcomes
 * and extra fields. It also writes the mapping that the recorder's author would.
 */
final class RandomLayout {
  private enum Syntax {
    LINES,
    ARRAY,
    TABLE,
    EDN,
    WRAPPED,
    MARKDOWN,
    LOG
  }

  /** How an outcome is recorded. */
  private enum Style {
    STATUS,
    ERROR,
    FLAG,
    TYPE
  }

  private final RandomGenerator random;
  private final Subject subject;
  private final Map<String, String> choices = new HashMap<>();
  private final Syntax syntax;
  private final Style style;
  private final boolean hasEvents;
  private final boolean isNested;

  /** As in a Go struct, every field is always written. */
  private final boolean writesZeros;

  private final boolean hasTexts;
  private final int timeUnit;

  RandomLayout(Subject subject, RandomGenerator random) {
    this.random = random;
    this.subject = subject;
    syntax = Syntax.values()[random.nextInt(Syntax.values().length)];
    hasEvents = syntax == Syntax.EDN || syntax == Syntax.LOG || random.nextInt(3) == 0;
    style = Style.values()[random.nextInt(hasEvents ? 4 : 3)];
    isNested = syntax != Syntax.TABLE && random.nextBoolean();
    writesZeros = syntax != Syntax.TABLE && random.nextBoolean();
    hasTexts = subject == Subject.STRING || (subject != Subject.COUNTER && random.nextBoolean());
    timeUnit = random.nextInt(6);
  }

  boolean showsFailures() {
    return style == Style.STATUS || style == Style.TYPE;
  }

  /**
   * Returns one of the words, always the same. Those after a bar are rare, and unlike any usual
   * name.
   */
  private String pick(String words) {
    return choices.computeIfAbsent(
        words,
        _ -> {
          String[] groups = words.split(" \\| ", -1);
          String[] all = groups[random.nextInt(25) == 0 ? groups.length - 1 : 0].split(" ", -1);
          return all[random.nextInt(all.length)];
        });
  }

  /** Returns the objects of the file. */
  List<Json.Obj> entries(List<Operation> operations) {
    Map<Integer, Json.Obj> entries = new TreeMap<>();
    for (Operation each : operations) {
      Map<String, Json> call = new LinkedHashMap<>();
      call.put(pick("process client ClientId worker"), Json.of(operations.indexOf(each)));
      call.put(pick("host latency_ms attempt | mood"), Json.of(random.nextInt(1, 4)));
      if (each.f().equals("write") && pick("anonymous | identified").equals("identified")) {
        call.put("txid", Json.of("t" + each.call()));
      }
      Map<String, Json> end = hasEvents ? new LinkedHashMap<>(call) : call;
      Map<String, Json> input = input(each);
      if (isNested && input.containsKey("value") && pick("whole whole split").equals("split")) {
        call.put("args", new Json.Obj(Map.of("value", input.remove("value"))));
        call.putAll(input);
      } else {
        add(call, "Input input request", input);
      }
      add(
          end,
          "Output output response",
          output(
              each,
              operations.stream()
                  .anyMatch(
                      other -> other.outcome() == Outcome.OK && other.result().equals(true))));
      if (isNested && style == Style.FLAG && pick("inner inner both").equals("both")) {
        end.put("ok", Json.of(each.outcome() == Outcome.OK));
      }
      String[] times = timeNames();
      call.put(times[0], time(each.call()));
      if (!hasEvents
          || each.outcome() != Outcome.UNKNOWN
          || pick("timed | untimed").equals("timed")) {
        end.put(times[1], time(each.end()));
      }
      if (hasEvents) {
        String type = pick("type event phase");
        call.put(type, Json.of(pick("invoke invoke call")));
        end.put(
            type,
            Json.of(
                style != Style.TYPE
                    ? pick("ok return")
                    : switch (each.outcome()) {
                      case OK -> "ok";
                      case FAILED -> "fail";
                      case UNKNOWN -> "info";
                    }));
        if (style == Style.TYPE
            && each.f().equals("cas")
            && each.outcome() == Outcome.OK
            && each.result().equals(false)
            && pick("answered failed").equals("failed")) {
          end.put(type, Json.of("fail"));
          end.put("error", Json.of(pick("CasMismatch compare-failed")));
        }
        entries.put(
            pick("live live late").equals("live") ? 2 * each.call() : 2 * each.end() - 1,
            new Json.Obj(call));
      }
      entries.put(2 * each.end(), new Json.Obj(end));
    }
    if (hasEvents && pick("plain | marked").equals("marked")) {
      entries.putIfAbsent(
          1_300,
          new Json.Obj(Map.of(pick("type event phase"), Json.of("info")))
              .with("note", Json.of("healed")));
    }
    return List.copyOf(entries.values());
  }

  private void add(Map<String, Json> entry, String names, Map<String, Json> part) {
    entry.putAll(isNested ? Map.of(pick(names), new Json.Obj(part)) : part);
  }

  private Map<String, Json> input(Operation each) {
    Map<String, Json> input = new LinkedHashMap<>();
    String f = each.f();
    input.put(pick("f op Op operation method | what"), Json.of(recordedName(f)));
    String value = pick("value Value val arg input_val | stuff");
    if (f.equals("txn")) {
      input.put(value, steps(each, 0));
      return input;
    }
    input.put(pick("key Key k | slot"), Json.of("k" + each.key()));
    boolean hasArgument = hasArgument(f);
    if (hasArgument || writesZeros) {
      input.put(value, value(hasArgument ? each.argument() : 0));
    }
    boolean isConditional = f.equals("cas") || (subject == Subject.GUARDED && hasArgument);
    if (isConditional || writesZeros) {
      input.put(expectedName(), value(isConditional ? each.expected() : 0));
    }
    return input;
  }

  private Map<String, Json> output(Operation each, boolean hasSuccessfulCas) {
    Map<String, Json> output = new LinkedHashMap<>();
    boolean isOk = each.outcome() == Outcome.OK;
    boolean isRead = each.f().equals("read") && subject != Subject.COUNTER;
    boolean isMissing = isOk && isRead && each.result().equals(0);
    String absence = pick("null flag word");
    String result = resultName();
    String flag = pick("ok Ok success");
    if (writesZeros) {
      output.put(result, value(0));
    }
    if (style == Style.FLAG) {
      output.put(flag, Json.of(isOk));
    }
    boolean hasCasFlag = hasCasFlag();
    // A file without any flag could not show a refusal.
    if (hasCasFlag
        && (writesZeros
            || (!hasSuccessfulCas && each.f().equals("cas"))
            || (isOk && each.result().equals(true)))) {
      output.put(flag, Json.of(isOk && each.result().equals(true)));
    }
    if (isOk && each.result() instanceof Boolean answer && !hasCasFlag) {
      output.put(result, Json.of(answer));
    } else if (isOk
        && each.result() instanceof Integer number
        && (subject == Subject.MAP || each.f().matches("read|dequeue|pop|txn|generate"))) {
      output.put(
          result,
          each.f().equals("txn")
              ? steps(each, number)
              : number == 0 && !(isRead && writesZeros && absence.equals("flag"))
                  ? Json.NULL
                  : value(number));
    }
    if (absence.equals("flag")
        && subject != Subject.COUNTER
        && subject.functions.contains("read")
        && (isRead || writesZeros)) {
      output.put(
          pick("found Exists | there"),
          pick("booleans booleans numbers").equals("numbers")
              ? Json.of((isOk && isRead && !isMissing) ? 1 : 0)
              : Json.of(isOk && isRead && !isMissing));
    }
    addOutcome(output, each.outcome(), isMissing && absence.equals("word"));
    return output;
  }

  private void addOutcome(Map<String, Json> output, Outcome outcome, boolean isMissing) {
    if (style == Style.STATUS) {
      output.put(
          pick("status outcome Status | fate"),
          Json.of(
              pick(
                  switch (outcome) {
                    case OK -> isMissing ? "not_found NotFound | gone" : "ok OK success | fine";
                    case FAILED -> "fail failed rejected | nope";
                    case UNKNOWN -> "info unknown timeout indeterminate | lost";
                  })));
    } else if (style == Style.ERROR && (writesZeros || isMissing || outcome != Outcome.OK)) {
      output.put(
          pick("error Err | trouble"),
          JsonReader.parse(
              pick(outcome != Outcome.OK
                      ? "'timeout' {} 'EOF' {'code':14}"
                      : isMissing ? "'ErrNoKey' 'kv:key-not-found' 'KeyError(k)'" : "null '' 'OK'")
                  .replace('\'', '"')));
    } else if (style == Style.FLAG && (writesZeros || outcome != Outcome.OK)) {
      output.put(pick("unknown timed_out | unsure"), Json.of(outcome != Outcome.OK));
    }
  }

  private String[] timeNames() {
    return pick(hasEvents
            ? "time,time ts,ts call_ns,return_ns | tick,tick"
            : "Call,Return call_ns,return_ns start,end invokedAt,completedAt start_us,end_us | t0,t1 start,stop")
        .split(",", -1);
  }

  private String expectedName() {
    return pick(
        subject == Subject.GUARDED
            ? "version rev expected if_ms guard"
            : "expected old from | was");
  }

  private String resultName() {
    return pick(isNested ? "value Value result | saw" : "result ret output got output_val | saw");
  }

  private String recordedName(String f) {
    boolean usesSynonyms = subject == Subject.STRING || pick("plain synonyms").equals("synonyms");
    return usesSynonyms ? f.replace("read", "get").replace("write", "put") : f;
  }

  private boolean hasCasFlag() {
    return subject == Subject.REGISTER && style != Style.FLAG && pick("result flag").equals("flag");
  }

  private static boolean hasArgument(String f) {
    return !f.matches("read|delete|dequeue|pop|acquire|release|generate");
  }

  /** Returns the mapping of this layout, without a model. */
  String mapping() {
    String[] times = timeNames();
    String type = "." + pick("type event phase");
    List<String> ignored =
        new ArrayList<>(List.of(".txid", "." + pick("host latency_ms attempt | mood")));
    ignored.addAll(List.of(out(pick("found Exists | there")), out(resultName()), ".ok"));
    ignored.addAll(List.of(out(pick("ok Ok success")), out(pick("unknown timed_out | unsure"))));
    StringBuilder yaml = new StringBuilder();
    yaml.append(
        switch (syntax) {
          case WRAPPED -> "rows: .history\n";
          case LOG -> "rows: {pattern: '(?:INFO|(?<ts>\\S+),) (?<json>.*)'}\n";
          default -> "";
        });
    yaml.append("client: .%s\n".formatted(pick("process client ClientId worker")));
    yaml.append(
        "time: {call: .%s, return: .%s, unit: %s%s}\n"
            .formatted(
                times[0],
                times[1],
                timeUnit == 2 ? "ns" : timeUnit == 3 ? "s" : "ms",
                hasEvents && pick("live live late").equals("late") ? ", order: time" : ""));
    if (hasEvents) {
      yaml.append("events: {invoke: {%s: [invoke, call]}}\n".formatted(type));
      yaml.append("skip: {.note: healed}\n");
    }
    yaml.append("absent: [0, '']\nfunctions:\n");
    Stream.of(subject.functions.split(" ", -1))
        .distinct()
        .forEach(f -> yaml.append(functionRule(f, ignored)));
    yaml.append("outcomes:\n").append(outcomeRules(type));
    return yaml + "ignore: [" + String.join(", ", ignored) + "]\n";
  }

  private String functionRule(String f, List<String> ignored) {
    String value = pick("value Value val arg input_val | stuff");
    boolean isSplit =
        isNested
            && value.equals("value")
            && (hasArgument(f) || writesZeros)
            && pick("whole whole split").equals("split");
    String in = isNested && !isSplit ? "." + pick("Input input request") + "." : ".";
    String argument = isSplit ? ".args.value" : in + value;
    ignored.addAll(List.of(argument, in + expectedName()));
    if (f.equals("cas") || (subject == Subject.GUARDED && hasArgument(f))) {
      argument = "[" + in + expectedName() + ", " + argument + "]";
    }
    boolean hasResult =
        subject == Subject.MAP
            || f.matches("read|dequeue|pop|txn|generate|contains|acquire|release")
            || (f.equals("cas") && !hasCasFlag())
            || (f.equals("delete") && subject == Subject.EXISTED);
    return "  - {when: {%s: %s}, f: %s%s, argument: %s, result: %s}\n"
        .formatted(
            in + pick("f op Op operation method | what"),
            recordedName(f),
            subject == Subject.STRING ? recordedName(f) : f,
            f.equals("txn") ? "" : ", key: " + in + pick("key Key k | slot"),
            hasArgument(f) ? argument : "null",
            hasResult ? out(resultName()) : "none");
  }

  private String outcomeRules(String type) {
    String flag = out(pick("ok Ok success"));
    String status = out(pick("status outcome Status | fate"));
    List<String> rules =
        new ArrayList<>(
            switch (style) {
              case STATUS ->
                  List.of(
                      status + ": [fail, failed, rejected, nope]}, is: fail",
                      status + ": [info, unknown, timeout, indeterminate, lost]}, is: info");
              case ERROR ->
                  List.of(
                      out(pick("error Err | trouble"))
                          + ": [timeout, EOF, {}, {code: 14}]}, is: info");
              case FLAG -> List.of(flag + ": false}, is: info");
              case TYPE ->
                  List.of(
                      ".error: [CasMismatch, compare-failed]}, is: mismatch",
                      type + ": fail}, is: fail",
                      type + ": info}, is: info");
            });
    if (hasCasFlag()) {
      String f = pick("f op Op operation method | what");
      for (String in : List.of(".", "." + pick("Input input request") + ".")) {
        rules.add("%s%s: cas, %s: [false, null]}, is: mismatch".formatted(in, f, flag));
      }
    }
    return rules.stream().map(rule -> "  - {when: {" + rule + "}\n").collect(Collectors.joining())
        + "  - {is: ok}\n";
  }

  private String out(String name) {
    return (isNested ? "." + pick("Output output response") : "") + "." + name;
  }

  private Json steps(Operation each, int seen) {
    return Json.array(
        Json.array(Json.of("r"), Json.of(each.key()), seen == 0 ? Json.NULL : value(seen)),
        Json.array(Json.of("w"), Json.of(each.key()), value(each.argument())));
  }

  private Json value(int number) {
    return hasTexts
        ? Json.of(
            number == 0
                ? ""
                : subject != Subject.STRING && pick("words words decimals").equals("decimals")
                    ? "3.1" + "0".repeat(number)
                    : String.valueOf(number).replaceAll("\\d", "v$0"))
        : Json.of(number);
  }

  private Json time(int millis) {
    long sinceEpoch = 1_800_000_000_000L + millis;
    return switch (timeUnit) {
      case 0 -> Json.of(millis);
      case 5 -> Json.decimal(String.valueOf(millis / 2.0));
      case 1 -> Json.of(sinceEpoch);
      case 2 -> Json.of(sinceEpoch * 1_000_000);
      case 3 -> Json.decimal(sinceEpoch + "e-3");
      default -> Json.of(Instant.ofEpochMilli(sinceEpoch).toString());
    };
  }

  String text(List<Json.Obj> entries) {
    List<String> lines = entries.stream().map(JsonWriter::toString).toList();
    List<String> columns =
        entries.stream().flatMap(each -> each.members().keySet().stream()).distinct().toList();
    return switch (syntax) {
          case LINES -> String.join("\n", lines);
          case ARRAY -> "[" + String.join(",\n", lines) + "]";
          case WRAPPED -> "{\"name\":\"test\",\"history\":[\n" + String.join(",\n", lines) + "]}";
          case MARKDOWN -> "# A report\n\n```json\n" + String.join("\n", lines) + "\n```";
          case LOG -> entries.stream().map(RandomLayout::logLine).collect(Collectors.joining("\n"));
          case EDN ->
              String.join("\n", lines).replaceAll("\"(\\w+)\":", ":$1 ").replace("null", "nil");
          case TABLE ->
              String.join(";", columns)
                  + entries.stream()
                      .map(each ->
                          columns.stream()
                              .map(name -> cell(each.members().get(name)))
                              .collect(Collectors.joining(";", "\n", "")))
                      .collect(Collectors.joining());
        }
        + "\n";
  }

  /** A time called {@code ts} moves to the prefix of the line. */
  private static String logLine(Json.Obj entry) {
    Map<String, Json> members = new LinkedHashMap<>(entry.members());
    return (members.containsKey("ts") ? cell(members.remove("ts")) + ", " : "INFO ")
        + JsonWriter.toString(new Json.Obj(members));
  }

  private static String cell(@Nullable Json value) {
    return value == null
        ? ""
        : value instanceof Json.Text(String text) ? text : JsonWriter.toString(value);
  }
}
