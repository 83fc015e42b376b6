package dev.faultline.harness.run.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WorkerSignalTest {
  @Test
  void pairsSurviveLineBreaksAndPrecedingOutput() {
    Map<String, String> sent = Map.of("a b\nc", "100% é+", "empty", "");
    Map<String, String> received = new HashMap<>();

    for (String line : WorkerSignal.FORMER_NAME.lines(sent).toList()) {
      assertThat(line).hasLineCount(1);
      assertThat(WorkerSignal.in(line)).contains(WorkerSignal.FORMER_NAME);
      WorkerSignal.readPair("a driver's output" + line, received::put);
    }

    assertThat(received).isEqualTo(sent);
  }
}
