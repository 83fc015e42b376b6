package dev.faultline.harness.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.logs.LogsChecker.LogAnomaly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FindingMatcherTest {

  private static final String WRITE =
      """
      {"time":10,"process":0,"type":"invoke","f":"write","key":"k","value":1,"node":"n1"}
      {"time":11,"process":0,"type":"ok","f":"write","key":"k","value":1,"node":"n1"}
      """;

  private static final String READ =
      """
      {"time":30,"process":1,"type":"invoke","f":"read","key":"k","value":null,"node":"n2"}
      {"time":31,"process":1,"type":"ok","f":"read","key":"k","value":null,"node":"n2"}
      """;

  @TempDir Path directory;

  private record Run(History history, List<CheckResult> results) {

    FindingMatcher matcher() {
      return new FindingMatcher(history, results);
    }

    boolean accepts(Run other) {
      return matcher().matches(other.history, other.results);
    }

    List<String> doubts(Run other) {
      return matcher().caveats(other.matcher().original());
    }
  }

  @Test
  void anotherKindOfTheSameCheckerDoesNotMatch() throws IOException {
    Run stale = run("stale-read", WRITE + READ);

    assertThat(stale.accepts(run("stale-read", WRITE + READ))).isTrue();
    assertThat(stale.accepts(run("lost-update", WRITE + READ))).isFalse();
  }

  @Test
  void aRestartOfTheAnsweringNodeDuringTheEvidenceMustRemain() throws IOException {
    Run restarted = run("stale-read", WRITE + fault("kill", "n2", 20) + READ);
    Run calm = run("stale-read", WRITE + READ);

    assertThat(restarted.accepts(calm)).isFalse();
    assertThat(restarted.accepts(run("stale-read", WRITE + READ + fault("kill", "n2", 40))))
        .isFalse();
    assertThat(restarted.accepts(run("stale-read", WRITE + fault("kill", "n3", 20) + READ)))
        .isTrue();
    assertThat(restarted.matcher().hasSymptom(calm.results)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"failpoint, crash n2: after fsync:db", "call-crash, one n2: n2 killed"})
  void aCrashAtACallIsARestartToo(String kind, String detail) throws IOException {
    String crash = fault(kind, "n2", 20).replace("\"one\"", '"' + detail + '"');

    assertThat(run("stale-read", WRITE + crash + READ).accepts(run("stale-read", WRITE + READ)))
        .isFalse();
  }

  @Test
  void anUnrelatedRestartMayGoButRemovingEveryFaultIsDoubtful() throws IOException {
    Run calm = run("stale-read", WRITE + READ);
    Run earlier = run("stale-read", fault("kill", "n2", 1) + WRITE + READ);
    Run elsewhere = run("stale-read", WRITE + fault("kill", "n3", 20) + READ);

    assertThat(earlier.accepts(calm)).isTrue();
    assertThat(elsewhere.accepts(calm)).isTrue();
    assertThat(earlier.doubts(calm)).singleElement().asString().contains("none precedes this one");
    assertThat(earlier.doubts(elsewhere)).isEmpty();
  }

  @Test
  void aGenericKindKeepsAnyEarlierRestartAndTheFunction() throws IOException {
    String kill = fault("kill", "n3", 1);
    Run original = run("no-order", kill + WRITE + READ);

    assertThat(original.accepts(run("no-order", WRITE + READ))).isFalse();
    assertThat(original.accepts(run("no-order", kill + WRITE + READ.replace("read", "txn"))))
        .isFalse();
    assertThat(original.accepts(original)).isTrue();
    assertThat(original.doubts(original)).singleElement().asString().contains("unrelated bugs");
  }

  @Test
  void aCrashMustHaveTheSameMessageApartFromNumbers() throws IOException {
    Run original = crash("n1", "panic: tocommit(12) is out of range [lastIndex(11)]");

    assertThat(original.accepts(crash("n3", "panic: tocommit(7) is out of range [lastIndex(6)]")))
        .isTrue();
    assertThat(original.accepts(crash("n1", "panic: failed to open the database"))).isFalse();
    assertThat(original.doubts(original)).isEmpty();
  }

  private static String fault(String kind, String node, int time) {
    String event =
        """
        {"time":%d,"process":"nemesis","type":"info","f":"%s","value":{"id":"f1","fault":"%s","targets":["%s"],"effect":"effective","detail":"one"}}
        """;
    return event.formatted(time, "start", kind, node)
        + event.formatted(time + 1, "stop", kind, node);
  }

  /** Returns a run with a violation whose evidence is all client operations. */
  private Run run(String kind, String lines) throws IOException {
    History history = history(lines);
    List<Integer> events = new ArrayList<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0) {
        events.add(i);
      }
    }
    Finding finding =
        new Finding(Finding.Severity.VIOLATION, kind, "", "k", About.NOTHING, events, List.of());
    return new Run(history, List.of(invalid("linearizable", finding)));
  }

  private Run crash(String node, String message) throws IOException {
    Finding exit =
        new Finding(Finding.Severity.VIOLATION, LogAnomaly.EXITED, "", null, List.of(), List.of())
            .with(About.NOTHING.withNodes(node).withWhich("logged " + message));
    return new Run(history(WRITE), List.of(invalid("logs", exit)));
  }

  private History history(String lines) throws IOException {
    return HistoryReader.read(Files.writeString(directory.resolve("history.ndjson"), lines));
  }

  private static CheckResult invalid(String checker, Finding... findings) {
    return new CheckResult(
        checker, Verdict.invalid(), "", List.of(findings), new Json.Obj(Map.of()), 0, 0);
  }
}
