package dev.faultline.harness.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.story.Story;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.text.ScreenText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The stories of known bugs, one for each kind, word for word: could somebody who has not seen the
 * bug find its line? {@code -Dstories.write=true} writes them anew, and {@code -Dstories.hunt=true}
 * looks for other runs too, which takes half a minute for each.
 */
@Tag("nightly")
class StoriesTest {

  private static final Path STORIES = Path.of("src", "test", "resources", "stories");

  @ParameterizedTest
  @CsvSource({
    "leader-local-read, raft, register",
    "no-log-comparison, raft, register",
    "commit-old-terms, raft, register",
    "truncate-on-late-append, raft, register",
    "acknowledge-before-flush, raft, register",
    "acknowledge-before-commit, raft, append",
    "snapshot-without-proposals, raft, register",
    "apply-twice, raft, register",
    "expire-by-own-clock, raft, lock",
    "drop-events-when-slow, raft, watch",
    "lock-without-lease, raft, lock",
    "forget-promise, paxos, register",
    "propose-own-value, paxos, register",
    "accept-below-promise, paxos, register"
  })
  void aStoryNamesItsCause(String bug, String system, String workload) throws Exception {
    Path directory = STORIES.resolve(bug);
    if (Boolean.getBoolean("stories.hunt")) {
      Map<String, String> options = new LinkedHashMap<>();
      options.put("system", system);
      options.put("workload", workload);
      options.put("deviation", bug);
      keep(ShrunkRuns.hunt(options, Duration.ofSeconds(7)).shown().candidate(), directory);
    }
    String story = of(kept(directory));
    Path file = directory.resolve("story.txt");
    if (Boolean.getBoolean("stories.write") || Boolean.getBoolean("stories.hunt")) {
      Files.writeString(file, story);
    }
    assertThat(story).isEqualTo(Files.readString(file));
  }

  private static String of(Candidate candidate) throws Exception {
    NodeEventCollector nodes = new NodeEventCollector(new RaftSystem().newNarrator().orElseThrow());
    SimulatedRun run = ShrunkRuns.again(candidate, nodes);
    List<StoryStep> story = Story.of(run.history(), run.results(), nodes);
    return String.join("\n", Story.lines(story, ScreenText.WIDTH)) + "\n";
  }

  private static void keep(Candidate candidate, Path directory) throws Exception {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("scenario.yaml"),
        candidate.with(FaultSettings.PLAN, Optional.empty()).scenario().toYaml());
    Files.writeString(directory.resolve("plan.json"), new PlanJson().write(candidate.plan()));
  }

  private static Candidate kept(Path directory) throws Exception {
    String plan = Files.readString(directory.resolve("plan.json"));
    return new Candidate(
        GivenOptions.read(directory.resolve("scenario.yaml")), new PlanJson().read(plan, "plan"));
  }
}
