package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the confinement of simulated Linux programs through the command line. */
@Tag("nightly")
class SimulatedConfinementIT {

  @TempDir private Path directory;

  @Test
  void nodesReadTheirSystemDirectoryButWriteOnlyToTheirOwn() throws Exception {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    Path precious = Files.writeString(directory.resolve("precious"), "kept\n").toRealPath();
    Path leftover = Path.of("/tmp", directory.getFileName() + ".left");
    Path script =
        Files.writeString(
            directory.resolve("node.sh"),
            """
            #!/bin/sh
            for file in "$2" "${HOME:-.}/left"; do echo line >> "$file"; done
            echo "lines: $(cat "$2" "${HOME:-.}/left" | wc -l), $(cat "$1")"
            sleep 1
            echo changed >> "$1" || exit 7
            """);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    Path system =
        Files.writeString(
            directory.resolve("system.yaml"),
            """
            name: writer
            program: ./node.sh
            arguments: ["{here}/precious", "%s"]
            peers: direct
            http:
              read: GET /{key}
              write: PUT /{key}?{value}
            run: {nodes: 2, cas: 0}
            """
                .formatted(leftover));
    Path runs = directory.resolve("runs");
    Path screen = directory.resolve("screen.txt");
    List<String> command = new ArrayList<>(HarnessProcess.JVM);
    command.addAll(List.of("run", "--cluster=simulated", "--system=" + system, "--faults=none"));
    command.addAll(List.of("--duration=1s", "--seed=1", "--progress=none", "--out=" + runs));

    try {
      new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(screen.toFile())
          .start()
          .waitFor();

      assertThat(precious).hasContent("kept");
      assertThat(leftover).doesNotExist();
      assertThat(Files.readString(screen).replaceAll("\\s+", " "))
          .contains(
              "exited with code 7",
              "write access to " + precious,
              "Its log ends with:",
              "lines: 2, kept |");
      try (Stream<Path> files = Files.walk(runs)) {
        assertThat(
                files.filter(file -> file.endsWith("n1/node.log") || file.endsWith("n2/node.log")))
            .hasSize(2)
            .allSatisfy(log -> assertThat(log).content().contains("lines: 2, kept"));
      }
    } finally {
      Files.deleteIfExists(leftover);
    }
  }
}
