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

@Tag("nightly")
class ResumedNightIT {
  @TempDir Path directory;

  @Test
  void replaysBeforeAnInterruptionLeaveTheBudgetAsItWas() throws IOException {
    Files.writeString(directory.resolve("accepted.yaml"), "F-99bb27af: known");
    Build build =
        new Build(
            new Behavior(
                What.NOTHING,
                Behavior.Where.EVERYTHING,
                Behavior.When.AFTER_AN_UPGRADE,
                1,
                Set.of(),
                Behavior.Connections.ORDINARY));
    build.bugs = List.of(new Bug(What.LOSES, Set.of(Bug.Event.RESTART), 0.8, true, 0));

    assertThat(replaysAfterResuming(build, 1_000))
        .isPositive()
        .isEqualTo(replaysAfterResuming(build, 0));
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
