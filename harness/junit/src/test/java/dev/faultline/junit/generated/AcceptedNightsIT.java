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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nights of a store that loses writes after a restart, which is accepted. */
@Tag("nightly")
class AcceptedNightsIT {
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
    build.bugs = List.of(new Bug(What.LOSES, Set.of(Bug.Event.RESTART), 1, true, 0));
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
