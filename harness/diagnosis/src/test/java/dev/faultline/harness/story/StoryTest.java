package dev.faultline.harness.story;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoryTest {
  @TempDir Path directory;

  /** Released servers tell no more than whose turn their threads had. */
  @Test
  void showsObservedLeadersIfNodesReportNoEvents() throws Exception {
    Path file = directory.resolve("history.ndjson");
    Files.writeString(
        file,
        """
        {"index":0,"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n2","term":1}}
        {"index":1,"time":1000000000,"process":0,"type":"invoke","f":"write","key":"k0","value":7,"node":"n2"}
        {"index":2,"time":1100000000,"process":0,"type":"ok","f":"write","key":"k0","value":7,"node":"n2"}
        """);

    assertThat(firstStep(file)).contains("n2 was observed as the leader");
  }

  @Test
  void aBriefPowerLossIsAStep() throws Exception {
    Path file = directory.resolve("history.ndjson");
    Files.writeString(
        file,
        """
        {"index":0,"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"power-failed","nodes":["n1","n3"]}}
        {"index":1,"time":1000000000,"process":0,"type":"invoke","f":"write","key":"k0","value":7,"node":"n2"}
        {"index":2,"time":1100000000,"process":0,"type":"ok","f":"write","key":"k0","value":7,"node":"n2"}
        """);

    assertThat(firstStep(file)).startsWith("brief power loss on n1 and n3");
  }

  @Test
  void aLoggedErrorIsNotDatedAtTheEndOfTheRun() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("history.ndjson"),
            """
            {"index":0,"time":1000000000,"process":0,"type":"invoke","f":"write","key":"k0","value":7,"node":"n2"}
            """);
    Finding finding =
        new Finding(
            Finding.Severity.VIOLATION,
            LogsChecker.LogAnomaly.FATAL_LINE,
            "n1 logged it",
            null,
            List.of(),
            List.of());
    CheckResult result =
        new CheckResult(
            "logs", Verdict.invalid(), "", List.of(finding), new Json.Obj(Map.of()), 0, 0);

    assertThat(
            Story.of(HistoryReader.read(file), List.of(result), new NodeEventCollector())
                .getLast()
                .text())
        .endsWith("(at this time or earlier)");
  }

  private static String firstStep(Path file) throws Exception {
    History history = HistoryReader.read(file);
    Finding finding =
        new Finding(Finding.Severity.VIOLATION, "it was lost", "k0", List.of(1, 2), List.of());
    CheckResult result =
        new CheckResult(
            "linearizable",
            Verdict.invalid(),
            "it was lost",
            List.of(finding),
            new Json.Obj(Map.of()),
            0,
            0);
    NodeEventCollector nodes = new NodeEventCollector();
    nodes.onEvent(new NodeEvent.ThreadRan(0, "n2", "main"));
    return Story.of(history, List.of(result), nodes).getFirst().text();
  }

  @Test
  void goesOnBeneathItselfWhateverTheWidth() {
    List<StoryStep> story =
        List.of(
            new StoryStep(16_000_000, Importance.TURNING_POINT, "n1 restarts after a power loss"),
            new StoryStep(
                663_000_000,
                Importance.ESSENTIAL,
                "n1 answers as the leader of term 2, although no majority has confirmed its leadership since the request"));
    assertThat(Story.lines(story, 100))
        .containsExactly(
            "    0.016 s  n1 restarts after a power loss",
            "    0.663 s  n1 answers as the leader of term 2, although no majority has confirmed its leadership",
            "             since the request");
    assertThat(Story.lines(story, 60))
        .containsExactly(
            "    0.016 s  n1 restarts after a power loss",
            "    0.663 s  n1 answers as the leader of term 2, although no",
            "             majority has confirmed its leadership since the",
            "             request");
  }

  @Test
  void omitsOrphanedFaultEndsAndLimitsRepeats() {
    List<StoryStep> known = new ArrayList<>();
    Map<StoryStep, StoryStep> faultStarts = new HashMap<>();
    for (int time = 0; time < 20; time += 4) {
      known.add(new StoryStep(time, Importance.TURNING_POINT, "fault: n2 killed"));
      known.add(new StoryStep(time + 1, Importance.TURNING_POINT, "n2 restarted"));
      faultStarts.put(known.get(time + 1), known.get(time));
      known.add(new StoryStep(time + 2, Importance.TURNING_POINT, "n1", "leads"));
      known.add(new StoryStep(time + 3, Importance.TURNING_POINT, "n2", "leads"));
    }
    known.addFirst(new StoryStep(0, Importance.BACKGROUND, "n3 resumed"));
    faultStarts.put(known.getFirst(), new StoryStep(0, Importance.BACKGROUND, "fault: n3 paused"));

    assertThat(Story.select(known, faultStarts::get, Long.MAX_VALUE))
        .extracting(StoryStep::text)
        .containsExactly(
            "fault: n2 killed",
            "n2 restarted",
            "fault: n2 killed",
            "n2 restarted",
            "n2 leads",
            "fault: n2 killed",
            "n2 restarted",
            "n1 leads",
            "n2 leads");
  }
}
