package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.StateSample;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class StateSamplerTest {

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<StateSample> samples = new ArrayList<>();
  private final List<CompletableFuture<NodeStatus>> queries = new ArrayList<>();
  private final StateSampler sampler =
      new StateSampler(
          scheduler,
          new HealthyCluster() {
            @Override
            public CompletionStage<NodeStatus> status(String node) {
              queries.add(new CompletableFuture<>());
              return queries.getLast();
            }
          },
          List.of("n1"),
          Duration.ofSeconds(1),
          node -> false,
          samples::add);

  private void answer(boolean leads, long term) {
    queries
        .getLast()
        .complete(NodeStatus.of("n1", NodeState.UNKNOWN.withLeadership(leads).withTerm(term)));
    scheduler.runFor(Duration.ofMillis(300));
  }

  @Test
  void aRoleCountsOnlyIfTwoAnswersHaveItInTheSameTerm() {
    sampler.poll();
    answer(true, 5);
    answer(true, 6); // The role was read before the node stepped down, and the term afterwards.
    answer(false, 6);
    answer(false, 6);

    assertThat(samples)
        .filteredOn(StateSample::isRoleConfirmed)
        .extracting(StateSample::role)
        .containsExactly("follower");
  }

  @Test
  void anAnswerFromBeforeARestartIsDropped() {
    sampler.poll();
    answer(false, 5);
    answer(false, 5);
    sampler.restarting("n1");
    answer(false, 5);
    answer(false, 4);
    answer(false, 4);
    answer(false, 4);

    assertThat(samples)
        .extracting(sample -> sample.term().orElseThrow())
        .containsExactly(5L, 4L, 4L);
    assertThat(samples)
        .extracting(StateSample::mayHaveRestarted)
        .containsExactly(true, true, false);
  }

  @Test
  void aWaitSharesTheSamplersQuery() {
    sampler.poll();
    CompletionStage<NodeStatus> status = sampler.nextStatus("n1");
    assertThat(queries).hasSize(1);

    answer(true, 5);

    assertThat(status).isCompletedWithValueMatching(NodeStatus::claimsLeadership);
  }

  @Test
  void aShortElectionTimeoutRevealsABriefLeaderWithFewExtraSamples() {
    HealthyCluster cluster =
        new HealthyCluster() {
          @Override
          public CompletionStage<NodeStatus> status(String node) {
            long millis = Duration.ofNanos(scheduler.nowNanos()).toMillis();
            return CompletableFuture.completedFuture(
                NodeStatus.of(node, millis > 310 && millis < 350));
          }
        };
    new StateSampler(
            scheduler, cluster, List.of("n1"), Duration.ofMillis(100), node -> false, samples::add)
        .poll();

    scheduler.runFor(Duration.ofMillis(990));

    assertThat(samples)
        .hasSize(6)
        .anyMatch(sample -> sample.isLeader() && sample.isRoleConfirmed());
  }
}
