package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Rebuilds a C store in place from night to night. Each of its {@code -D} flags adds a bug. */
abstract class NightlyStoreFixture {
  @TempDir Path directory;

  @BeforeEach
  void copyTheStore() throws IOException {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    for (String name :
        List.of("kv.c", "kv.yaml", "nightly.yaml", "pause.yaml", "full.yaml", "busy.yaml")) {
      Files.copy(Path.of("src/test/resources/nights", name), directory.resolve(name));
    }
  }

  String night(String flags, int seed, int status) throws Exception {
    compile(flags);
    return faultline(status, "campaign nightly.yaml --seed=" + seed);
  }

  Path offeredRun() throws IOException {
    return directory.resolve(
        Files.readString(directory.resolve("output"))
            .replaceFirst("(?s).* explain (\\S+).*", "$1"));
  }

  void compile(String flags) throws Exception {
    assertThat(start(List.of(("cc -w -O1 -pthread -o kv kv.c " + flags).split(" "))).waitFor())
        .isZero();
  }

  /** Returns the output, with single blanks between its words. */
  String faultline(int status, String words) throws Exception {
    int actual = start(command(words)).waitFor();
    String output = Files.readString(directory.resolve("output"));
    assertThat(actual).as("%s", output).isEqualTo(status);
    return output.replaceAll("\\s+", " ");
  }

  static List<String> command(String words) {
    List<String> command = new ArrayList<>(HarnessProcess.JVM);
    command.addAll(List.of(words.split(" ")));
    return command;
  }

  Process start(List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("output").toFile())
        .start();
  }
}
