package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.FailpointHit;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.nemeses.plan.FaultStep;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailpointInjectorTest extends PlansOnACluster {

  private static final SitePattern SITE = SitePattern.parse("fsync:db:main/save@123456");

  private FaultStep step(String text) {
    return FailpointText.parse(text).toStep("p1", Roles.single(cluster.nodes()));
  }

  private void makeTheCallAfterThreeSeconds() {
    loop.after(
        Duration.ofSeconds(3).toNanos(),
        () ->
            Objects.requireNonNull(cluster.armed.get("p1"))
                .complete(new FailpointHit("n2", SITE, List.of("save", "main"))));
  }

  @ParameterizedTest
  @CsvSource({
    "crash after fsync, true",
    "power-loss before fsync, true",
    "error before fsync, true",
    "error before send, false",
    "stall during fsync, false"
  })
  void theFaultLastsFromTheCall(String text, boolean restarts) {
    makeTheCallAfterThreeSeconds();

    FaultRecord record = run(step(text + " for 1s")).getFirst();

    assertThat(story.getFirst()).isEqualTo("3000 start p1 [n2] pending");
    assertThat(story.get(1)).matches("400\\d stop p1 \\[n2] effective");
    assertThat(record.fault().action().description()).endsWith(SITE.toString());
    assertThat(record.detail()).isEqualTo("in save, called by main");
    assertThat(cluster.acts).isEqualTo(restarts ? List.of("kill n2", "start n2") : List.of());
    assertThat(cluster.armed).isEmpty();
  }

  @Test
  void aNodeStaysDownUntilAnOverlappingKillHasEnded() {
    makeTheCallAfterThreeSeconds();
    var _ = runner(step("error before fsync for 2s"), at("k", 4, 5, kill("n2"))).begin();

    loop.runFor(Duration.ofSeconds(8));
    assertThat(cluster.conditionNow("n2")).isEqualTo(NodeCondition.DOWN);
    loop.runFor(Duration.ofSeconds(2));
    assertThat(cluster.conditionNow("n2")).isEqualTo(NodeCondition.RUNNING);
  }

  @Test
  void healingRestartsACrashedNodeEarly() {
    makeTheCallAfterThreeSeconds();
    PlanRunner runner = runner(step("crash after fsync for 60s"));
    var _ = runner.begin();
    loop.runFor(Duration.ofSeconds(4));

    var troubles = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofSeconds(4));

    assertThat(troubles).isCompletedWithValue(List.of());
    assertThat(cluster.conditionNow("n2")).isEqualTo(NodeCondition.RUNNING);
  }

  @ParameterizedTest
  @CsvSource({
    "crash after write, the call",
    "crash after write call 7, the call 7 times",
    "crash inside write call 2, the call 2 times with a write that crosses a block boundary",
    "power-loss after write leaving old-names, the call while it had unsynced changes that old-names would lose"
  })
  void aFailpointThatNeverActsNamesAllItsConditions(String text, String conditions) {
    PlanRunner runner = runner(step(text));
    var finished = runner.begin().toCompletableFuture();
    loop.runFor(Duration.ofSeconds(4));

    var _ = runner.healAll();
    loop.runFor(Duration.ofSeconds(4));

    assertThat(finished).isCompleted();
    assertThat(finished.join().getFirst().detail()).isEqualTo("no node made " + conditions);
  }

  @ParameterizedTest
  @CsvSource({"'', ineffective", "optional, skipped"})
  void aCallThatIsNeverMadeIsReported(String optional, String effect) {
    PlanRunner runner = runner(step("crash after fsync " + optional));
    var finished = runner.begin().toCompletableFuture();
    loop.runFor(Duration.ofSeconds(4));

    var _ = runner.healAll();
    loop.runFor(Duration.ofSeconds(4));

    assertThat(finished).isCompleted();
    assertThat(story).containsExactly("4000 stop p1 [] " + effect);
    assertThat(cluster.armed).isEmpty();
  }
}
