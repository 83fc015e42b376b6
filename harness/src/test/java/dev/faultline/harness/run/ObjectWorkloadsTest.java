package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.hunt.HuntedRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects on the bundled server: sound as it is, and broken by a server that forgets writes. */
@Tag("nightly")
class ObjectWorkloadsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {"set", "counter", "queue", "bank", "unique-ids", "ordered-list", "write-once"})
  void holdOnASoundServer(String workload) throws Exception {
    assertThat(hunt(workload, Map.of(), 6))
        .extracting(run -> run.run().foundNothing())
        .containsOnly(true);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"set", "counter", "queue", "bank", "unique-ids", "ordered-list", "write-once"})
  void showThatWritesWereForgotten(String workload) throws Exception {
    List<HuntedRun> runs = hunt(workload, Map.of("deviation", "acknowledge-before-commit"), 100);
    HuntedRun last = runs.getLast();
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
