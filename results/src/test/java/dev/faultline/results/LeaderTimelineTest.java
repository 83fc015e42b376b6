package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindows;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  private LeaderTimeline read(String history) {
    return LeaderTimeline.of(FaultWindows.of(Runs.history(scratch, history)));
  }
}
