package dev.faultline.harness.hunt;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Lists;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.system.HuntProfile;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Chooses a run's load and timings from the system's profile, before a recipe refines them. */
final class ProfileDefaults implements Modifier {

  /** Watches observe every change on every node, so they notice the most. */
  private static final List<String> WORKLOADS =
      ImmutableMultiset.<String>builder()
          .addCopies("watch", 7)
          .addCopies("register", 3)
          .add("append")
          .addCopies("requests", 2)
          .add("discovery", "lock", "election", "queue")
          .build()
          .asList();

  private static final List<Integer> RATES = List.of(100, 200);
  private static final List<Duration> DURATIONS =
      Stream.of(6, 6, 8).map(Duration::ofSeconds).toList();

  @Override
  public void apply(RunDraft run) {
    HuntProfile profile = run.space().variants().profile();
    boolean usesThemes = run.space().usesThemes();
    if (usesThemes) {
      RandomGenerator random = run.random("cluster");
      run.choose(ClusterSettings.NODES, random, 3, 3, 3, 5);
      run.chooseClientsPerNode(random, 2, 4, 4);
      run.heartbeatsPerTimeout = RunDraft.pickOne(List.of(5, 5, 10), random);
    }
    if (usesThemes || !profile.workloads().isEmpty()) {
      run.chooseWorkload(run.random("workload"), orDefault(profile.workloads(), WORKLOADS));
    }
    if (usesThemes || !profile.rates().isEmpty()) {
      choose(
          run,
          LoadSettings.RATE,
          Lists.transform(orDefault(profile.rates(), RATES), Integer::doubleValue));
    }
    if (usesThemes || !profile.durations().isEmpty()) {
      choose(run, LoadSettings.DURATION, orDefault(profile.durations(), DURATIONS));
    }
    if (usesThemes || !profile.electionTimeouts().isEmpty()) {
      choose(run, ClusterSettings.ELECTION, run.space().electionTimeouts());
    }
  }

  private static <T> void choose(RunDraft run, ScenarioKey<T> key, List<T> values) {
    run.set(key, RunDraft.pickOne(values, run.random(key.word())));
  }

  private static <T> List<T> orDefault(List<T> declared, List<T> defaults) {
    return declared.isEmpty() ? defaults : declared;
  }
}
