package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that C programs print the same on the real kernel and in the simulator. Each program
 * exercises one group of system calls.
 */
class ConformanceIT {

  private static final long LIMIT_SECONDS = 60;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "futex",
        "memory",
        "processes",
        "signals",
        "stops",
        "time",
        "sockets",
        "epoll",
        "datagrams",
        "polls",
        "counters",
        "locals",
        "signalfd",
        "pipes",
        "closing",
        "inotify",
        "interfaces",
        "files",
        "locks",
        "transfers",
        "threads",
        "shared",
        "chance"
      })
  void theSimulatorMatchesTheKernel(String name) throws IOException, InterruptedException {
    Path program = compile(name);
    Path expected = folder.resolve("expected");
    Process real =
        new ProcessBuilder(program.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(expected.toFile())
            .start();
    assertThat(real.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();

    OneProgram simulated = OneProgram.run(folder, 1, program.toString());

    assertThat(simulated.output()).isEqualTo(Files.readString(expected));
    assertThat(simulated.status()).isEqualTo(real.exitValue() << 8);
  }

  private static Path copy(Path folder, String name) throws IOException {
    Path copy = folder.resolve(name);
    try (InputStream resource =
        Objects.requireNonNull(ConformanceIT.class.getResourceAsStream("/programs/" + name))) {
      Files.copy(resource, copy);
    }
    return copy;
  }

  @Test
  void aBusyWaitingThreadIsPreempted() throws IOException, InterruptedException {
    OneProgram simulated = OneProgram.run(folder, 1, compile("loop").toString());
    assertThat(simulated.output())
        .contains("preempted a thread that was busy-waiting", "the other one ran");
    assertThat(simulated.status()).isZero();
  }

  @Test
  void rdtscReturnsVirtualTime() throws IOException, InterruptedException {
    String program = compile("tsc").toString();
    OneProgram first = OneProgram.run(folder, 1, program);
    assertThat(first.output()).contains("a sleep of a second: 1\n");
    assertThat(OneProgram.run(folder, 1, program)).isEqualTo(first);
  }

  private Path compile(String name) throws IOException, InterruptedException {
    return compile(folder, name);
  }

  /** Compiles a program from the test resources into {@code folder}. */
  static Path compile(Path folder, String name) throws IOException, InterruptedException {
    Path source = copy(folder, name + ".c");
    copy(folder, "show.h");
    Path program = folder.resolve(name);
    try {
      Process compiler =
          new ProcessBuilder(
                  "cc", "-w", "-o", program.toString(), source.toString(), "-lpthread", "-lrt")
              .inheritIO()
              .start();
      assertThat(compiler.waitFor()).isZero();
    } catch (IOException e) {
      assumeTrue(false, "there is no C compiler (cc) here: " + e.getMessage());
    }
    return program;
  }
}
