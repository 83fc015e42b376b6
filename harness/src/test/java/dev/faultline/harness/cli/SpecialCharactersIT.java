package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.HarnessProcess.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a directory whose name is shell code, with programs that print escape sequences. */
class SpecialCharactersIT {

  private static final String CONTROL = "[\\p{Cc}&&[^\\t\\n]]";

  @TempDir Path parent;
  private Path here;

  @BeforeEach
  void createDirectory() throws IOException {
    here = Files.createDirectory(parent.toRealPath().resolve("my $(touch x) 'store'"));
  }

  @AfterEach
  void theNameWasNeitherExecutedNorSplit() {
    assertThat(here.resolve("x")).doesNotExist();
    assertThat(parent.resolve("my")).doesNotExist();
  }

  private Ended run(String options) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(HarnessProcess.JVM);
    words.addAll(List.of(("run --nodes 1 " + options).split(" ")));
    Path screen = parent.resolve("screen");
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .directory(here.toFile())
            .redirectErrorStream(true)
            .redirectOutput(screen.toFile());
    builder.environment().put("FAULTLINE_STATE", here.resolve("state").toString());
    return new Ended(builder.start().waitFor(), Files.readString(screen));
  }

  @Tag("nightly")
  @Test
  void theBundledServerRuns() throws Exception {
    Ended ended = run("--duration 2s --faults none");
    assertThat(ended.status()).as(ended.screen()).isZero();
  }

  @Tag("nightly")
  @Test
  void pathsReachShellsIntactAndEscapeSequencesReachNeitherScreenNorSummary() throws Exception {
    Files.writeString(
        here.resolve("store.yaml"),
        """
        name: store
        program: [sh, -c, 'exec {java} -m jdk.httpserver -b 127.0.0.1 -p {client.port} -d {data}']
        peers: direct
        api: none
        faults:
          tidy: {begin: "printf '[%s]\\\\n' {here}/cache {data}/wal >words.txt"}
        """);
    Path command = Files.createDirectory(here.resolve("tests")).resolve("serial_driver_print");
    Files.writeString(
        command,
        """
        #!/bin/sh
        until [ -s ../words.txt ]; do sleep 0.1; done
        printf 'before\\033[2J\\033]0;title\\007\\302\\233\\010after\\n'
        exit 1
        """);
    assertThat(command.toFile().setExecutable(true)).isTrue();

    Ended ended =
        run(
            "--system store.yaml --commands tests --faults tidy --every 1s --fault-duration 500ms --duration 5s");

    assertThat(ended.status()).as(ended.screen()).isEqualTo(1);
    Path run = here.resolve("results/runs/latest").toRealPath();
    assertThat(here.resolve("words.txt"))
        .hasContent("[%s/cache]\n[%s/data/n1/wal]".formatted(here, run));
    assertThat(List.of(ended.screen(), Files.readString(run.resolve("summary.md"))))
        .allSatisfy(
            text -> assertThat(text).contains("before\\u001b[2J").doesNotContainPattern(CONTROL));
  }
}
