package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates etcd as a user's system file describes it. */
@Tag("nightly")
@Tag("deterministic")
class FaultSequencesIT {
  private static final Path SYSTEM = Path.of("scenarios/systems/etcd.yaml").toAbsolutePath();

  /** Takes the place of the API. The first field of a line of the member list is the ID. */
  private static final String COMMANDS =
      """
      members:
        list: [etcdctl, "--endpoints={through}", member, list]
        listed: ", {node},"
        remove: [sh, "{here}/remove.sh", "{through}", "{node}"]
        add: [etcdctl, "--endpoints={through}", member, add, "{node}", "--peer-urls=http://{advertised}"]
      """;

  @TempDir Path directory;

  private String run(Path system, String... options) throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/etcdctl")), "etcd is not installed");
    List<String> words =
        new ArrayList<>(
            List.of(
                "run",
                "--cluster=simulated",
                "--nodes=3",
                "--seed=1",
                "--rate=20",
                "--election=500ms",
                "--progress=plain"));
    words.addAll(
        List.of(
            "--without=power-loss,loss,delay,stall", "--system=" + system, "--out=" + directory));
    words.addAll(List.of(options));
    return HarnessProcess.toItsEnd(words).screen();
  }

  @Test
  @Tag("scheduled")
  void membersAreReplacedByCommands() throws Exception {
    Files.writeString(
        directory.resolve("remove.sh"),
        """
        members=$(etcdctl --endpoints="$1" member list) || exit
        id=$(echo "$members" | grep ", $2," | cut -d, -f1)
        [ -z "$id" ] || etcdctl --endpoints="$1" member remove "$id"
        """);
    Path system =
        Files.writeString(
            directory.resolve("etcd.yaml"),
            Files.readString(SYSTEM).replaceFirst("(?m)^members:.*\\n", COMMANDS));

    assertThat(
            run(
                system,
                "--faults=member:one",
                "--duration=3s",
                "--arguments=--strict-reconfig-check=false"))
        .containsPattern("(?m)^VALID")
        .containsIgnoringWhitespaces("1 membership change");
  }

  @Test
  void aRunWithSequencesIsReplayedExactly() throws Exception {
    String[] options = {"--faults=none", "--sequences=split-vote,membership", "--duration=8s"};
    assertThat(run(SYSTEM, options))
        .containsPattern("just after n. was elected")
        .containsIgnoringWhitespaces("1 membership change");
    String history = Files.readString(directory.resolve("latest/history.ndjson"));

    run(SYSTEM, options);
    assertThat(directory.resolve("latest/history.ndjson")).hasContent(history);
  }
}
