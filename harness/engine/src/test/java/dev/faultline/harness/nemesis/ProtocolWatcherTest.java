package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.ProtocolEvent;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each plan isolates the leader n1, and then the node that a protocol event selects. */
class ProtocolWatcherTest extends PlansOnACluster {
  private PlanRunner start(ProtocolEvent event, String selector) {
    PlanRunner runner =
        runner(
            at("first", 0, 60, isolate("@leader")).withEnd(new EndCondition.StepStarted("second")),
            new FaultStep(
                "second",
                new Trigger.After(
                    new Trigger.Observed(event, "first", Duration.ofSeconds(5)), Duration.ZERO),
                Duration.ofSeconds(60),
                isolate(selector)));
    runner.begin();
    loop.runFor(Duration.ofSeconds(1));
    return runner;
  }

  @BeforeEach
  void reportOnlyLeadership() {
    cluster
        .nodes()
        .forEach(node -> cluster.statuses.put(node, NodeStatus.of(node, node.equals("n1"))));
  }

  private void report(String node, boolean leads, long term, long commit) {
    cluster.statuses.put(
        node,
        NodeStatus.of(
            node, NodeState.UNKNOWN.withLeadership(leads).withTerm(term).withCommit(commit)));
  }

  /** Sends a message, and returns whether its link is intact when it is released. */
  private boolean isDelivered(String from, String to) {
    Link link = new Link(from, to);
    CompletableFuture<Boolean> delivered =
        Objects.requireNonNull(cluster.interceptor)
            .apply(link)
            .thenApply(_ -> !cluster.links.containsKey(link));
    loop.runFor(Duration.ofMillis(100));
    return delivered.resultNow();
  }

  @Test
  void aNewLeaderIsIsolatedBeforeItsFirstMessageArrives() {
    PlanRunner runner = start(ProtocolEvent.ELECTED, "@event");
    assertThat(isDelivered("n3", "n2")).isTrue();
    assertThat(runner.activeTargets()).containsExactly("n1");

    cluster.statuses.put("n3", NodeStatus.of("n3", true));

    assertThat(isDelivered("n3", "n2")).isFalse();
    assertThat(runner.activeTargets()).containsExactly("n3");
    assertThat(cluster.interceptor).isNull();
  }

  @Test
  void withoutTermsAnAnswerBetweenFollowersIsAVote() {
    PlanRunner runner = start(ProtocolEvent.VOTED, "@event");
    assertThat(isDelivered("n3", "n2")).isTrue();
    assertThat(isDelivered("n2", "n3")).isFalse();
    assertThat(runner.activeTargets()).containsExactly("n2");
  }

  @Test
  void withTermsAPreVoteIsIgnored() {
    cluster.nodes().forEach(node -> report(node, node.equals("n1"), 1, 5));
    PlanRunner runner = start(ProtocolEvent.VOTED, "@peer");
    assertThat(isDelivered("n3", "n2")).isTrue();
    assertThat(isDelivered("n2", "n3")).isTrue();

    report("n3", false, 2, 5);
    assertThat(isDelivered("n3", "n2")).isTrue();
    report("n2", false, 2, 5);
    assertThat(isDelivered("n2", "n3")).isFalse();
    assertThat(runner.activeTargets()).containsExactly("n3");
  }

  @Test
  void aCommitIsNoticedBeforeFollowersLearnOfIt() {
    start(ProtocolEvent.COMMITTED, "@event");
    report("n3", true, 2, 5);
    assertThat(isDelivered("n3", "n2")).isTrue();
    assertThat(isDelivered("n3", "n2")).isTrue();
    report("n3", true, 2, 6);
    assertThat(isDelivered("n3", "n2")).isFalse();
  }

  @Test
  void withoutPositionsAReplyToANewLeaderStandsForItsCommit() {
    start(ProtocolEvent.COMMITTED, "@event");
    cluster.statuses.put("n3", NodeStatus.of("n3", true));
    assertThat(isDelivered("n3", "n2")).isTrue();
    assertThat(isDelivered("n2", "n3")).isTrue();
    assertThat(isDelivered("n3", "n2")).isFalse();
  }

  @Test
  void anotherNodeIsNeitherFaultedNorThatOfTheEvent() {
    PlanRunner runner = start(ProtocolEvent.CAMPAIGNING, "@other");
    var _ = isDelivered("n3", "n2");
    assertThat(runner.activeTargets()).hasSize(1).doesNotContain("n1", "n3");
  }

  @Test
  void aSilentSenderDoesNotBlockItsMessagesAndTheWaitExpires() {
    PlanRunner runner = start(ProtocolEvent.ELECTED, "@event");
    cluster.conditions.put("n3", NodeCondition.PAUSED);
    assertThat(isDelivered("n3", "n2")).isTrue();

    loop.runFor(Duration.ofSeconds(5));
    assertThat(runner.records().getLast().detail()).isEqualTo("the event 'elected' did not occur");
    assertThat(cluster.interceptor).isNull();
  }
}
