package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Inspects a run of the bundled server. {@link SimulatedLinuxIT} covers stacks and core files. */
@Tag("nightly")
class InspectCommandTest {

  @TempDir private static Path directory;
  private static Path stored;

  @BeforeAll
  static void simulate() throws IOException {
    run(
        "run",
        "--cluster=simulated",
        "--seed=7",
        "--nodes=3",
        "--duration=2s",
        "--rate=50",
        "--faults=none",
        "--keep-data",
        "--out=" + directory);
    stored = directory.resolve("latest").toRealPath();
  }

  @Test
  void eachCallWritesTheDataOfThatTimeIntoANewDirectory() throws IOException {
    for (int i = 0; i < 2; i++) {
      Ran ran = run("inspect", "latest", "--at=1s", "--out=" + directory);
      assertThat(ran.status()).as(ran.err()).isZero();
      assertThat(ran.out()).containsIgnoringWhitespaces("the replay matches the stored history");
    }

    long bytes = FileTree.sizeBytes(stored.resolve("inspect/1s/n1/data"));
    assertThat(bytes).isPositive().isLessThan(FileTree.sizeBytes(stored.resolve("data/n1")));
    assertThat(FileTree.sizeBytes(stored.resolve("inspect/1s-2/n1/data"))).isEqualTo(bytes);
  }

  @Test
  void aReplayThatDiffersIsReported(@TempDir Path copy) throws IOException {
    for (String name : List.of("history.ndjson", "plan.json", "scenario.yaml")) {
      Files.writeString(
          copy.resolve(name),
          Files.readString(stored.resolve(name)).replace("rate: 50", "rate: 60"));
    }

    Ran ran = run("inspect", copy.toString(), "--at=1s");

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.out()).containsIgnoringWhitespaces("the replay differs from the stored run");
  }

  @ParameterizedTest
  @CsvSource({
    "--at=1h, the run ended at",
    "--at=soon, --at:",
    "--at=1s --events-from=0s, require --events FILE",
    "--at=1s --events=/dev/null --events-nodes=n9, there is no node 'n9'",
    "--at=1s --events=/dev/null --events-from=2s --events-until=1s, is later than"
  })
  void mistakesAreRejected(String options, String message) {
    Ran ran =
        run(
            Stream.concat(Stream.of("inspect", stored.toString()), Stream.of(options.split(" ")))
                .toArray(String[]::new));

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).containsIgnoringWhitespaces(message);
  }
}
