package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.series.HuntDirectory;
import dev.faultline.harness.series.HuntOptions;
import dev.faultline.harness.series.HuntSession;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hunts and campaigns pass only if they finished, and all their runs tested one build. */
@Tag("nightly")
class IncompleteSeriesTest {
  private static final String SHORT =
      " --seed=1 --nodes=1 --duration=1s --rate=50 --faults=none --workload=register";
  private static final String HUNT = "hunt --threads=1 --regressions=@/regressions.txt" + SHORT;
  private static final String CAMPAIGN = "campaign @/gate.yaml" + SHORT;

  @TempDir Path directory;

  @BeforeEach
  void writeCampaign() throws IOException {
    Files.writeString(directory.resolve("gate.yaml"), "cluster: simulated\nseeds: 2\n");
  }

  @Test
  void anInterruptedShardPassesOnlyAfterItIsResumed() throws Exception {
    execute(HUNT + " --runs=2 --shard=1/2 --out=@/a");
    Path out = directory.resolve("b");
    Map<ScenarioKey<?>, String> options =
        new LinkedHashMap<>(HuntFile.read(directory.resolve("a")).options());
    HuntSession second =
        new HuntSession(
            new HuntDirectory(out)
                .newHunt(new ScenarioSource(options, null), List.of(), Shard.parse("2/2")),
            new HuntOptions(
                out,
                2,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            note -> {});
    second.interrupt();

    assertThat(second.execute().text(true)).contains("UNKNOWN");
    assertThat(execute("hunt merge @/a @/b --out=@/all --json").out()).contains("\"UNKNOWN\"");

    assertThat(execute("hunt --resume --runs=2 --out=@/b").status()).isZero();
    assertThat(execute("hunt merge @/a @/b --out=@/all").status()).isZero();
  }

  @Test
  void mergingAgainDoesNotHideAMissingShard() {
    execute(HUNT + " --runs=2 --shard=1/2 --out=@/a");
    execute("hunt merge @/a --out=@/half");

    assertThat(execute("hunt merge @/half --out=@/all").status()).isEqualTo(2);
  }

  @Test
  void shardsMustTestTheSameContent() throws IOException {
    for (String series : List.of(HUNT + " --runs=2", CAMPAIGN)) {
      String name = words(series)[0];
      String shard = series + " --plugin=@/plugin.jar --out=@/" + name;
      buildPlugin("one", 0);
      execute(shard + "/a --shard=1/2");
      buildPlugin("one", 1L << 40);
      Files.move(directory.resolve("plugin.jar"), directory.resolve(name + "/plugin.jar"));
      execute(shard.replace("@/plugin", "@/" + name + "/plugin") + "/rebuilt --shard=2/2");
      buildPlugin("two", 0);
      execute(shard + "/changed --shard=2/2");
      String merge = name + " merge --out=@/all @/" + name + "/a @/" + name;

      assertThat(execute(merge + "/rebuilt").status()).isZero();
      Ran mixed = execute(merge + "/changed");
      assertThat(mixed.status()).isEqualTo(2);
      assertThat(mixed.out()).containsIgnoringWhitespaces("UNKNOWN", "different builds");
    }
  }

  @Test
  void shardsWithDifferentLabelsDoNotPass() {
    execute(CAMPAIGN + " --shard=1/2 --label=one --out=@/a");
    execute(CAMPAIGN + " --shard=2/2 --label=two --out=@/b");

    assertThat(execute("campaign merge @/a @/b --out=@/all").status()).isEqualTo(2);
  }

  @Test
  void anUnfinishedCampaignIsAnErrorInJunitXml() {
    execute(CAMPAIGN + " --shard=1/2 --out=@/a");
    execute("campaign merge @/a --out=@/all");

    assertThat(directory.resolve("all/latest/junit.xml")).content().contains("errors=\"1\"");
  }

  @Test
  void aCampaignShardWithoutRunsPasses() {
    Ran empty = execute(CAMPAIGN + " --shard=3/3 --out=@/a");

    assertThat(empty.status()).isZero();
    assertThat(empty.out()).contains("this shard got no runs");
  }

  @Test
  void theTimeLimitEndsTheReplayOfRegressions() throws IOException {
    Files.writeString(
        directory.resolve("regressions.txt"),
        "./faultline run --cluster simulated --nodes 1 --duration 20s --rate 20 --faults none --seed 1\n");

    Ran hunt = execute(HUNT + " --time-limit=1ms --out=@/a");

    assertThat(hunt.status()).isEqualTo(2);
    assertThat(execute("hunt --resume --runs=1 --regressions=@/regressions.txt --out=@/a").err())
        .contains("replayed 1 of 1");
  }

  @Test
  void aMissingRegressionFileGetsANote() {
    assertThat(execute(HUNT + " --runs=1 --out=@/a").err())
        .containsIgnoringWhitespaces("regressions.txt does not exist");
  }

  @Test
  void aFindingCanBeAcceptedBeforeResuming() throws IOException {
    Ran found =
        execute(
            "hunt --deviation=follower-local-read --workload=register --duration=2s --rate=200"
                + " --nodes=3 --faults=none --seed=1 --threads=1 --runs=2 --out=@/a");
    assertThat(found.status()).isEqualTo(1);
    Files.write(
        directory.resolve("known.yaml"),
        Pattern.compile("F-\\p{XDigit}{8}")
            .matcher(Files.readString(directory.resolve("a/hunt.json")))
            .results()
            .map(id -> id.group() + ": known")
            .distinct()
            .toList());

    assertThat(execute("hunt --resume --runs=2 --accepted=@/known.yaml --out=@/a").status())
        .isZero();
  }

  private void buildPlugin(String entryName, long timeMillis) throws IOException {
    try (var jar = new JarOutputStream(Files.newOutputStream(directory.resolve("plugin.jar")))) {
      ZipEntry entry = new ZipEntry(entryName);
      entry.setTime(timeMillis);
      jar.putNextEntry(entry);
    }
  }

  private Ran execute(String line) {
    return run(words(line));
  }

  /** Splits a command line, in which an at sign stands for the test's directory. */
  private String[] words(String line) {
    return line.strip().replace("@", directory.toString()).split(" ", -1);
  }
}
