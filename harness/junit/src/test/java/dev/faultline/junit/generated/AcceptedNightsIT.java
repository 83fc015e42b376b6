package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.EmbeddedCommandLine;
import dev.faultline.junit.generated.Behavior.What;
import dev.faultline.junit.generated.GeneratedSystem.Build;
import dev.faultline.results.series.Observations;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs nights of a store that loses writes after a restart, which is accepted. */
@Tag("nightly")
class AcceptedNightsIT {
  private static final Bug SOME_KEYS = new Bug(What.LOSES, Set.of(Bug.Event.RESTART), 1, false, 0);
  private static final Bug ALL_KEYS = new Bug(What.LOSES, Set.of(Bug.Event.RESTART), 1, true, 0);
  private static final Bug NEEDS_NO_FAULT = new Bug(What.LOSES, Set.of(), 1, false, 0);
  private static final int RUNS = 2;
  private static final int LIMIT_SECONDS = 2;
  private static final String LIMIT = "--time-limit=" + LIMIT_SECONDS + "s";

  private final List<Build> builds = new ArrayList<>();

  @TempDir Path directory;

  @Test
  void replaysBeforeAnInterruptionLeaveTheBudgetAsItWas() throws IOException {
    Build build = withAcceptedLoss(What.NOTHING);

    assertThat(replaysAfterResuming(build, 1_000))
        .isPositive()
        .isEqualTo(replaysAfterResuming(build, 0));
  }

  /** One node fails from the first restart on, so only in runs that have the accepted bug. */
  @Test
  void anAcceptedBugHidesNoOutageInItsRuns() throws IOException {
    Build build = withAcceptedLoss(What.FAILS);
    Path file = directory.resolve("nightly.yaml");
    Files.writeString(
        file,
        """
        {system: generated, cluster: simulated, nodes: 3, workload: append, txn-length: 1, rate: 40, duration: 8s,
         every: 3s, seeds: 2, without: [targeted-faults, power-loss], matrix: [{faults: [none, "kill:all"]}]}
        """);
    StringWriter output = new StringWriter();
    List<String> words =
        List.of(
            "campaign",
            file.toString(),
            "--seed=1",
            "--threads=1",
            "--arguments=" + build.argument,
            "--out=" + directory.resolve("out"));

    assertThat(EmbeddedCommandLine.execute(words, output, output)).as("%s", output).isEqualTo(2);
    assertThat(output.toString())
        .containsIgnoringWhitespaces("2 had only accepted", "kept failing");
  }

  /** The time limit passes after {@code replays}, which are too few to prove anything. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4})
  void aNightThatEndsBeforeItHasExaminedMoreHarmIsNotGreen(int replays) throws IOException {
    night(withLoss(SOME_KEYS), 0);

    assertThat(night(outlastingTheLimit(withLoss(ALL_KEYS), replays), 2, LIMIT))
        .contains("undecided F-99bb27af");
    assertThat(night(outlastingTheLimit(withLoss(ALL_KEYS), 0), 2, LIMIT))
        .as("that night has not become the standard")
        .contains("undecided F-99bb27af");
  }

  @Test
  void aNightWithTheUsualHarmIsGreenAlthoughItsTimeRunsOut() throws IOException {
    night(withLoss(SOME_KEYS), 0);

    night(outlastingTheLimit(withLoss(SOME_KEYS), 0), 0, LIMIT);
  }

  @Test
  void aRevertedBugNeitherTakesOverTheAcceptedOneNorHidesItsGrowth() throws IOException {
    night(withLoss(SOME_KEYS), 0);
    assertThat(night(withLoss(SOME_KEYS, NEEDS_NO_FAULT), 1)).contains("may be hiding it");

    assertThat(night(withLoss(ALL_KEYS), 1)).contains("worse F-99bb27af");
  }

  @Test
  void aRevertedBugIsNotAcceptedInPlaceOfAnother() throws IOException {
    night(withLoss(SOME_KEYS), 0);
    night(withLoss(SOME_KEYS, NEEDS_NO_FAULT), 1);

    assertThat(night(outlastingTheLimit(withLoss(SOME_KEYS), 0), 2, LIMIT))
        .contains("undecided F-99bb27af")
        .doesNotContain("is now");
  }

  private Build withLoss(Bug... bugs) throws IOException {
    Build build = withAcceptedLoss(What.NOTHING);
    build.bugs = List.of(bugs);
    builds.add(build);
    return build;
  }

  /** Makes the last of the planned runs and the {@code replays} outlast the night. */
  private Build outlastingTheLimit(Build build, int replays) {
    AtomicInteger runs = new AtomicInteger();
    for (Build each : builds) {
      each.onRunStart =
          () -> {
            if (runs.incrementAndGet() == RUNS + replays) {
              new CompletableFuture<>()
                  .completeOnTimeout(true, LIMIT_SECONDS, TimeUnit.SECONDS)
                  .join();
            }
          };
    }
    return build;
  }

  /** Returns the output, with single blanks between its words. */
  private String night(Build build, int status, String... options) throws IOException {
    Path file = directory.resolve("nightly.yaml");
    Files.writeString(
        file,
        """
        {system: generated, cluster: simulated, nodes: 1, workload: register, values: unique, ops-per-key: 8, rate: 40,
         duration: 4s, every: 1s, fault-duration: 200ms, without: [targeted-faults, power-loss, clock-jump, stall],
         matrix: [{faults: [kill]}]}
        """);
    List<String> words = new ArrayList<>(List.of("campaign", file.toString(), "--threads=1"));
    words.addAll(List.of("--seed=" + builds.size(), "--runs=" + RUNS));
    words.addAll(List.of("--arguments=" + build.argument, "--out=" + directory.resolve("out")));
    words.addAll(List.of(options));
    StringWriter output = new StringWriter();

    assertThat(EmbeddedCommandLine.execute(words, output, output))
        .as("%s", output)
        .isEqualTo(status);
    return output.toString().replaceAll("\\s+", " ");
  }

  private Build withAcceptedLoss(What otherBug) throws IOException {
    Files.writeString(directory.resolve("accepted.yaml"), "F-99bb27af: known");
    Build build =
        new Build(
            new Behavior(
                otherBug,
                Behavior.Where.ONE_NODE,
                Behavior.When.AFTER_A_FAULT,
                1,
                Set.of(),
                Behavior.Connections.ORDINARY));
    build.bugs = List.of(ALL_KEYS);
    return build;
  }

  private int replaysAfterResuming(Build build, int interruptedReplays) throws IOException {
    Path out = directory.resolve("after-" + interruptedReplays);
    hunt(
        out,
        "--runs=10 --seed=1 --system=generated --nodes=1 --rate=12 --duration=6s --workload=append --txn-length=1 --arguments="
            + build.argument);
    Observations observed = Observations.read(out);
    for (int i = 0; i < interruptedReplays; i++) {
      observed.countReplay();
    }
    observed.write(out);

    hunt(out, "--resume --runs=60");
    return Observations.read(out).replays() - observed.replays();
  }

  private void hunt(Path out, String options) {
    List<String> words = new ArrayList<>(List.of(("hunt --threads=1 " + options).split(" ")));
    words.add("--out=" + out);
    words.add("--accepted=" + directory.resolve("accepted.yaml"));
    words.add("--regressions=" + out + ".txt");
    StringWriter output = new StringWriter();

    assertThat(EmbeddedCommandLine.execute(words, output, output)).as("%s", output).isZero();
  }
}
