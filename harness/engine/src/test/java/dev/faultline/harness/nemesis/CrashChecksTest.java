package dev.faultline.harness.nemesis;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.FailpointHit;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.nemeses.plan.FaultStep;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CrashChecksTest extends PlansOnACluster {
  private static final SitePattern SITE = SitePattern.parse("fsync:db:main/save@123456");

  /** Starts the failpoints p0, p1 and so on, and serves requests until they are armed. */
  private PlanRunner start(String... checks) {
    PlanRunner runner =
        runner(
            IntStream.range(0, checks.length)
                .mapToObj(i ->
                    FailpointText.parse("crash after fsync for 10ms optional then " + checks[i])
                        .toStep("p" + i, Roles.single(cluster.nodes())))
                .toArray(FaultStep[]::new));
    var _ = runner.begin();
    serve(runner, /* reads= */ true);
    return runner;
  }

  /** Clients send requests for a second. They write unless they are told not to. */
  private void serve(PlanRunner runner, boolean reads) {
    for (int i = 0; i < 50; i++) {
      loop.runFor(Duration.ofMillis(20));
      if (reads) {
        runner.crashChecks().readServed();
      }
      if (!runner.crashChecks().holdsWrites()) {
        runner.writeAcknowledged();
      }
    }
  }

  private void hit(String id, String node) {
    requireNonNull(cluster.armed.get(id)).complete(new FailpointHit(node, SITE, List.of("save")));
    loop.runFor(Duration.ofMillis(5));
  }

  private List<String> reachableFrom(String node) {
    return cluster.nodes().stream()
        .filter(peer ->
            peer.equals(node)
                || !cluster.links.getOrDefault(new Link(node, peer), LinkState.HEALTHY).cut())
        .toList();
  }

  @Test
  void noOtherFaultAndNoWriteFollowsACrashUntilClientsHaveRead() {
    PlanRunner runner = start("check", "check", "check in-recovery");
    assertThat(cluster.armed).containsOnlyKeys("p0", "p1", "p2");

    hit("p0", "n2");
    serve(runner, /* reads= */ false);

    assertThat(cluster.acts).containsExactly("kill n2", "start n2");
    assertThat(cluster.armed).containsOnlyKeys("p2");
    assertThat(runner.crashChecks().holdsWrites()).isTrue();

    serve(runner, /* reads= */ true);

    assertThat(runner.crashChecks().holdsWrites()).isFalse();
    assertThat(cluster.armed).containsOnlyKeys("p1", "p2");
  }

  @Test
  void thePeersThatHaveTheLatestWritesStayCutOffWhileTheNodeRecovers() {
    PlanRunner runner = start("check bare-majority", "check in-recovery bare-majority");
    assertThat(reachableFrom("n2")).containsExactly("n1", "n2", "n3");

    hit("p0", "n2");
    serve(runner, /* reads= */ false);
    assertThat(reachableFrom("n2")).containsExactly("n2", "n4", "n5");

    hit("p1", "n2");
    serve(runner, /* reads= */ false);
    assertThat(reachableFrom("n2")).containsExactly("n2", "n4", "n5");
  }

  @Test
  void aKilledNodeKeepsItsPeersUntilThePowerLossThatFollows() {
    PlanRunner runner = start("power-loss bare-majority");

    hit("p0", "n2");
    serve(runner, /* reads= */ false);
    IntStream.range(0, 20).forEach(i -> runner.crashChecks().readServed());
    loop.runFor(Duration.ofMillis(50));
    assertThat(reachableFrom("n2")).containsExactly("n1", "n2", "n3");

    hit("p0-power-loss", "n2");
    serve(runner, /* reads= */ false);
    assertThat(reachableFrom("n2")).containsExactly("n2", "n4", "n5");
  }

  @Test
  void aSystemThatCannotServeWithoutTheMinorityGetsItBack() {
    PlanRunner runner = start("check bare-majority", "check bare-majority");
    hit("p0", "n2");

    loop.runFor(Duration.ofSeconds(40));
    serve(runner, /* reads= */ true);
    hit("p1", "n2");

    assertThat(reachableFrom("n2")).isEqualTo(cluster.nodes());
  }

  @Test
  void aKillIsFollowedByAPowerLossOnlyAfterTheReads() {
    PlanRunner runner = start("power-loss");

    hit("p0", "n2");
    serve(runner, /* reads= */ false);
    assertThat(cluster.armed).isEmpty();

    IntStream.range(0, 10).forEach(i -> runner.crashChecks().readServed());
    loop.runFor(Duration.ofMillis(50));
    assertThat(cluster.armed).containsOnlyKeys("p0-power-loss");
  }
}
