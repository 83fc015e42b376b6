package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.hunt.RunPlanner.PlannedRun;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.results.campaign.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RunPlannerTest {
  /** Plans 50 runs, each of which reaches new coverage, with some number in progress at once. */
  private static List<PlannedRun> plan(Shard shard, long lastFinished, int parallelism) {
    RunPlanner planner =
        new RunPlanner(
            new Seed(1),
            shard,
            lastFinished,
            50,
            new RunPlanner.Guidance(
                new Corpus(),
                new SiteCoverage(),
                ScenarioGenerator.of(GivenOptions.NONE),
                List.of()),
            true);
    List<PlannedRun> started = new ArrayList<>();
    for (int finished = 0; planner.unfinishedRuns() > 0; finished++) {
      for (int running = started.size() - finished; running < parallelism; running++) {
        planner.next().ifPresent(started::add);
      }
      long number = started.get(finished).number();
      planner.add(
          CorpusTest.run(number, Map.of("point " + number, number))
              .plannedBy(List.of("recipe " + number % 7)));
    }
    return started;
  }

  @Test
  void guidedRunsDoNotDependOnTheParallelism() {
    assertThat(plan(Shard.UNSHARDED, 0, 1))
        .anyMatch(run -> run.derived().isPresent())
        .isEqualTo(plan(Shard.UNSHARDED, 0, 16));
  }

  @Test
  void shardsDivideAShortHuntEvenly() {
    List<PlannedRun> all = new ArrayList<>();
    for (int number = 1; number <= 4; number++) {
      List<PlannedRun> runs = plan(new Shard(number, 4), 0, 2);
      assertThat(runs).hasSizeBetween(12, 13);
      all.addAll(runs);
    }
    assertThat(all)
        .map(PlannedRun::number)
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 50).boxed().toList());
  }

  @Test
  void aShardResumesAfterItsLastRun() {
    assertThat(plan(new Shard(2, 4), 42, 2)).map(PlannedRun::number).containsExactly(46L, 50L);
  }
}
