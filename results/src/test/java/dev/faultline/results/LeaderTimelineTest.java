package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderTimelineTest {

  private static final String TWO_LEADERS =
      """
      {"time":100,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n1","term":1}}
      {"time":200,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n2","term":2}}
      """;

  @TempDir Path scratch;

  @Test
  void aLeaderThatWasCutOffLeadsUntilItKnowsBetter() {
    LeaderTimeline seen =
        read(
            TWO_LEADERS
                + """
                {"time":300,"process":"nemesis","type":"info","f":"phase","value":{"phase":"deposed","node":"n1","term":1}}
                """);

    assertThat(seen.untilNanos(0)).isEqualTo(300);
    assertThat(seen.untilNanos(1)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void ofOlderReleasesALeaderLeadsUntilTheNextIsSeen() {
    assertThat(read(TWO_LEADERS).untilNanos(0)).isEqualTo(200);
  }

  @Test
  void termsAreNotShownIfEveryLeaderReportsTheSameOne() {
    assertThat(read(TWO_LEADERS).describeBetween(200, 300)).isEqualTo("n2, term 2");
    assertThat(read(TWO_LEADERS.replace("\"term\":2", "\"term\":1")).describeBetween(200, 300))
        .isEqualTo("n2");
  }

  @ParameterizedTest
  @CsvSource({
    "n2, 2, false, n1@100 n2@150", // Sampled before it was recorded.
    "n3, 3, false, n1@100 n3@150", // The record was out of date.
    "n2, 2, true, n1@100 n2@200",
    "n1, 1, false, n1@100 n2@200",
    "other-role, 9, false, n1@100 n2@200"
  })
  void aLeaderIsSeenFromItsFirstConfirmedSample(
      String node, int term, boolean isChanging, String expected) {
    String samples =
        """

        {"time":100,"process":"nemesis","type":"info","f":"state-checks","value":{"role":"","nodes":["n1","n2","n3"]}}
        {"time":150,"process":"nemesis","type":"info","f":"node-state","value":{"node":"%s","role":"leader","term":%d,"roleChanging":%s}}
        """
            .formatted(node, term, isChanging);
    History history = Runs.history(scratch, TWO_LEADERS.replaceFirst("\n", samples));

    assertThat(LeaderTimeline.withSamples(history, FaultWindows.of(history)).terms())
        .map(seen -> seen.node() + "@" + seen.fromNanos())
        .containsExactly(expected.split(" ", -1));
  }

  private LeaderTimeline read(String history) {
    return LeaderTimeline.of(FaultWindows.of(Runs.history(scratch, history)));
  }
}
