package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.kafka.KafkaChecker;
import dev.faultline.harness.hunt.HuntedRun;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs on the bundled server, which keeps each as a text under a key. */
class LogWorkloadsTest {

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(strings = {"log", "log-transactions"})
  void areWholeOnAServerThatKeepsItsWord(String workload) throws Exception {
    assertThat(ShortHunt.of(3, Map.of("workload", workload, "duration", "15s")))
        .allSatisfy(run -> assertThat(run.run().foundNothing()).as(run.summary()).isTrue());
  }

  @ParameterizedTest
  @ValueSource(strings = {"log", "log-transactions"})
  @Tag("nightly")
  void showMessagesThatWereAcknowledgedAndLost(String workload) throws Exception {
    HuntedRun last =
        ShortHunt.of(
                40,
                Map.of(
                    "workload",
                    workload,
                    "duration",
                    "15s",
                    "deviation",
                    "acknowledge-before-commit"))
            .getLast();

    assertThat(last.checker()).as(last.summary()).isEqualTo(KafkaChecker.NAME);
  }
}
