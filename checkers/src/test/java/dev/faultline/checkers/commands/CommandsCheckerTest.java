package dev.faultline.checkers.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.commands.CommandsChecker.Failure;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsCheckerTest {

  @TempDir private Path logs;

  private final List<Event> events = new ArrayList<>();

  @Test
  void anExitCodeIsAFindingWithTheEndOfTheOutput() {
    ran("first_setup", EventType.OK, null);
    ran("anytime_sum", EventType.FAIL, CommandsChecker.exited(3, "a\nb\nc\n\nd\nthe sum is 9\n"));
    ran("anytime_sum", EventType.FAIL, CommandsChecker.exited(4, "again"));
    CheckResult result = check();
    Sentences.check(Failure.FAILED_COMMAND, result);
    assertThat(result.violations())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.lines()).containsExactly("b", "c", "d", "the sum is 9");
          assertThat(finding.about().which()).isEqualTo("anytime_sum");
        });
  }

  @Test
  void aKilledCommandIsNotAFailure() {
    ran("first_setup", EventType.OK, null);
    ran("parallel_driver_a", EventType.INFO, new OperationError("ended", "", false));
    assertThat(check().verdict()).isEqualTo(Verdict.valid());
    assertThat(check().summary()).isEqualTo("1 run of 2 test commands succeeded");
  }

  @Test
  void withoutASuccessNothingWasTested() {
    ran("parallel_driver_a", EventType.INFO, new OperationError("ended", "", false));
    assertThat(check().verdict()).isEqualTo(Verdict.unknown("no test command succeeded"));
  }

  @Test
  void aLastCommandThatDidNotRunLeavesTheRunUndecided() {
    ran("first_setup", EventType.OK, null);
    ran("finally_sum", EventType.INFO, CommandsChecker.missed("the drivers went on"));
    assertThat(check().verdict())
        .isEqualTo(Verdict.unknown("finally_sum did not run: the drivers went on"));
  }

  @Test
  void aSetupErrorIsNoFinding() {
    ran("anytime_a", EventType.OK, null);
    ran("anytime_b", EventType.FAIL, CommandsChecker.setupFailed("anytime_b exited with code 127"));
    assertThat(check().verdict())
        .isEqualTo(Verdict.unknown("setup error: anytime_b exited with code 127"));
  }

  @Test
  void onlyCommandsThatStartAfterSetupCompleteCanFail() {
    events.add(event("anytime_a", EventType.INVOKE, null));
    Json setup =
        Assertion.parse("n1", "{\"antithesis_setup\":{\"status\":\"complete\"}}")
            .orElseThrow()
            .json();
    events.add(new Event(0, -1, EventType.INFO, Assertion.FUNCTION, null, setup, null, null, null));
    events.add(event("anytime_a", EventType.FAIL, CommandsChecker.exited(1, "")));
    assertThat(check().verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(check().summary()).contains("started before setup_complete");
    ran("anytime_a", EventType.FAIL, CommandsChecker.exited(1, ""));
    assertThat(check().verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void historiesThatCommandsLeftAreJudged() throws IOException {
    ran("first_setup", EventType.OK, null);
    Path own = Files.createDirectories(logs.resolve("commands").resolve(CommandsChecker.HISTORIES));
    String sound =
        """
        {"process":0,"type":"invoke","f":"write","key":"x","value":1}
        {"process":0,"type":"ok","f":"write","key":"x","value":1}
        {"process":1,"type":"invoke","f":"read","key":"x","value":null}
        {"process":1,"type":"ok","f":"read","key":"x","value":1}
        """;
    Files.writeString(own.resolve("a.ndjson"), sound);
    assertThat(check().verdict()).isEqualTo(Verdict.valid());
    assertThat(check().summary()).endsWith(", and the history that they recorded is valid");
    Files.writeString(
        own.resolve("b.ndjson"), sound.replace("\"x\"", "\"y\"").replaceFirst("1}\n$", "2}\n"));
    assertThat(check().verdict()).isEqualTo(Verdict.invalid());
    assertThat(check().summary()).contains("b.ndjson: Garbage read: client 1 read y=2");

    Files.writeString(own.resolve("b.ndjson"), sound);
    assertThat(check().verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(check().summary()).contains("no timestamps");
  }

  @Test
  void aHistoryMayComeWithItsMapping() throws IOException {
    ran("first_setup", EventType.OK, null);
    Path own = Files.createDirectories(logs.resolve("commands").resolve(CommandsChecker.HISTORIES));
    Files.writeString(
        own.resolve("a.csv"), "op,value,start,end\nput,1,1,2\nget,1,3,4\nget,1,5,6\n");
    assertThat(check().summary()).contains("do not determine a model");

    Files.writeString(own.resolve("a.csv.map.yaml"), "model: register");
    assertThat(check().verdict()).isEqualTo(Verdict.valid());
    Files.writeString(own.resolve("a.csv.map.yaml"), "model: queue");
    assertThat(check().verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void aCommandMayReadWhatAnotherOneWrote() throws IOException {
    recorded(
        "writer", "1800000000001 1800000000002 read null", "1800000000005 1800000000006 write 7");
    recorded("reader", "1800000000008 1800000000009 read 7");
    recorded("idle");
    assertThat(check().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aViolationAcrossFilesIsFoundWithItsOperations() throws IOException {
    recorded("a", "1 2 write 7", "7 8 read 7");
    recorded("b", "3 4 write 8", "5 6 read 8");
    Finding finding = check().violations().getFirst();
    assertThat(finding.about().which()).isEqualTo("stale-read");
    assertThat(finding.lines()).anyMatch(line -> line.endsWith("of b: write x 8 ok"));
    assertThat(finding.lines().getLast()).endsWith("of a: read x → 7 ok <- impossible result");
  }

  @Test
  void differentUnitsOfTimeProveNoOrder() throws IOException {
    recorded("micros", "1800000000001000 1800000000002000 write 7");
    recorded("millis", "1800000000003 1800000000004 read 7");
    assertThat(check().verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void equalTimestampsProveNoOrder() throws IOException {
    recorded("a", "1 3 write 7", "3 5 read 7");
    recorded("b", "1 3 read null", "3 4 read null");
    assertThat(check().violations()).isEmpty();
  }

  @Test
  void aStoppedCommandMayNotHaveFlushedItsWrites() throws IOException {
    ran("parallel_driver_a", EventType.INFO, new OperationError("ended", "", false));
    recorded("a");
    recorded("b", "1 2 write 8", "3 4 read 7");
    assertThat(check().verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  /** Writes operations on one key, each given as its start, end, function and value. */
  private void recorded(String file, String... operations) throws IOException {
    ran("anytime_" + file, EventType.OK, null);
    List<String> lines = new ArrayList<>();
    for (String operation : operations) {
      String[] words = operation.split(" ", -1);
      String event =
          "{\"time\":%s,\"process\":0,\"type\":\"%s\",\"f\":\"%s\",\"key\":\"x\",\"value\":%s}";
      lines.add(
          event.formatted(
              words[0], "invoke", words[2], words[2].equals("read") ? "null" : words[3]));
      lines.add(event.formatted(words[1], "ok", words[2], words[3]));
    }
    Files.write(Files.createDirectories(logs.resolve("commands/histories")).resolve(file), lines);
  }

  private void ran(String command, EventType end, @Nullable OperationError error) {
    events.add(event(command, EventType.INVOKE, null));
    events.add(event(command, end, error));
  }

  private static Event event(String command, EventType type, @Nullable OperationError error) {
    return new Event(0, 0, type, command, null, Json.NULL, "commands", error, null);
  }

  private CheckResult check() {
    HistoryBuilder history = new HistoryBuilder();
    events.forEach(history::append);
    return new CommandsChecker().check(new Recording(history.build(), logs), Budget.standard());
  }
}
