package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.NodeStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BacklogTest {

  @ParameterizedTest
  @CsvSource({"1, 150, 0, true", "1, 150, 50, false", "1, 100, 0, false", "9, 150, 0, false"})
  void probesElectionsAndAReplayedLogAreNoBacklog(
      long term, long position, long probes, boolean isOverloaded) {
    Backlog backlog = new Backlog();

    backlog.observe(List.of(new NodeStatus("n1", "n1", 1, 100, 20)));
    backlog.observe(List.of(new NodeStatus("n1", "n1", term, position, position)));

    assertThat(backlog.evidence(probes).isPresent()).isEqualTo(isOverloaded);
  }
}
