package dev.faultline.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class HuntResultTest {

  @Test
  void aHuntEndsAtItsFirstViolation() {
    HuntResult result =
        Faultline.hunt(
            200,
            scenario ->
                scenario
                    .option("deviation", "acknowledge-before-commit")
                    .option("duration", "8s")
                    .option("rate", "50")
                    .faults("partition:isolate-leader")
                    .workload("register")
                    .seed("1"));

    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.runs()).isLessThan(200);
    assertThat(result.failedRun().orElseThrow().resolve("report.html")).exists();
    assertThatThrownBy(result::assertValid)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("seed 0x0000000000000001", "INVALID", "report.html");
  }

  @Test
  void aCorrectSystemPasses() {
    HuntResult result = Faultline.hunt(2, scenario -> scenario.nodes(3).seed("1")).assertValid();

    assertThat(result.failedRun()).isEmpty();
    assertThat(result.directory().resolve("hunt.json")).exists();
  }

  @Test
  void anInterruptedHuntDoesNotPass() {
    Thread.currentThread().interrupt();
    HuntResult result = Faultline.hunt(Duration.ofDays(1), scenario -> scenario.seed("1"));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(result.verdict()).isEqualTo(Verdict.unknown("the hunt was interrupted"));
  }

  @Test
  void realClustersAreRefused() {
    assertThatThrownBy(() -> Faultline.hunt(1, scenario -> scenario.cluster("process")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("hunts always run in simulation");
  }
}
