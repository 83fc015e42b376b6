package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.results.RunSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a hunt tells of a finding. */
class HuntCommandTest {

  @TempDir Path directory;

  @Tag("nightly")
  @Test
  void aFindingIsRepeatedByTheLineThatStandsBelowIt() {
    Ran hunt = huntForStaleRead();
    assertThat(hunt.status()).isEqualTo(1);
    String finding = lineWith(hunt.out(), "INVALID");
    String again = lineWith(hunt.out(), "  reproduce  ").replace("  reproduce  ./faultline ", "");

    Ran repeated = run(words(again + " --progress none --out " + directory));
    assertThat(repeated.status()).isEqualTo(1);
    assertThat(lineWith(repeated.out(), "INVALID")).isEqualTo(finding);
    assertThat(repeated.err()).contains("The replay matches");
  }

  @Tag("nightly")
  @Test
  void runsThatAreNotKeptCanBeMadeAgainToo() throws Exception {
    String[] options = {"--deviation", "acknowledge-before-flush", "--seed", "1"};
    Path others = directory.resolve("other-runs.txt");
    hunt(options, "--runs", "6");
    assertThat(directory.resolve("hunt.html")).content().contains(" more runs; see " + others);
    List<String> lines = Files.readAllLines(others);
    assertThat(lines.get(1)).startsWith("# run ");

    String command = lines.get(2).replace("./faultline ", "");
    Ran again = run(words(command + " --progress none --out " + directory));
    assertThat(again.out()).containsIgnoringWhitespaces(lines.get(1).split(": ", 2)[1]);

    hunt(
        new String[] {"--duration", "1s", "--rate", "50", "--faults", "none", "--seed", "1"},
        "--runs",
        "1");
    assertThat(others).doesNotExist();
  }

  @Tag("nightly")
  @Test
  void aValidRunIsRepeatedByItsNumberEvenAfterAResume() throws Exception {
    hunt(new String[] {"--duration", "1s", "--rate", "50", "--seed", "1"}, "--runs", "2");
    hunt(new String[] {"--resume"}, "--runs", "3");
    String out = directory.toString();

    for (String number : List.of("1", "3")) {
      run("hunt", "--rerun", number, "--out", out);
      assertThat(directory.resolve("latest/scenario.yaml"))
          .content()
          .contains(new Seed(1).fork("run " + number).toString(), "rate: 50");
    }
    assertThat(run("hunt", "--rerun", "99", "--out", out).err())
        .containsIgnoringWhitespaces("has not recorded run 99");
    assertThat(run("hunt", "--rerun", "1", "--nodes", "5", "--out", out).err())
        .containsIgnoringWhitespaces("remove --nodes");
  }

  /** Splits a line as a shell does. */
  private static String[] words(String line) {
    return Pattern.compile("'([^']*)'|\\S+")
        .matcher(line)
        .results()
        .map(word -> word.group(1) == null ? word.group() : word.group(1))
        .toArray(String[]::new);
  }

  @Test
  @Tag("nightly")
  void aHuntGoesOnWhereItEnded() {
    String[] options = {"--duration", "1s", "--rate", "50", "--seed", "1", "--threads", "1"};
    assertThat(hunt(options, "--runs", "2").status()).isZero();
    Ran resumed = hunt(new String[] {"--resume"}, "--runs", "5");
    assertThat(resumed.status()).isZero();
    assertThat(resumed.err()).contains("hunting with seed 0x0000000000000001");
    assertThat(resumed.out())
        .contains("5 runs in ", "continue   ./faultline hunt --resume --out " + directory);
    assertThat(resumed.out()).contains("points reached");

    Ran other = hunt(new String[] {"--resume"}, "--nodes", "3");
    assertThat(other.status()).isEqualTo(254);
    assertThat(other.err()).contains("-f, --shard and the scenario options");
  }

  @Tag("nightly")
  @Test
  void regressionRunsComeFirst() throws Exception {
    Path regressions = directory.resolve("regressions.txt");
    Ran hunt = huntForStaleRead();
    assertThat(lineWith(hunt.out(), "  system ")).isEqualTo("  system     raft, simulated");
    assertThat(regressions).doesNotExist(); // A known bug is none of the system's.
    Files.writeString(
        regressions,
        RunSummary.read(directory.resolve("latest/run.json")).reproduceCommands().getFirst()
            + "  # known\n");

    Ran again = hunt("--until-found", "--threads", "1");
    assertThat(again.status()).isEqualTo(1);
    assertThat(again.err()).contains("regression run: ");
    assertThat(again.out()).contains("1 run in ");
    assertThat(Files.readString(regressions).lines()).hasSize(1);
  }

  @Tag("nightly")
  @Test
  void aRegressionRunOfAnotherBuildOrSimulationIsVaried() throws Exception {
    String run =
        "./faultline run --cluster simulated --nodes 1 --duration 1s --rate 20 --faults none";
    Files.writeString(
        directory.resolve("regressions.txt"),
        String.join(
            "\n",
            run + " --disk-model all --seed 1  # build 00c0ffee: lost",
            run + " --disk-model all --seed 2  # lost",
            run + " --disk-model all --emulation v2 --seed 3  # lost\n"));
    Ran hunt =
        hunt(
            new String[] {"--duration", "1s", "--rate", "50", "--faults", "none", "--seed", "1"},
            "--runs",
            "1");
    assertThat(hunt.err())
        .containsIgnoringWhitespaces(
            "replayed 3 of 3 runs",
            "0 failed; 2 had no violation after a change of the build, so 20 variations");
    assertThat(hunt.out()).contains("24 runs in ");
  }

  /** They take another JVM, and perhaps jars that are not there. */
  @Test
  @Tag("nightly")
  void regressionRunsOfOtherServersAreSkipped() throws Exception {
    Files.writeString(
        directory.resolve("regressions.txt"),
        """
        ./faultline run --system zookeeper:3.9.3 --cluster simulated --seed 1
        ./faultline run --system raft-server --cluster simulated --seed 1
        """);
    Ran hunt =
        hunt(
            new String[] {"--duration", "1s", "--rate", "50", "--faults", "none", "--seed", "1"},
            "--runs",
            "1");
    assertThat(hunt.err()).doesNotContain("regression run");
    assertThat(hunt.out()).contains("1 run in ");
    assertThat(hunt.status()).isZero();
  }

  @Tag("nightly")
  @Test
  void partsAreMergedIntoOneHunt() throws Exception {
    String part = huntInto("part-1", "--shard", "1/2");
    String rest = huntInto("part-2", "--shard-index", "1/2");
    String whole = huntInto("whole");
    Ran merged = run("hunt", "merge", rest, part, "--out", directory.resolve("merged").toString());
    assertThat(merged.status()).isEqualTo(1);
    assertThat(merged.out()).contains("3 runs in ", "continue   ./faultline hunt --resume --out ");
    assertThat(results(directory.resolve("merged"))).isEqualTo(results(Path.of(whole)));

    assertThat(run("hunt", "merge", part, "--out", part).err())
        .contains("contains one of the shards");
    Ran half = run("hunt", "merge", part, "--out", directory.resolve("half").toString());
    assertThat(half.err()).contains("missing shards: [2/2]");
  }

  /** Returns a hunt's results, without its time and its corpus, of which each shard has its own. */
  private static List<Object> results(Path hunt) throws IOException {
    HuntRecord record = HuntFile.read(hunt).record();
    return List.of(
        record.totals().operations(),
        record.totals().lastRunNumber(),
        record.coveragePoints(),
        record.exercised(),
        record.evidence(),
        Set.copyOf(record.findings()));
  }

  private String huntInto(String name, String... part) {
    Path out = directory.resolve(name);
    List<String> words = new ArrayList<>(List.of("hunt", "--runs", "3", "--seed", "1"));
    words.addAll(List.of("--deviation", "acknowledge-before-flush", "--out", out.toString()));
    words.addAll(List.of(part));
    run(words.toArray(String[]::new));
    return out.toString();
  }

  @Test
  void anUnwritableDirectoryIsReportedBeforeAnyRun() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    Ran hunt = run("hunt", "--runs", "1000000", "--out", file.resolve("runs").toString());
    assertThat(hunt.status()).isEqualTo(4);
    assertThat(hunt.err()).contains("cannot save the hunt in " + file, "Not a directory", "--out");
    assertThat(hunt.err()).doesNotContain("hunting", "FileSystemException");
  }

  @Test
  void partsNeedOneSeed() {
    Ran hunt = hunt("--shard", "1/2");
    assertThat(hunt.status()).isEqualTo(254);
    assertThat(hunt.err()).contains("--shard requires --seed");
  }

  @Test
  void aSystemThatCannotBeSimulatedIsRefused() {
    Ran hunt = hunt("--system", "etcd", "--program", "/none");
    assertThat(hunt.status()).isEqualTo(254);
    assertThat(hunt.err()).contains("etcd cannot be simulated");
  }

  @Test
  void aTimeThatIsNoneIsRefused() {
    Ran hunt = hunt("--time-limit", "soon");
    assertThat(hunt.status()).isEqualTo(254);
    assertThat(hunt.err()).contains("--time-limit: ", "soon");
  }

  /** Its runs are small, because replays name the finding. */
  private Ran huntForStaleRead() {
    return hunt(
        "--deviation=leader-local-read",
        "--workload=register",
        "--duration=8s",
        "--rate=50",
        "--until-found",
        "--seed=1",
        "--threads=1");
  }

  private Ran hunt(String... options) {
    return hunt(options, "--runs", "100");
  }

  private Ran hunt(String[] options, String... more) {
    List<String> words = new ArrayList<>(List.of("hunt", "--out", directory.toString()));
    words.addAll(List.of("--regressions", directory.resolve("regressions.txt").toString()));
    words.addAll(List.of(options));
    words.addAll(List.of(more));
    return run(words.toArray(String[]::new));
  }

  private static String lineWith(String text, String part) {
    return text.lines().filter(line -> line.contains(part)).findFirst().orElseThrow();
  }

  @Test
  @Tag("nightly")
  void anIncompleteMergeIsNotCalledValid() {
    String part = directory.resolve("first").toString();
    run(
        "hunt",
        "--seed=1",
        "--runs=2",
        "--shard=1/2",
        "--faults=none",
        "--duration=2s",
        "--out",
        part);

    Ran merged = run("hunt", "merge", part, "--out", directory.resolve("merged").toString());

    assertThat(merged.out()).contains("UNKNOWN  not all shards were merged");
    assertThat(merged.status()).isEqualTo(2);
  }
}
