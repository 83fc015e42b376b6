package dev.faultline.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class FaultlineTest {

  @Test
  void aRunIsReportedWhateverItsVerdict() {
    Report report =
        Faultline.run(scenario ->
            scenario
                .system("raft")
                .cluster("simulated")
                .faults("partition:isolate-leader")
                .option("deviation", "acknowledge-before-commit")
                .option("every", "4s")
                .duration(Duration.ofSeconds(30))
                .seed("7"));
    assertThat(report.verdict()).isEqualTo(Verdict.invalid());
    assertThat(report.seed()).isEqualTo("0x0000000000000007");
    assertThatThrownBy(report::assertValid)
        .isInstanceOf(AssertionError.class)
        .hasMessage(report.text())
        .hasMessageContaining(report.findings().getFirst().claim().substring(0, 20));
  }

  @Test
  void aScenarioFileIsFoundAmongTheResources() {
    Report report = Faultline.run(scenario -> scenario.file("scenarios/short.yaml").seed("1"));
    assertThat(report.assertValid().directory().getFileName().toString()).endsWith("-from-a-file");
  }

  @Test
  void aSystemInsideThisJvmIsNamedByItsClass() {
    Report report =
        Faultline.run(scenario ->
            scenario
                .system(RaftSystem.class)
                .cluster("simulated")
                .faults("none")
                .duration(Duration.ofSeconds(10))
                .seed("1"));
    assertThat(report.assertValid().history().size()).isPositive();
  }

  @Test
  void aWorkloadOnTheClassPathIsNamedLikeOurs() {
    Report report =
        Faultline.run(scenario ->
            scenario
                .cluster("simulated")
                .workload("greeting")
                .option("guests", "3")
                .faults("none")
                .duration(Duration.ofSeconds(1))
                .seed("1"));
    assertThat(report.assertValid().history().keyCount()).isEqualTo(3 + 1); // And none.
  }

  @Test
  void anInconclusiveRunIsReplacedUnlessItsSeedIsFixed() {
    Consumer<ScenarioBuilder> tooShort =
        scenario ->
            scenario.cluster("simulated").nodes(1).faults("kill").duration(Duration.ofMillis(100));

    assertThat(Faultline.run(tooShort).text()).contains("3 inconclusive runs got another seed");
    assertThat(Faultline.run(tooShort.andThen(scenario -> scenario.seed("1"))).text())
        .startsWith("UNKNOWN")
        .doesNotContain("got another seed");
  }

  @Test
  void mistakesSayWhatToDo() {
    assertThatThrownBy(() -> Faultline.run(scenario -> scenario.option("node", "3")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("nodes");
    assertThatThrownBy(() -> Faultline.run(scenario -> scenario.faults("partitoin")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("partition");
    assertThatThrownBy(() -> Faultline.run(scenario -> scenario.file("no.yaml")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no.yaml");
    assertThatThrownBy(() -> Faultline.start(scenario -> scenario.cluster("simulated")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("use processes or");
  }

  @Test
  void aMissingProgramThrowsNotReadyException() {
    assertThatThrownBy(() ->
            Faultline.start(
                scenario -> scenario.system("etcd").option("program", "/nowhere/etcd").nodes(1)))
        .isInstanceOf(NotReadyException.class)
        .hasMessageContaining("program not found or not executable: /nowhere/etcd");
  }

  @Test
  void anInterruptEndsARunInOrder() {
    Thread.currentThread().interrupt();
    try {
      Report report =
          Faultline.run(scenario ->
              scenario.cluster("simulated").duration(Duration.ofDays(1)).faults("none"));
      assertThat(report.verdict().toString()).contains("interrupted");
    } catch (NotReadyException e) { // It had not begun yet.
      assertThat(e).hasMessageContaining("interrupted");
    }
    assertThat(Thread.interrupted()).isTrue();
  }
}
