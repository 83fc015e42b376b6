package dev.faultline.harness.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;

/** Starts of clusters in virtual time, good ones and bad ones. */
class ClusterStartTest {

  private static final NodeExit EXIT = new NodeExit("n2", 4);

  private final VirtualEnvironment environment = new VirtualEnvironment(this::create);
  private final List<MemoryCluster> clusters = new ArrayList<>();
  private final List<NodeExit> exitsLater = new ArrayList<>();
  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  private final ClusterStart start =
      new ClusterStart(environment, Later::new, List.of(), Duration.ofMinutes(1), interrupted);

  /** How many of the first clusters lose a node as they start. */
  private int badStarts;

  private boolean silent;

  @Test
  void aClusterIsReadyWhenItsNodesFollowALeader() {
    CompletableFuture<ManagedCluster> ready = play();
    assertThat(ready).isCompletedWithValue(clusters.getFirst());
    assertThat(clusters.getFirst().closed).isFalse();
  }

  @Test
  void aTakenPortIsTriedAgainWithAnotherCluster() {
    badStarts = 2;
    environment.log = List.of("address already in use: 127.0.0.1:1");
    assertThat(play()).isCompletedWithValue(clusters.getLast());
    assertThat(clusters).extracting(cluster -> cluster.closed).containsExactly(true, true, false);
    assertThat(exitsLater).isEmpty();
  }

  @Test
  void portsThatAreTakenEachTimeEndTheStart() {
    badStarts = 100;
    environment.log = List.of("address already in use: 127.0.0.1:1");
    assertFailure(play()).hasMessageContaining("node n2 exited during startup with code 4");
    assertThat(clusters).hasSize(4).allMatch(cluster -> cluster.closed);
  }

  @Test
  void aNodeThatEndsForAnotherReasonIsNotTriedAgain() {
    badStarts = 1;
    environment.log = List.of("no license found");
    assertFailure(play())
        .hasMessageContaining("node n2 exited during startup with code 4")
        .hasMessageContaining("no license found");
    assertThat(clusters).singleElement().matches(cluster -> cluster.closed);
  }

  @Test
  void aClusterWithoutAnswerIsGivenUpAfterAMinute() {
    silent = true;
    assertFailure(play())
        .hasMessageContaining("not ready after 60 s")
        .hasMessageContaining("n3 has applied 0 of 1 entries")
        .hasMessageContaining("There is nowhere to look.");
    assertThat(environment.scheduler.nowNanos())
        .isBetween(Duration.ofSeconds(60).toNanos(), Duration.ofSeconds(62).toNanos());
  }

  @Test
  void aClusterThatIsNotReadyShowsItsLogs() {
    silent = true;
    environment.log =
        List.of(
            "WARN com.acme.Node - cannot join",
            "java.lang.IllegalStateException: no members",
            "\tat com.acme.Node.join(Node.java:12)",
            "Caused by: java.net.UnknownHostException: n2",
            "\t... 3 more",
            "java.io.IOException: later");
    assertFailure(play())
        .hasMessageContaining("n1 logged: java.net.UnknownHostException: n2\n")
        .hasMessageContaining("--start-timeout");
  }

  @Test
  void waitingCanBeInterrupted() {
    silent = true;
    CompletableFuture<ManagedCluster> ready = start.start().toCompletableFuture();
    environment.scheduler.runFor(Duration.ofSeconds(5));
    interrupted.completeExceptionally(new CancellationException("interrupted"));
    environment.play(ready);
    assertFailure(ready).hasMessageContaining("interrupted");
    assertThat(environment.scheduler.nowNanos()).isLessThan(Duration.ofSeconds(6).toNanos());
  }

  private CompletableFuture<ManagedCluster> play() {
    return environment.play(start.start()).toCompletableFuture();
  }

  private static AbstractThrowableAssert<?, ? extends Throwable> assertFailure(
      CompletionStage<?> stage) {
    assertThat(stage).isCompletedExceptionally();
    return assertThat(stage.toCompletableFuture().exceptionNow())
        .isInstanceOf(EnvironmentException.class);
  }

  private ManagedCluster create(VirtualScheduler scheduler, ClusterEvents events) {
    MemoryCluster cluster = new MemoryCluster(scheduler, new SplittableRandom(1));
    clusters.add(cluster);
    if (clusters.size() <= badStarts) {
      scheduler.post(() -> events.exited(EXIT));
    }
    if (silent) {
      cluster.appliedByThird = 0;
    }
    return cluster;
  }

  private final class Later extends ClusterStart.StartEvents {
    @Override
    protected void onExit(NodeExit exit) {
      exitsLater.add(exit);
    }

    @Override
    protected void onLost(String why) {}
  }
}
