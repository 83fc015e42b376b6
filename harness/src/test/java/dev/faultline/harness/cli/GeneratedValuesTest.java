package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import com.google.common.math.LongMath;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks sequential histories whose keys, values and sums are easy to misread. The generator knows
 * each verdict, because it identifies keys and values by number, and adds without overflow.
 */
class GeneratedValuesTest {

  private static final int SEEDS = Integer.getInteger("values.count", 50);

  private static final List<String> EDN_LOOKALIKES = List.of(":a", "\"a\"", "a", "\\a", ":b");
  private static final List<String> JSON_LOOKALIKES = List.of("1", "\"1\"", "2");

  /** The arguments are the type, function, key, value and time of an event. */
  enum Layout {
    EDN("{:process 0 :type :%s :f :%s :key %s :value %s}"),
    EDN_PAIRS("{:process 0 :type :%s :f :%s :value [%s %s]}"),
    JEPSEN_LOG("INFO  jepsen.util - 0\t:%s\t:%s\t[%s %s]"),
    JSON("{`process`:0,`type`:`%s`,`f`:`%s`,`key`:%s,`value`:%s}"),
    JSON_PAIRS("{`process`:0,`type`:`%s`,`f`:`%s`,`value`:[%s,%s]}"),
    JSON_RECORDS("{`client`:0,`op`:`%2$s`,`key`:%3$s,`value`:%4$s,`call`:%5$d1,`return`:%5$d2}"),
    CSV("0,%2$s,%5$d1,%5$d2,%3$s,%4$s");

    private final String format;

    Layout(String format) {
      this.format = format.replace('`', '"') + "\n";
    }

    boolean isEdn() {
      return this == EDN || this == EDN_PAIRS || this == JEPSEN_LOG;
    }

    String operation(String f, String key, String value, int time) {
      String argument = !f.equals("read") ? value : isEdn() ? "nil" : "null";
      return (this == JSON_RECORDS || this == CSV
              ? ""
              : format.formatted("invoke", f, key, argument, time))
          + format.formatted("ok", f, key, value, time);
    }
  }

  /**
   * A history and its right verdict.
   *
   * @param mayBeUnknown whether the history is ambiguous, or beyond a documented limit; it may then
   *     also be rejected
   */
  private record Case(String history, boolean isValid, boolean mayBeUnknown) {}

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(names = {"EDN", "EDN_PAIRS", "JEPSEN_LOG"})
  void theOrderWithinASetDoesNotMatter(Layout layout) throws IOException {
    assertRight(
        "register",
        random ->
            registers(random, layout, Integer::toString, value -> nestedSet(random, value), false));
  }

  @ParameterizedTest
  @EnumSource(names = {"EDN", "JSON", "JSON_RECORDS"})
  void theOrderOfTheMembersOfAKeyDoesNotMatter(Layout layout) throws IOException {
    String colon = layout.isEdn() ? " " : ":";
    assertRight(
        "register",
        random -> {
          IntFunction<String> keys =
              key -> "{%s}".formatted(shuffled(random, "\"a\"" + colon + key, "\"b\"" + colon + 0));
          return registers(random, layout, keys, Integer::toString, false);
        });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CSV")
  void keysThatDifferOnlyInTypeAreNotMerged(Layout layout) throws IOException {
    List<String> spellings = layout.isEdn() ? EDN_LOOKALIKES : JSON_LOOKALIKES;
    assertRight(
        "register",
        random -> {
          List<String> keys = shuffledCopy(random, spellings);
          return registers(random, layout, keys::get, Integer::toString, hasLookalikes(keys));
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"EDN", "EDN_PAIRS", "JEPSEN_LOG"})
  void valuesThatDifferOnlyInTypeAreNotMerged(Layout layout) throws IOException {
    assertRight(
        "register",
        random -> {
          List<String> values = shuffledCopy(random, EDN_LOOKALIKES);
          String wrapper = List.of("%s", "[%s]", "{:x %s}", "#{%s}").get(random.nextInt(4));
          return registers(
              random,
              layout,
              Integer::toString,
              value -> wrapper.formatted(values.get(value)),
              hasLookalikes(values));
        });
  }

  @Test
  void equalEdnValuesMayBeSpelledDifferently() throws IOException {
    List<List<String>> spellingsByValue =
        List.of(
            List.of(
                "#:a{:x 1, :b/y 2, :_/z 3}", "{:a/x 1, :b/y 2, :z 3}", "#:b {:a/x 1 :y 2 :_/z 3}"),
            List.of("#:c{:x 1, :b/y 2, :_/z 3}", "{:c/x 1, :b/y 2, :z 3}"),
            List.of("#inst \"2024-01-01\"", "#inst \"2024-01-01T01:00:00.000+01:00\""),
            List.of("#inst \"2024-01-01T01:00:00Z\"", "#inst \"2024-01-01T01:00:00.000-00:00\""),
            List.of(
                "#uuid \"f81d4fae-7dec-11d0-a765-00a0c91e6bf6\"",
                "#uuid \"F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6\""));
    assertRight(
        "register",
        random -> {
          int first = random.nextInt(spellingsByValue.size() - 1);
          IntFunction<String> values =
              value -> shuffledCopy(random, spellingsByValue.get(first + value)).getFirst();
          return registers(random, Layout.EDN, Integer::toString, values, false);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void differentCellsOfATableAreNotMerged(boolean areKeys) throws IOException {
    List<String> pairs =
        List.of(
            "\"a \",a",
            "\" a\",\"a\"",
            "a ,a",
            " a,a",
            "True,true",
            "null,nil",
            "\"1\",\"1.0\"",
            "\"0\",\"-0\"",
            "a,b");
    assertRight(
        "register",
        random -> {
          int pair = random.nextInt(pairs.size());
          IntFunction<String> cells = List.of(pairs.get(pair).split(",", -1))::get;
          IntFunction<String> numbers = Integer::toString;
          Case rows =
              registers(
                  random,
                  Layout.CSV,
                  areKeys ? cells : numbers,
                  areKeys ? numbers : cells,
                  /* mayBeUnknown= */ pair >= 2 && pair < 8);
          return new Case(
              "client,op,call,return,key,value\n" + rows.history(),
              rows.isValid(),
              rows.mayBeUnknown());
        });
  }

  @Test
  void aDecimalInATableMayBeReadWithMoreDigits() throws IOException {
    assertRight(
        "register",
        random -> {
          Case rows =
              registers(random, Layout.CSV, Integer::toString, value -> "19." + (value + 1), false);
          String zeros = "0".repeat(random.nextInt(3));
          String padded = rows.history().replaceAll("(?m)(?<=^0,read,.{1,40})$", zeros);
          return new Case(
              "client,op,call,return,key,value\n" + padded, rows.isValid(), !zeros.isEmpty());
        });
  }

  @Test
  void ednCollectionsThatDifferOnlyInTypeAreNotMerged() throws IOException {
    List<List<String>> pairs =
        List.of(
            List.of("{:a 1}", "{\"a\" 1}"),
            List.of("{1 2}", "{\"1\" 2}"),
            List.of("#{1 2}", "[1 2]"),
            List.of("#a.B{:x 1}", "#a.C{:x 1}"),
            List.of("#a/b \"x\"", "\"x\""),
            List.of("{:a 1 \"b\" #{2}}", "{\"b\" #{3} :a 1}"));
    assertRight(
        "register",
        random -> {
          int pair = random.nextInt(pairs.size());
          IntFunction<String> spellings = pairs.get(pair)::get;
          return random.nextBoolean()
              ? registers(random, Layout.EDN, spellings, Integer::toString, pair < 5)
              : registers(random, Layout.EDN, Integer::toString, spellings, pair < 5);
        });
  }

  /** The second write and a read get no response. The write takes effect or not. */
  @Test
  void aRequestWithoutAStatusIsNotAcknowledged() throws IOException {
    String format = "{`client`:%1$d,`op`:`%2$s`,`call`:%1$d1,`return`:%1$d2,`key`:`k`,%3$s%4$s}\n";
    assertRight(
        "register",
        random -> {
          boolean isHttp = random.nextBoolean();
          String success =
              isHttp
                  ? ",`status`:200"
                  : List.of(",`status`:`ok`", ",`status`:`Success`").get(random.nextInt(2));
          String none =
              List.of(",`status`:null", "", ",`status`:``", ",`status`:0")
                  .get(random.nextInt(isHttp ? 4 : 3));
          boolean isWrite = random.nextBoolean();
          int read = 1 + random.nextInt(3);
          String history =
              format.formatted(1, "put", "`value`:1", success)
                  + format.formatted(
                      2, isWrite ? "put" : "get", isWrite ? "`value`:2" : "`result`:null", none)
                  + format.formatted(3, "get", "`result`:" + read, success);
          return new Case(history.replace('`', '"'), read <= (isWrite ? 2 : 1), true);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"JSON", "JSON_RECORDS", "EDN"})
  void aTextProtocolMayReturnNumbersAsStrings(Layout layout) throws IOException {
    assertRight(
        "register",
        random -> {
          boolean writesText = random.nextBoolean();
          int read = random.nextInt(1, 3);
          String written = writesText ? "\"%d\"" : "%d";
          String history =
              layout.operation("write", "0", written.formatted(1), 1)
                  + layout.operation("write", "0", written.formatted(2), 2)
                  + layout.operation(
                      "read", "0", (writesText ? "%d" : "\"%d\"").formatted(read), 3);
          return new Case(history, read == 2, true);
        });
  }

  /** A recorder in Python has converted the bytes that a read returned with {@code str}. */
  @ParameterizedTest
  @EnumSource(names = {"JSON", "JSON_RECORDS"})
  void aReadMayBeRecordedAsALiteralOfBytes(Layout layout) throws IOException {
    assertRight(
        "register",
        random -> {
          String written = shuffledCopy(random, List.of("%d", "\"%d\"", "\"v%d\"")).getFirst();
          int read = random.nextInt(1, 3);
          String bytes = "\"b'%s'\"".formatted(written.formatted(read).replace("\"", ""));
          String history =
              layout.operation("write", "0", written.formatted(1), 1)
                  + layout.operation("write", "0", written.formatted(2), 2)
                  + layout.operation("read", "0", bytes, 3);
          return new Case(history, read == 2, true);
        });
  }

  /** A write of 1 is followed by an operation whose outcome a client library has named. */
  @Test
  void theOutcomesOfClientLibrariesAreNotMisread() throws IOException {
    String format = "{`client`:%1$d,`call`:%1$d1,`return`:%1$d2,`key`:`k`,%2$s}\n";
    String cas = "`op`:`cas`,`old`:%d,`new`:2,`error`:`ConditionalCheckFailedException`";
    List<Map.Entry<String, Boolean>> validityByOperation =
        List.of(
            Map.entry("`op`:`get`,`error`:`memcache: cache miss`", false),
            Map.entry(cas.formatted(1), false),
            Map.entry(cas.formatted(3), true),
            Map.entry("`op`:`get`,`error`:``", true),
            Map.entry("`op`:`put`,`value`:2,`result`:`DEADLINE_EXCEEDED`", true),
            Map.entry("`op`:`put`,`value`:2,`result`:null", true),
            Map.entry("`op`:`put`,`value`:2,`result`:`OK`", false));
    assertRightWith(
"""
model: cas-register
functions:
  - {when: {.op: cas}, f: cas, argument: [.old, .new]}
  - {when: {.op: put}, f: write, argument: .value}
  - {when: {.op: get}, f: read, result: .result}
outcomes:
  - {when: {.error: {contains: cache miss}}, is: absent}
  - {when: {.error: {contains: ConditionalCheck}}, is: mismatch}
  - {when: {.op: put, .result: OK}, is: ok}
  - {when: {.op: get, .error: null}, is: ok}
  - {is: info}
""",
        random -> {
          var second = validityByOperation.get(random.nextInt(validityByOperation.size()));
          String history =
              format.formatted(1, "`op`:`put`,`value`:1,`result`:`OK`")
                  + format.formatted(2, second.getKey())
                  + format.formatted(3, "`op`:`get`,`result`:1");
          return new Case(history.replace('`', '"'), second.getValue(), true);
        });
  }

  @Test
  void aValueMayLookLikeAnOutcome() throws IOException {
    String format = "{`client`:0,`call`:%1$d1,`return`:%1$d2,`key`:`k`,%2$s}\n";
    List<String> words = List.of("not found", "failed", "unknown", "ok");
    assertRight(
        "cas-register",
        random -> {
          String word = words.get(random.nextInt(words.size()));
          String write =
              random.nextBoolean()
                  ? "`op`:`put`,`value`:`%s`"
                  : "`op`:`cas`,`expected`:`a`,`value`:`%s`,`result`:true";
          boolean isValid = random.nextBoolean();
          String history =
              format.formatted(1, "`op`:`put`,`value`:`a`")
                  + format.formatted(2, write.formatted(word))
                  + format.formatted(3, "`op`:`get`,`result`:`%s`".formatted(isValid ? word : "a"));
          return new Case(history.replace('`', '"'), isValid, true);
        });
  }

  /** Client 1 takes a lock and times out on another. Then it, or client 2, releases the first. */
  @Test
  void aClientKeepsItsLocksAfterATimeout() throws IOException {
    String format = "{`client`:%d,`op`:`%s`,`key`:`%s`,`call`:%d%s}\n";
    assertRight(
        "owned-mutex",
        random -> {
          String timeout = random.nextBoolean() ? ",`return`:40,`error`:`timeout`" : "";
          int releaser = random.nextInt(1, 3);
          String history =
              format.formatted(1, "acquire", "x", 10, ",`return`:20")
                  + format.formatted(1, "acquire", "y", 30, timeout)
                  + format.formatted(releaser, "release", "x", 50, ",`return`:60");
          return new Case(history.replace('`', '"'), releaser == 1, false);
        });
  }

  /** The second client's attempt is granted, or refused as by Redis's SET NX. */
  @Test
  void anAttemptWithoutAResultMayNotHaveAcquiredALock() throws IOException {
    String format = "{`client`:%1$d,`op`:`acquire`,`call`:%1$d1,`return`:%1$d2,`result`:%2$s}\n";
    assertRight(
        "owned-mutex",
        random -> {
          String granted = random.nextBoolean() ? "true" : "`OK`";
          boolean isRefused = random.nextBoolean();
          String history =
              format.formatted(1, granted)
                  + format.formatted(2, isRefused ? "null" : granted)
                  + format.formatted(3, false);
          return new Case(history.replace('`', '"'), isRefused, isRefused);
        });
  }

  /** Client 1 holds a lock. Client 2 gets the next token, or a value that stands for none. */
  @Test
  void anAttemptWithoutATokenMayNotHaveAcquiredALock() throws IOException {
    String format = "{`client`:%1$d,`op`:`acquire`,`call`:%1$d1,`return`:%1$d2,`result`:%2$s}\n";
    assertRightWith(
"""
model: fenced-lock
outcomes: [{when: {.result: [null, 0, -1, false]}, is: mismatch}, {is: ok}]
""",
        random -> {
          String token = shuffledCopy(random, List.of("null", "0", "-1", "false", "8")).getFirst();
          String history = format.formatted(1, 7) + format.formatted(2, token);
          return new Case(history.replace('`', '"'), !token.equals("8"), !token.equals("8"));
        });
  }

  /** Client 1 releases its lock, or is refused. Then client 2 acquires and releases it. */
  @Test
  void aRefusedReleaseDoesNotFreeALock() throws IOException {
    String format = "{`client`:%d,`op`:`%s`,`call`:%3$d1,`return`:%3$d2,%4$s}\n";
    assertRightWith(
"""
model: owned-mutex
functions: {f: .op}
outcomes:
  - {when: {.ok: false}, is: mismatch}
  - {when: {.success: false}, is: mismatch}
  - {when: {.result.ok: false}, is: mismatch}
  - {is: ok}
ignore: .error
""",
        random -> {
          String flag =
              shuffledCopy(random, List.of("`ok`:%s", "`success`:%s", "`result`:{`ok`:%s}"))
                  .getFirst();
          boolean isReleased = random.nextBoolean();
          String error = !isReleased && random.nextBoolean() ? ",`error`:`not_owner`" : "";
          String history =
              format.formatted(1, "try_lock", 1, flag.formatted(true))
                  + format.formatted(1, "unlock", 2, flag.formatted(isReleased) + error)
                  + format.formatted(2, "try_lock", 3, flag.formatted(true))
                  + (random.nextBoolean()
                      ? format.formatted(2, "unlock", 4, flag.formatted(true))
                      : "");
          return new Case(history.replace('`', '"'), isReleased, !isReleased);
        });
  }

  /** A refused attempt has no token. A faulty lock hands out its first token again. */
  @Test
  void aFlagStatesTheOutcomeOfAnAttemptWithoutAToken() throws IOException {
    String format = "{`client`:%d,`op`:`%s`,`call`:%3$d1,`return`:%3$d2,`ok`:%4$s}\n";
    assertRightWith(
"""
model: fenced-lock
outcomes: [{when: {.ok: false}, is: mismatch}, {is: ok}]
""",
        random -> {
          int token = random.nextInt(1, 3);
          String history =
              format.formatted(1, "acquire", 1, "true,`result`:1")
                  + format.formatted(2, "acquire", 2, false)
                  + format.formatted(1, "release", 3, true)
                  + format.formatted(2, "acquire", 4, "true,`result`:" + token);
          return new Case(history.replace('`', '"'), token == 2, false);
        });
  }

  /**
   * Updates return the previous value, or null. In a faulty map, the last one returns the stored
   * value in place of null, or the reverse.
   */
  @ParameterizedTest
  @ValueSource(strings = {"0,1", "``,`a`", "true,false", "`ok`,`error`", "[],[1]", "1,2"})
  void thePreviousValueInAMapMayLookLikeAnOutcome(String pair) throws IOException {
    List<String> values = List.of(pair.split(",", -1));
    assertRightWith(
"""
{model: map, ignore: .ok}
""",
        random -> {
          String flag = random.nextBoolean() ? ",`ok`:true" : "";
          boolean isValid = random.nextBoolean();
          StringBuilder history = new StringBuilder();
          String state = "null";
          for (int i = 1; i < 7; i++) {
            // The first two updates store both values, and the last one is a delete.
            String next =
                i < 3
                    ? values.get(i - 1)
                    : i == 6 || random.nextBoolean() ? "null" : values.get(random.nextInt(2));
            String wrong = state.equals("null") ? values.getFirst() : "null";
            history.append(
                "{`client`:0,`key`:`k`,`call`:%1$d1,`return`:%1$d2,`op`:%2$s,`result`:%3$s%4$s}\n"
                    .formatted(
                        i,
                        next.equals("null") ? "`delete`" : "`put`,`value`:" + next,
                        i < 6 || isValid ? state : wrong,
                        flag));
            state = next;
          }
          return new Case(
              history.toString().replace('`', '"'),
              isValid,
              // A true among nulls may also be an acknowledgment among calls without a response.
              !isValid && values.contains("true"));
        });
  }

  /** A key is deleted. A faulty map then returns a value instead of null. */
  @Test
  void aMapThatReturnsNullHasNoOtherValueForAnAbsentKey() throws IOException {
    String format = "{`client`:0,`key`:`k`,`call`:%1$d1,`return`:%1$d2,`op`:%2$s,`result`:%3$s}\n";
    List<List<String>> callsAndWrongResults =
        List.of(
            List.of("`get`", "0"),
            List.of("`get`", "``"),
            List.of("`delete`", "true"),
            List.of("`put`,`value`:2", "2"));
    assertRightWith(
"""
model: map
""",
        random -> {
          List<String> last = callsAndWrongResults.get(random.nextInt(callsAndWrongResults.size()));
          boolean isValid = random.nextBoolean();
          String history =
              format.formatted(1, "`put`,`value`:1", null)
                  + format.formatted(2, "`delete`", 1)
                  + format.formatted(3, "`get`", null)
                  + format.formatted(4, last.getFirst(), isValid ? null : last.getLast());
          return new Case(history.replace('`', '"'), isValid, false);
        });
  }

  /** The recorder omits a result that is a zero value, as Go's {@code omitempty} does. */
  @ParameterizedTest
  @ValueSource(strings = {"0,1", "``,`a`", "false,true"})
  void anOmittedResultMayBeAStoredZero(String pair) throws IOException {
    String format = "{`client`:0,`key`:`k`,`call`:%1$d1,`return`:%1$d2,`op`:%2$s}\n";
    List<String> values = List.of(pair.split(",", -1));
    assertRight(
        "register",
        random -> {
          boolean isValid = random.nextBoolean();
          String history =
              format.formatted(1, "`put`,`value`:" + values.getLast())
                  + format.formatted(2, "`get`,`result`:" + values.getLast())
                  + format.formatted(3, "`put`,`value`:" + values.getFirst())
                  + format.formatted(4, isValid ? "`get`" : "`get`,`result`:null");

          return new Case(history.replace('`', '"'), isValid, isValid);
        });
  }

  /** A zero value is written and replaced. Every update returns a zero value, as maps do in Go. */
  @ParameterizedTest
  @ValueSource(strings = {"0,1", "``,`a`"})
  void allPreviousValuesMayBeZero(String pair) throws IOException {
    String format =
        "{`client`:0,`key`:`k`,`call`:%1$d1,`return`:%1$d2,`op`:%2$s,`result`:%3$s,`ok`:true}\n";
    List<String> values = List.of(pair.split(",", -1));
    assertRightWith(
"""
{model: map, absent: [0, ''], ignore: .ok}
""",
        random -> {
          boolean isValid = random.nextBoolean();
          String update = random.nextBoolean() ? "`delete`" : "`put`,`value`:" + values.getLast();
          String history =
              format.formatted(1, "`put`,`value`:" + values.getFirst(), values.getFirst())
                  + format.formatted(2, update, isValid ? values.getFirst() : 7);
          return new Case(history.replace('`', '"'), isValid, isValid);
        });
  }

  /** A key is written and deleted twice. In a faulty map, it exists both times. */
  @Test
  void aDeleteMayReportInManyWaysThatItFoundNothing() throws IOException {
    String format = "{`client`:0,`key`:`k`,`call`:%1$d1,`return`:%1$d2,`op`:%2$s}\n";
    List<List<String>> foundAndNotFound =
        List.of(
            List.of(",`result`:true", ",`result`:false"),
            List.of(",`result`:1,`ok`:true", ",`result`:0,`ok`:true"),
            List.of(",`found`:true", ",`found`:false"),
            List.of(",`result`:true", ""),
            List.of(",`result`:1", ""));
    assertRightWith(
"""
model: map=existed
functions:
  - {when: {.found: [true, false]}, f: delete, result: .found}
  - {f: .op, argument: .value, result: .result}
ignore: [.ok, .result]
""",
        random -> {
          List<String> results = foundAndNotFound.get(random.nextInt(foundAndNotFound.size()));
          boolean isValid = random.nextBoolean();
          String history =
              format.formatted(1, "`put`,`value`:5")
                  + format.formatted(2, "`delete`" + results.getFirst())
                  + format.formatted(3, "`delete`" + results.get(isValid ? 1 : 0));
          return new Case(history.replace('`', '"'), isValid, isValid && results.contains(""));
        });
  }

  /** The last dequeue finds nothing. A faulty queue has lost its second element. */
  @Test
  void anEmptyQueueMayBeReportedInManyWays() throws IOException {
    String format = "{`client`:0,`call`:%1$d1,`return`:%1$d2,`op`:%2$s}\n";
    List<String> nothing =
        List.of("`result`:null", "`result`:-1", "`result`:`EMPTY`", "`error`:`Empty()`");
    assertRightWith(
"""
model: queue
absent: [-1, EMPTY]
outcomes: [{when: {.error: {contains: Empty}}, is: absent}, {is: ok}]
""",
        random -> {
          boolean isValid = random.nextBoolean();
          String history =
              format.formatted(1, "`enqueue`,`value`:1")
                  + (isValid ? "" : format.formatted(2, "`enqueue`,`value`:2"))
                  + format.formatted(3, "`dequeue`,`result`:1")
                  + format.formatted(4, "`dequeue`," + shuffledCopy(random, nothing).getFirst());
          return new Case(history.replace('`', '"'), isValid, true);
        });
  }

  /** Client 1 writes, times out, and reads its write or not. Another client sees the write. */
  @Test
  void aSessionContinuesAfterATimeout() throws IOException {
    String format = "{`client`:%d,`op`:`txn`,`value`:[[`%s`,`%s`,%s]],`call`:%d%s}\n";
    for (String timeout : List.of(",`return`:40,`error`:`timeout`", "")) {
      for (boolean readsOwnWrite : List.of(true, false)) {
        // The write that has timed out takes effect only after the client's next read.
        String history =
            format.formatted(1, "w", "x", 1, 10, ",`return`:20")
                + format.formatted(1, "w", "y", 1, 30, timeout)
                + format.formatted(1, "r", "x", readsOwnWrite ? 1 : null, 50, ",`return`:60")
                + format.formatted(1, "r", "y", null, 70, ",`return`:80")
                + format.formatted(2, "r", "x", 1, 90, ",`return`:100")
                + format.formatted(2, "r", "y", 1, 110, ",`return`:120");
        Path file = Files.writeString(directory.resolve("session"), history.replace('`', '"'));

        var result =
            run("check", "--consistency-model", "strong-session-serializable", file.toString());

        assertThat(result.status()).as("%s", result.out()).isEqualTo(readsOwnWrite ? 0 : 1);
      }
    }
  }

  @Test
  void theUnitsOfACallAndAReturnMayDiffer() throws IOException {
    List<String> units = List.of("ms", "us", "ns");
    assertRight(
        "register",
        random -> {
          int callUnit = random.nextInt(3);
          int returnUnit = random.nextInt(3);
          int read = random.nextInt(1, 3);
          StringBuilder history = new StringBuilder();
          for (int i = 1; i < 4; i++) {
            history.append(
                "{`client`:%d,`op`:`%s`,`value`:%d,`start_%s`:%d,`end_%s`:%d}\n"
                    .formatted(
                        i,
                        i < 3 ? "write" : "read",
                        i < 3 ? i : read,
                        units.get(callUnit),
                        10L * i * LongMath.pow(1000, callUnit),
                        units.get(returnUnit),
                        (10L * i + 5) * LongMath.pow(1000, returnUnit)));
          }
          return new Case(
              history.toString().replace('`', '"'), read == 2, /* mayBeUnknown= */ true);
        });
  }

  /** The names of the times do not state their units or origins. */
  @Test
  void theClocksOfACallAndAReturnMayDiffer() throws IOException {
    String format = "{`client`:%d,`op`:`%s`,`value`:%d,`call`:%d,`return`:%d}\n".replace('`', '"');
    assertRight(
        "register",
        random -> {
          long unit = LongMath.pow(1000, random.nextInt(3));
          long origin = random.nextBoolean() ? 1_700_000_000_000L : 0;
          long returnUnit = origin == 0 && random.nextBoolean() ? 1000 * unit : unit;
          int count = random.nextInt(3, 200);
          int read = count - random.nextInt(1, 3);
          StringBuilder history = new StringBuilder();
          for (int i = 1; i <= count; i++) {
            history.append(
                format.formatted(
                    i % 3,
                    i < count ? "write" : "read",
                    i < count ? i : read,
                    10L * i * unit,
                    (origin + 10L * i + 5) * returnUnit));
          }
          return new Case(history.toString(), read == count - 1, origin > 0 || unit != returnUnit);
        });
  }

  /** A key is read before its first write. It is initially absent, or holds an empty value. */
  @ParameterizedTest
  @EnumSource(names = {"JSON", "JSON_RECORDS", "EDN"})
  void aReadFromTheFutureIsNotTakenForTheInitialValue(Layout layout) throws IOException {
    assertRight(random -> {
      boolean isText = random.nextBoolean();
      String empty = isText ? "\"\"" : "0";
      String other = isText ? "\"a\"" : "1";
      int writes = random.nextInt(3);
      boolean hasUnwrittenKey = random.nextBoolean();
      String history =
          layout.operation("read", "1", empty, 1)
              + layout.operation("write", "1", writes > 1 ? empty : other, 2)
              + layout.operation("write", "1", writes > 0 ? empty : other, 3)
              + (hasUnwrittenKey ? layout.operation("read", "2", empty, 4) : "");
      if (random.nextBoolean()) {
        history = history.replace("read", "get").replace("write", "put");
      }
      boolean isValid = writes == 0 || hasUnwrittenKey;
      return new Case(history, isValid, /* mayBeUnknown= */ true);
    });
  }

  /** Each increment returns the new sum. A faulty counter loses them all. */
  @Test
  void aResultThatEqualsTheArgumentMayNotBeAnEcho() throws IOException {
    List<String> formats =
        List.of(
            "{`client`:0,`op`:`%s`,`value`:%d,`result`:%d,`call`:%4$d1,`return`:%4$d2}\n",
            """
            {`process`:0,`type`:`invoke`,`f`:`%1$s`,`value`:%2$d}
            {`process`:0,`type`:`ok`,`f`:`%1$s`,`value`:%2$d,`result`:%3$d}
            """);
    assertRightWith(
"""
model: counter=after
functions: {f: add, argument: .value, result: .result}
ignore: .op
""",
        random -> {
          String format = shuffledCopy(random, formats).getFirst().replace('`', '"');
          String f = shuffledCopy(random, List.of("incr", "add", "increment")).getFirst();
          boolean isValid = random.nextBoolean();
          StringBuilder history = new StringBuilder();
          int sum = 0;
          for (int i = 1; i < 5; i++) {
            int amount = random.nextInt(1, 3);
            sum = amount + (isValid ? sum : 0);
            history.append(format.formatted(f, amount, sum, i));
          }
          return new Case(history.toString(), isValid, !isValid);
        });
  }

  /** One key is incremented, deleted and perhaps read. A faulty store loses the last increment. */
  @Test
  void aCounterThatIsDeletedIsNotASet() throws IOException {
    String format = "{`client`:0,`key`:`a`,`call`:%1$d1,`return`:%1$d2,`op`:%2$s}\n";
    assertRight(random -> {
      String f = shuffledCopy(random, List.of("incr", "INCRBY", "add")).getFirst();
      String delete =
          shuffledCopy(random, List.of("delete", "del", "remove")).getFirst()
              + (random.nextBoolean() ? "`" : "`,`result`:true");
      boolean isValid = random.nextBoolean();
      String history =
          format.formatted(1, "`%s`,`value`:1,`result`:1".formatted(f))
              + format.formatted(2, "`%s`,`value`:1,`result`:%d".formatted(f, isValid ? 2 : 1))
              + format.formatted(3, "`" + delete)
              + (random.nextBoolean() ? format.formatted(4, "`get`,`result`:null") : "");
      return new Case(history.replace('`', '"'), isValid, true);
    });
  }

  /** A replica lacks an element after 10 ms, which is allowed, or after 10 s. */
  @ParameterizedTest
  @ValueSource(strings = {"file", "export", "directory"})
  void theUptimeOfAMachineIsNotTakenForADate(String input) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (int seed = 0; seed < 4 * SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      int unit = random.nextInt(4);
      boolean hasFraction = unit == 3 || (unit > 0 && random.nextBoolean());
      boolean isNamed = unit == 2 || (unit == 1 && hasFraction) || random.nextBoolean();
      String suffix = isNamed ? List.of("_ns", "_us", "_ms", "_sec").get(unit) : "";
      boolean isDate = unit > 0 && ((unit == 1 && !isNamed) || random.nextBoolean());
      LongFunction<String> time =
          nanos ->
              BigDecimal.valueOf(nanos + (hasFraction ? 500 : 0), 3 * unit)
                  .stripTrailingZeros()
                  .toPlainString();
      long start = (isDate ? 1_800_000_000 : random.nextLong(60 * 86_400)) * 1_000_000_000;
      boolean isLate = random.nextBoolean();
      Path files = Files.createDirectory(directory.resolve("files" + seed));
      Path file = directory.resolve("history" + seed);
      for (int i = 0; i < 2; i++) {
        long call = start + i * (isLate ? 10_000_000_000L : 10_000_000);
        String line =
            "{`client`:%1$d,`node`:`n%1$d`,`op`:%2$s,`call%3$s`:%4$s,`return%3$s`:%5$s}\n"
                .formatted(
                    i,
                    i == 0 ? "`add`,`value`:1" : "`read`,`result`:[]",
                    suffix,
                    time.apply(call),
                    time.apply(call + 1_000_000))
                .replace('`', '"');
        Files.writeString(file, line, CREATE, APPEND);
        Files.writeString(files.resolve("client" + i + ".ndjson"), line);
      }
      String mapping =
          Files.writeString(
                  directory.resolve("mapping"),
                  """
                  model: g-set
                  client: .client
                  node: .node
                  time: {call: .call%1$s, return: .return%1$s%2$s}
                  functions: [{when: {.op: add}, f: add, argument: .value}, {f: read, result: .result}]
                  """
                      .formatted(
                          suffix,
                          isNamed ? ", unit: " + List.of("ns", "us", "ms", "s").get(unit) : ""))
              .toString();
      String export = file + ".ndjson";
      var result =
          run(
              "check",
              "--mapping",
              mapping,
              "--export",
              export,
              (input.equals("directory") ? files : file).toString());
      result = input.equals("export") ? run("check", "--model", "g-set", export) : result;

      // Without a late read, convergence is not shown.
      if (result.status() != (isLate ? 1 : 2) && (isNamed || hasFraction || result.status() != 2)) {
        wrong.add(Files.readString(file) + result.out());
      }
    }
    assertThat(wrong.stream().limit(1)).as("%d are wrong", wrong.size()).isEmpty();
  }

  /** Each run starts with an empty store. */
  @ParameterizedTest
  @EnumSource(names = {"JSON", "JSON_RECORDS"})
  void severalRunsMayHaveAppendedToOneFile(Layout layout) throws IOException {
    assertRight(
        "register",
        random -> {
          List<String> members =
              List.of("run", "run_id", "runId", "run-id", "RUN_ID", "Run.Id", "test_id", "seed");
          String member = shuffledCopy(random, members).getFirst();
          boolean isSameRun = random.nextBoolean();
          String prefix = "{\"" + member + "\":%d,";
          String history =
              layout.operation("write", "0", "1", 1).replace("{", prefix.formatted(1))
                  + layout
                      .operation("read", "0", "null", 2)
                      .replace("{", prefix.formatted(isSameRun ? 1 : 2));
          return new Case(history, !isSameRun, /* mayBeUnknown= */ true);
        });
  }

  /** Two writes and a read follow each other, at times that are fractions of a second. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{`client`:%1$d,`op`:`%2$s`,`value`:%3$d,`call`:%4$s,`return`:%5$s}\n",
        "{`client`:%1$d,`op`:`%2$s`,`value`:%3$d,`call`:`%4$s`,`return`:`%5$s`}\n",
        """
        {`process`:%1$d,`type`:`invoke`,`f`:`%2$s`,`value`:%3$d,`time`:%4$s}
        {`process`:%1$d,`type`:`ok`,`f`:`%2$s`,`value`:%3$d,`time`:%5$s}
        """
      })
  void timesThatDifferByANanosecondShowAStaleRead(String format) throws IOException {
    assertRight(
        "register",
        random -> {
          int digits = random.nextInt(3, 10);
          BigDecimal start = BigDecimal.valueOf(random.nextInt(3));
          IntFunction<String> time =
              step -> start.add(BigDecimal.valueOf(step, digits)).toPlainString();
          int read = random.nextInt(1, 3);
          List<String> operations =
              List.of(
                  format.formatted(0, "write", 1, time.apply(1), time.apply(2)),
                  format.formatted(1, "write", 2, time.apply(3), time.apply(4)),
                  format.formatted(2, "read", read, time.apply(5), time.apply(6)));
          boolean isShuffled = random.nextBoolean();
          String history =
              String.join("", isShuffled ? shuffledCopy(random, operations) : operations);
          boolean hasTwoOrders = isShuffled && format.contains("invoke");
          return new Case(history.replace('`', '"'), read == 2, hasTwoOrders);
        });
  }

  /** Each client has a file. Only the return of the write and the call of the read are close. */
  @Test
  void timesThatDifferByANanosecondInDifferentFilesShowAStaleRead() throws IOException {
    String format = "{`op`:`%s`,`value`:%d,`call`:%s,`return`:%s}\n".replace('`', '"');
    for (int digits = 6; digits < 10; digits++) {
      Path files = Files.createDirectory(directory.resolve("digits" + digits));
      Files.writeString(
          files.resolve("client1.ndjson"),
          format.formatted("write", 1, "0.1", "0.2") + format.formatted("write", 2, "0.3", "0.5"));
      BigDecimal call = new BigDecimal("0.5").add(BigDecimal.valueOf(1, digits));
      Files.writeString(files.resolve("client2.ndjson"), format.formatted("read", 1, call, "0.6"));

      assertThat(run("check", "--model", "register", files.toString()).status()).isEqualTo(1);
    }
  }

  /** The writer counts from its machine's boot, and the later reader from its own start. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{`op`:`%s`,`value`:1,`call`:%d.1,`return`:%<d.2}",
        "{`op`:`%s`,`value`:1,`call_ns`:%d100000000,`return_ns`:%<d200000000}"
      })
  void filesWithDifferentClocksGiveNoViolation(String format) throws IOException {
    for (int uptimeSeconds = 10_000; uptimeSeconds < Integer.MAX_VALUE / 4; uptimeSeconds *= 4) {
      Path files = Files.createDirectory(directory.resolve("uptime" + uptimeSeconds));
      String line = format.replace('`', '"');
      Files.writeString(files.resolve("client1.ndjson"), line.formatted("write", uptimeSeconds));
      Files.writeString(files.resolve("client2.ndjson"), line.formatted("read", 1));

      var result = run("check", "--model", "register", files.toString());

      assertThat(result.status()).as("%s", result.out()).isEqualTo(2);
    }
  }

  /** The read is in the last lines, but by its times it precedes the write that it has seen. */
  @ParameterizedTest
  @ValueSource(strings = {"ndjson", "edn"})
  void anExportKeepsTimesThatGoBackwards(String extension) throws IOException {
    for (long seconds = 18; seconds < 2_000_000_000; seconds *= 10) {
      String history =
          """
          {"process":0,"type":"invoke","f":"write","value":1,"time":%1$d.5}
          {"process":0,"type":"ok","f":"write","value":1,"time":%1$d.6}
          {"process":1,"type":"invoke","f":"read","time":%1$d.1}
          {"process":1,"type":"ok","f":"read","value":1,"time":%1$d.2}
          """
              .formatted(seconds);
      Path file = Files.writeString(directory.resolve("h" + seconds), history);
      String export = file + "." + extension;

      assertThat(run("check", "--export", export, file.toString()).status()).isEqualTo(2);
      assertThat(run("check", export).status()).as("from %d s", seconds).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ndjson", "edn"})
  void anExportKeepsTheVerdictOnTransactions(String extension) throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      boolean isEdn = random.nextBoolean();
      String event =
          isEdn
              ? "{:process 0 :type :%s :f :txn :value [[:r 1 %s] [:w 1 %d]]}\n"
              : "{`process`:0,`type`:`%s`,`f`:`txn`,`value`:[[`r`,1,%s],[`w`,1,%d]]}\n";
      String nothing = isEdn ? "nil" : "null";
      StringBuilder history = new StringBuilder();
      for (int i = 1; i < 4; i++) {
        Object read = i > 1 ? i - 1 : random.nextBoolean() ? nothing : 100;
        history
            .append(event.formatted("invoke", nothing, i))
            .append(event.formatted("ok", read, i));
      }
      String file =
          Files.writeString(directory.resolve("h" + seed), history.toString().replace('`', '"'))
              .toString();
      String export = file + "." + extension;

      int status = run("check", "--export", export, file).status();

      assertThat(run("check", export).status()).as("%s", history).isEqualTo(status);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"counter", "number-register", "pn-counter"})
  void theSumOfACounterDoesNotWrap(String model) throws IOException {
    assertRight(
        model,
        random -> {
          StringBuilder history = new StringBuilder();
          BigInteger sum = BigInteger.ZERO;
          for (int i = 0; i < 3; i++) {
            long amount = random.nextLong();
            sum = sum.add(BigInteger.valueOf(amount));
            history.append(timed(i, "add", "ok", amount));
          }
          BigInteger read = random.nextBoolean() ? sum : BigInteger.valueOf(sum.longValue());
          boolean asText = model.equals("number-register") && random.nextBoolean();
          history.append(finalReads(asText ? "\"" + read + "\"" : read));
          return new Case(history.toString(), read.equals(sum), model.equals("pn-counter"));
        });
  }

  @Test
  void aFinalReadMustBeASumOfLargeIndeterminateAdditions() throws IOException {
    assertRight(
        "pn-counter",
        random -> {
          StringBuilder history = new StringBuilder(timed(0, "add", "ok", 1));
          long read = 1;
          for (int i = 1; i < 5; i++) {
            long amount = 2 * random.nextLong(-1L << 40, 1L << 40);
            read += random.nextBoolean() ? amount : 0;
            history.append(timed(i, "add", "info", amount));
          }
          boolean isValid = random.nextBoolean(); // Every possible sum is odd.
          return new Case(history + finalReads(isValid ? read : read + 1), isValid, false);
        });
  }

  @Test
  void theTotalOfABankDoesNotWrap() throws IOException {
    assertRight(
        "overdraft-bank=100",
        random -> {
          long first = random.nextLong();
          long second = random.nextLong();
          long third = 100 - first - second;
          BigInteger total =
              BigInteger.valueOf(first)
                  .add(BigInteger.valueOf(second))
                  .add(BigInteger.valueOf(third));
          String history =
              timed(0, "transfer", "ok", "{\"from\":0,\"to\":1,\"amount\":1}")
                  + timed(1, "read", "ok", List.of(first, second, third));
          return new Case(history, total.equals(BigInteger.valueOf(100)), false);
        });
  }

  /** Writes two keys, and then overwrites and reads them. Some reads return the other value. */
  private static Case registers(
      RandomGenerator random,
      Layout layout,
      IntFunction<String> keys,
      IntFunction<String> values,
      boolean mayBeUnknown) {
    StringBuilder history = new StringBuilder();
    int[] store = new int[2];
    boolean isValid = true;
    for (int i = 0; i < 8; i++) {
      int key = i < 2 ? i : random.nextInt(2);
      boolean isRead = i >= 2 && (i == 7 || random.nextBoolean());
      int value = random.nextInt(2);
      if (isRead) {
        value = random.nextInt(4) == 0 ? value : store[key];
        isValid &= value == store[key];
      } else {
        store[key] = value;
      }
      history.append(
          layout.operation(isRead ? "read" : "write", keys.apply(key), values.apply(value), i + 1));
    }
    return new Case(history.toString(), isValid, mayBeUnknown);
  }

  private static String nestedSet(RandomGenerator random, int value) {
    return "#{%s}"
        .formatted(
            shuffled(
                random,
                "7",
                "10",
                ":x",
                "#{%s}".formatted(shuffled(random, "2", "" + value)),
                "{%s}".formatted(shuffled(random, ":a 1", ":c 2")),
                "{%s}".formatted(shuffled(random, ":b 1", ":d 2"))));
  }

  /** Only the first two spellings are used. */
  private static boolean hasLookalikes(List<String> spellings) {
    return spellings.get(0).replaceAll("\\W", "").equals(spellings.get(1).replaceAll("\\W", ""));
  }

  private static String shuffled(RandomGenerator random, String... parts) {
    return String.join(", ", shuffledCopy(random, List.of(parts)));
  }

  private static List<String> shuffledCopy(RandomGenerator random, List<String> parts) {
    List<String> copy = new ArrayList<>(parts);
    Collections.shuffle(copy, random);
    return copy;
  }

  /** Returns reads that are late enough for every replica to have converged. */
  private static String finalReads(Object value) {
    return timed(100, "read", "ok", value) + timed(200, "read", "ok", value);
  }

  private static String timed(int second, String f, String outcome, Object value) {
    String event = "{`time`:%d,`process`:%d,`type`:`%s`,`f`:`%s`,`value`:%s}\n".replace('`', '"');
    long nanos = second * 1_000_000_000L;
    return event.formatted(nanos, second, "invoke", f, f.equals("read") ? null : value)
        + event.formatted(nanos + 1_000_000, second, outcome, f, value);
  }

  private void assertRightWith(String mapping, Function<RandomGenerator, Case> generator)
      throws IOException {
    assertRight(
        generator.andThen(
            each -> new Case(each.history(), each.isValid(), /* mayBeUnknown= */ false)),
        "--mapping",
        Files.writeString(directory.resolve("mapping"), mapping).toString());
  }

  private void assertRight(String model, Function<RandomGenerator, Case> generator)
      throws IOException {
    assertRight(generator, "--model", model);
  }

  private void assertRight(Function<RandomGenerator, Case> generator, String... options)
      throws IOException {
    List<String> wrong = new ArrayList<>();
    Set<Boolean> validities = new HashSet<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      Case each = generator.apply(new SplittableRandom(seed));
      validities.add(each.isValid());
      Path file = Files.writeString(directory.resolve("history" + seed), each.history());
      var result =
          run(ObjectArrays.concat(new String[] {"check", file.toString()}, options, String.class));
      boolean isUndecided = result.status() == 2 || result.status() == 254;
      if (!result.out().startsWith(each.isValid() ? "VALID" : "INVALID")
          && !(each.mayBeUnknown() && isUndecided)) {
        wrong.add(each.history() + result.out() + result.err());
      }
    }
    assertThat(validities).hasSize(2);
    assertThat(wrong.stream().limit(1)).as("%d of %d are wrong", wrong.size(), SEEDS).isEmpty();
  }
}
