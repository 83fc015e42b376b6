package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the rule for service to a C store, with the requests that a run adds. */
@Tag("nightly")
@Tag("deterministic")
class ServiceIT {
  @TempDir Path directory;

  @BeforeEach
  void copyTheStore() throws IOException {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    for (String name : List.of("kv.c", "cluster.yaml")) {
      Files.copy(Path.of("src/test/resources/nights", name), directory.resolve(name));
    }
  }

  @Test
  void nodesMayRefuseTheKeysOfOtherShards() throws Exception {
    declareShards();
    assertThat(run("-DSHARDS=5", "--nodes=5 --faults=none --duration=25s", 0))
        .contains("linearizable");
  }

  /** After the main phase, the workload may send a node none of its keys. */
  @Test
  void aShardRecoversAlthoughItRefusesTheProbe() throws Exception {
    declareShards();
    assertThat(run("-DSHARDS=5", "--nodes=5 --clients=roaming --faults=none --duration=15s", 0))
        .contains("linearizable");
  }

  @Test
  void undeclaredShardsAreUnknownAndTheMessageNamesTheKey() throws Exception {
    assertThat(run("-DSHARDS=5", "--nodes=5 --clients=roaming --faults=none --duration=15s", 2))
        .contains("declare 'sharded-by'");
  }

  private void declareShards() throws IOException {
    Files.writeString(
        directory.resolve("cluster.yaml"), "sharded-by: key\n", StandardOpenOption.APPEND);
  }

  /** The outage lasts from second 3 to second 15, and a pause is due at second 6. */
  @Test
  void aFaultDoesNotExcuseAnOutageThatPrecededIt() throws Exception {
    String plan =
        """
        --plan={"version":1,"steps":[{"id":"f1","at":"6s","for":"6s","fault":"pause:one","nodes":["n1"]}]}\
        """;

    assertThat(run("-DOUTAGE=12", plan + " --nodes=3 --duration=25s --cas=0", 2))
        .contains("kept failing");
  }

  private String run(String flags, String options, int status) throws Exception {
    execute(List.of(("cc -w -O1 -pthread -o kv kv.c " + flags).split(" ")), 0);
    List<String> command = new ArrayList<>(HarnessProcess.JVM);
    String words = "run --system=cluster.yaml --cluster=simulated --seed=1 --rate=100 " + options;
    command.addAll(List.of(words.split(" ")));
    return execute(command, status);
  }

  /** Returns the output, with single blanks between its words. */
  private String execute(List<String> command, int status) throws Exception {
    Path file = directory.resolve("output");
    int actual =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(file.toFile())
            .start()
            .waitFor();
    String output = Files.readString(file);
    assertThat(actual).as("%s", output).isEqualTo(status);
    return output.replaceAll("\\s+", " ");
  }
}
