package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.eventual.EventualChecker;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.kafka.KafkaChecker;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.results.series.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the checkers on the histories in {@code pinned-kinds.txt} and compares the kinds and
 * identifiers with those that an earlier release gave. Users have these in their accepted findings
 * , so a failure here means that the code must change, not the file.
 */
class PinnedKindsTest {

  private static final Budget BUDGET = new Budget(Duration.ofMinutes(1), 64 << 20);
  private static final long MILLI = 1_000_000;

  static Stream<Arguments> cases() throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("src/test/resources/pinned-kinds.txt")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("//"))
            .toList();
    return IntStream.range(0, lines.size() / 2)
        .mapToObj(i -> Arguments.of(lines.get(2 * i), lines.get(2 * i + 1).strip()));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("cases")
  void kindAndIdentifierAreUnchanged(String check, String pinned) {

    List<String> parts = List.of(check.split(" \\| "));
    CheckResult result =
        checker(parts.getFirst()).check(history(parts.subList(1, parts.size())), BUDGET);
    FindingKind kind = FindingKinds.of(result);
    var identity = new Identity("system", "workload", kind);
    String[] expected = pinned.split(" ", 3);
    assertThat(result.verdict().word()).isEqualTo(expected[0]);
    if (kind.checker().equals("logs")) { // The released identifiers of exits are aliases.
      assertThat(identity.names()).contains(expected[1]);
      assertThat(kind).matches(FindingKinds.parse(expected[2])::matches);
    } else {
      assertThat(identity.shortName()).isEqualTo(expected[1]);
      assertThat(kind).hasToString(expected[2]);
    }
  }

  private static Checker checker(String name) {
    return switch (name) {
      case "append" -> new TransactionChecker(Workload.APPEND, TransactionOptions.standard());
      case "assertions" -> new AssertionsChecker();
      case "commands" -> new CommandsChecker();
      case "elections" -> new ElectionChecker();
      case "fencing" -> new FencingChecker();
      case "g-set" -> new EventualChecker(name, Duration.ZERO);
      case "kafka" -> KafkaChecker.withDefaults();
      case "locks" -> new LockChecker();
      case "logs" -> new LogsChecker();
      case "recovery" -> new RecoveryChecker();
      case "revisions" -> new RevisionChecker();
      case "rules" -> new RulesChecker();
      case "stats" -> new StatsChecker();
      default -> new LinearizabilityChecker(Models.named(name).orElseThrow());
    };
  }

  private static History history(List<String> steps) {
    HistoryBuilder history = new HistoryBuilder();
    long time = 0;
    for (String step : steps) {
      time += 2 * MILLI;
      if (step.startsWith("nemesis ")) {
        String[] words = step.split(" ", 3);
        Json value = JsonReader.parse(words[2]);
        history.append(
            new Event(
                time, Event.NEMESIS, EventType.INFO, words[1], null, value, null, null, null));
        continue;
      }
      String[] words = step.split(" ", 4);
      int process = Integer.parseInt(words[0]);
      Json argument = JsonReader.parse(words[2]);
      boolean failed = words[3].startsWith("!");
      history.append(
          new Event(time, process, EventType.INVOKE, words[1], "k", argument, "n1", null, null));
      history.append(
          new Event(
              time + MILLI,
              process,
              failed ? EventType.FAIL : EventType.OK,
              words[1],
              "k",
              failed ? argument : JsonReader.parse(words[3]),
              "n1",
              failed ? new OperationError(words[3].substring(1), "", true) : null,
              null));
    }
    return history.build();
  }
}
