package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.simulation.ClusterWorkStats;
import dev.faultline.results.compare.RunMetric;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunMetricsTest {
  @Test
  void readsAndHealthChecksAreNotWrites() {
    HistoryBuilder history = new HistoryBuilder();
    for (String function : List.of("write", "read", "expect", CommandsChecker.HEALTH_COMMAND)) {
      Event invocation = Event.invoke(0, function, null, Json.of(1));
      history.append(invocation);
      history.append(invocation.ok(Json.of(1)));
    }

    assertThat(RunMetrics.of(history.build(), new ClusterWorkStats(0, 6, 0, 0, 0)))
        .containsEntry(RunMetric.WRITE_SYNCS, 6.0);
  }
}
