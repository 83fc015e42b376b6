package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks the event loop of a run for good, as a plugin can. */
@Tag("nightly")
class BlockedEventLoopIT {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"process", "simulated"})
  void anInterruptedRunEndsWithItsStacks(String cluster) throws Exception {
    CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    CountDownLatch tested = new CountDownLatch(1);
    RunListener blocking =
        new RunListener() {
          @Override
          public void phase(String description) {
            if (description.equals("running the workload")) {
              blocked.complete(true);
              Uninterruptibles.awaitUninterruptibly(tested);
            }
          }
        };
    GivenOptions options =
        GivenOptions.NONE.with(ClusterSettings.CLUSTER, cluster).with(ClusterSettings.NODES, "1");
    try (RunSetup setup = RunSetup.of(Scenario.resolve(options), directory, List.of())) {
      Run run = new Run(setup.request(), blocking);
      var _ = blocked.thenRunAsync(run::interrupt);

      RunReport report = run.execute();

      assertThat(report.verdict()).isInstanceOf(Verdict.Unknown.class);
      assertThat(report.directory().logs().resolve("stacks.txt"))
          .content()
          .contains("BlockedEventLoopIT$1.phase");
    } finally {
      tested.countDown();
    }
  }
}
