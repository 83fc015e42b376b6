package dev.faultline.harness.cli;

import dev.faultline.harness.cli.OracleCheck.Interval;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Writes random histories in each format, and compares the printed verdicts with an exhaustive
 * search.
 */
@Tag("nightly")
class ImporterOracleTest {
  private static final String JSON = "{`process`:$p,`type`:`$y`,`f`:`$f`,`value`:$v,`time`:$t}";
  private static final String EDN = "{:process $p, :type :$y, :f :$f, :value $v}";

  /**
   * The text before, for and after the entries. An entry is an event if it has a type, {@code $y},
   * and else an operation.
   */
  enum Format {
    NDJSON("", JSON, ""),
    ARRAY("[", JSON, "]"),
    WRAPPED("{`test`:1,`events`:[", JSON, "]}", "rows: .events"),
    MARKDOWN("A bug:\n~~~\n", JSON, "\n~~~"),
    APPLICATION_LOG("", "12:00 app: " + JSON, "", "rows: {pattern: '.* app: (?<json>.*)'}"),
    OTHER_NAMES(
        "",
        "{`client`:`c$p`,`phase`:`$y`,`op`:`$f`,`data`:$v,`host`:`h`}",
        "",
        """
        client: .client
        events: {invoke: {.phase: invoke}}
        functions: {f: .op, argument: .data, result: .data}
        outcomes: [{when: {.phase: ok}, is: ok}, {is: info}]
        ignore: .host
        """),
    JEPSEN_EDN("", EDN, ""),
    JEPSEN_LOG("", "INFO [worker] jepsen.print: $p\t:$y\t:$f\t$v", ""),
    JEPSEN_TEXT("", "$p\t:$y\t:$f\t$v", ""),
    JEPSEN_NUMBERED("", "  $t\t$p :$y :$f $v", ""),
    JEPSEN_WORDS("", "$p $y $f $v", ""),
    EVENT_TABLE("process,type,f,value\n", "$p,$y,$f,$v", ""),
    RECORD_TABLE(
        "client;op;value;start;end;timed_out\n",
        "$p;$f;$v;$t;$e;$u",
        "",
        "outcomes: [{when: {.timed_out: true}, is: info}, {is: ok}]"),
    RECORDS(
        "",
        "{`ClientId`:1,`Input`:{`op`:`$f`,`key`:`x`,`value`:$a},`Call`:$t,`Output`:{`value`:$v,`unknown`:$u},`Return`:$e}",
        "",
        """
        key: .Input.key
        time: {call: .Call, return: .Return}
        functions: {f: .Input.op, argument: .Input.value, result: .Output.value}
        outcomes: [{when: {.Output.unknown: true}, is: info}, {is: ok}]
        ignore: .ClientId
        """),
    PORCUPINE_PAGE(
        "<html>\nconst data = [{`History`:[",
        "{`ClientId`:$p,`Start`:$t,`End`:$n,`Description`:`$d`}",
        "]}]");

    final String before;
    final String entry;
    final String after;

    /** Empty for a named format. */
    final String mapping;

    Format(String before, String entry, String after) {
      this(before, entry, after, "");
    }

    Format(String before, String entry, String after, String mapping) {
      this.mapping = mapping;
      this.before = before;
      this.entry = entry;
      this.after = after;
    }
  }

  /** A read or a write of a register. The value 0 stands for an empty one. */
  private record Access(
      int process, boolean writes, int value, int call, int end, boolean isKnown) {
    @Nullable Integer step(Integer state) {
      return writes || state == value ? (Integer) value : null;
    }

    String text(Format format, boolean completes) {
      String empty = format.name().startsWith("JEPSEN") ? "nil" : "null";
      String result = value == 0 ? empty : "" + value;
      String argument = writes ? result : empty;
      return format
          .entry
          .replace("$p", "" + process)
          .replace("$y", !completes ? "invoke" : isKnown ? "ok" : "info")
          .replace("$f", writes ? "write" : "read")
          .replace("$a", argument)
          .replace("$v", completes || !format.entry.contains("$y") ? result : argument)
          .replace("$t", "" + (completes ? end : call))
          .replace("$e", "" + end)
          .replace("$n", "" + (isKnown ? end : Long.MAX_VALUE))
          .replace("$u", "" + !isKnown)
          .replace("$d", writes ? "write(" + result + ")" : "read() -> " + result);
    }
  }

  @TempDir Path directory;
  private final Random random = new Random(77);

  @ParameterizedTest
  @EnumSource
  void registers(Format format) throws IOException {
    List<String> options = new ArrayList<>(List.of("--model", "cas-register"));
    if (!format.mapping.isEmpty()) {
      options.add("--mapping=" + Files.writeString(directory.resolve("mapping"), format.mapping));
    }
    OracleCheck check = new OracleCheck(directory);
    for (int i = 0; i < OracleCheck.HISTORIES; i++) {
      List<Integer> times = new ArrayList<>(IntStream.rangeClosed(1, 12).boxed().toList());
      Collections.shuffle(times, random);
      List<Interval<Integer>> operations = new ArrayList<>();
      Map<Integer, String> entries = new TreeMap<>();
      for (int process = 0; process < 6; process++) {
        List<Integer> pair = times.subList(2 * process, 2 * process + 2);
        boolean writes = random.nextBoolean();
        Access access =
            new Access(
                process,
                writes,
                random.nextInt(writes ? 1 : 0, 3),
                Collections.min(pair),
                Collections.max(pair),
                random.nextInt(6) > 0);
        operations.add(new Interval<>(access.call(), access.end(), access.isKnown(), access::step));
        if (format.entry.contains("$y")) {
          entries.put(access.call(), access.text(format, false));
          entries.put(access.end(), access.text(format, true));
        } else {
          entries.put(process, access.text(format, false));
        }
      }
      String body = String.join(format.before.endsWith("[") ? "," : "\n", entries.values());
      check.expect(
          OracleCheck.isLinearizable(0, operations),
          format.before + body + format.after + "\n",
          options.toArray(String[]::new));
    }
    check.assertBothVerdictsOccurred();
  }

  /** Each session has one transaction, which reads one of two registers and writes one. */
  @ParameterizedTest
  @ValueSource(strings = {"plume", "dbcop"})
  void transactions(String format) throws IOException {
    OracleCheck check = new OracleCheck(directory);
    for (int i = 0; i < OracleCheck.HISTORIES; i++) {
      List<Interval<List<Integer>>> operations = new ArrayList<>();
      List<String> entries = new ArrayList<>();
      for (int id : List.of(1, 2, 3)) {
        int seen = random.nextInt(id + 1);
        int key = seen == 0 ? random.nextInt(2) : seen % 2;
        operations.add(
            new Interval<>(
                0,
                0,
                true,
                before -> {
                  List<Integer> after = new ArrayList<>(before);
                  after.set(id % 2, id);
                  return before.get(key) == seen ? after : null;
                }));
        entries.add(
            format.equals("plume")
                ? "r(%d,%d,%d,%d)\nw(%d,%d,%d,%d)\n"
                    .formatted(key, seen, id, id, id % 2, id, id, id)
                : "[{`events`:[[`r`,%d,%d],[`w`,%d,%d]],`committed`:true}]"
                    .formatted(key, seen, id % 2, id));
      }
      check.expect(
          OracleCheck.isLinearizable(List.of(0, 0), operations),
          format.equals("plume") ? String.join("", entries) : entries.toString(),
          "--consistency-model",
          "serializable");
    }
    check.assertBothVerdictsOccurred();
  }

  /**
   * A consumer must receive the acknowledged messages without gaps, whatever precedes the tools'
   * lines.
   */
  @Test
  void kafkaTools() throws IOException {
    OracleCheck check = new OracleCheck(directory);
    for (int i = 0; i < OracleCheck.HISTORIES; i++) {
      StringBuilder text = new StringBuilder();
      boolean isComplete = true;
      for (String name : List.of("producer_send_success", "record_data")) {
        text.append("{`name`:`startup_complete`}\n");
        for (int offset = 0; offset < 5; offset++) {
          if (name.equals("record_data") && offset % 4 != 0 && random.nextInt(5) == 0) {
            isComplete = false;
            continue;
          }
          text.append(
              "%s{`name`:`%s`,`topic`:`t`,`partition`:0,`offset`:%d,`value`:`%d`}\n"
                  .formatted(random.nextBoolean() ? "" : "[log] ", name, offset, offset));
        }
      }
      check.expect(isComplete, text.toString());
    }
    check.assertBothVerdictsOccurred();
  }
}
