package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.hunt.HuntedRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the bundled server tells clients of revisions: all that is so, unless a known bug is
 * switched on.
 */
@Tag("nightly")
class RevisionWorkloadsTest {

  @ParameterizedTest
  @ValueSource(strings = {"watch", "configuration", "discovery", "requests"})
  void holdOnASoundServer(String workload) throws Exception {
    assertThat(hunt(workload, Map.of(), 6))
        .extracting(run -> run.run().foundNothing())
        .containsOnly(true);
  }

  @ParameterizedTest
  @CsvSource({
    "watch, drop-events-when-slow",
    "watch, repeat-event-on-resume",
    "discovery, expire-by-own-clock",
    "requests, leader-local-read"
  })
  void findKnownBugs(String workload, String bug) throws Exception {
    HuntedRun last = hunt(workload, Map.of("deviation", bug), 20).getLast();
    assertThat(last.run().verdict()).as(last.summary()).isEqualTo(Verdict.invalid());
  }

  private static List<HuntedRun> hunt(String workload, Map<String, String> more, int most)
      throws Exception {
    Map<String, String> options = new HashMap<>(more);
    options.put("workload", workload);
    options.put("duration", "10s");
    options.put("rate", "200");
    return ShortHunt.of(most, options);
  }
}
