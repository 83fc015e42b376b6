package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.system.NodeWatch;
import dev.faultline.nemeses.ClockState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that C programs print the same on the real kernel and in the simulator. Each program
 * exercises one group of system calls.
 */
class ConformanceIT {

  private static final long LIMIT_SECONDS = 60;

  /** The number of schedules under which each program runs. */
  private static final int SEEDS = Integer.getInteger("conformance.seeds", 4);

  @TempDir private Path folder;

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "futex",
        "memory",
        "processes",
        "signals",
        "suspend",
        "stops",
        "time",
        "cputimers",
        "sockets",
        "epoll",
        "datagrams",
        "polls",
        "counters",
        "locals",
        "signalfd",
        "pipes",
        "fifos",
        "closing",
        "settings",
        "ancillary",
        "fdlinks",
        "deep",
        "descriptors",
        "inotify",
        "interfaces",
        "files",
        "locks",
        "aio",
        "transfers",
        "threads",
        "shared",
        "realtime",
        "mutexes",
        "semaphores",
        "pidfd",
        "sigio",
        "attributes",
        "proc",
        "chance"
      })
  void theSimulatorMatchesTheKernel(String name) throws IOException, InterruptedException {
    assertConforms(compile(name));
  }

  /** Not compared with the kernel, because the first process of a container may not reap. */
  @Tag("nightly")
  @Test
  void anOrphanDisappearsWhenItExits() throws IOException {
    String script =
        """
        orphan=$(sleep 2 >/dev/null & echo $!)
        kill -0 $orphan && echo running
        sleep 3
        kill -0 $orphan 2>/dev/null || echo gone
        """;

    assertThat(OneProgram.run(folder, 1, "/bin/sh", "-c", script).output())
        .isEqualTo("running\ngone\n");
  }

  @Tag("nightly")
  @Test
  void theFastPathForGoMatchesTheKernel() throws IOException, InterruptedException {
    Path program = compileGo("fastpath");

    assertConforms(program);

    List<String> events = new ArrayList<>();
    OneProgram.run(folder, 1, event -> events.add(event.toString()), program.toString());
    assertThat(events).anyMatch(event -> event.matches(".*write\\(.*\\) without a stop = .*"));
  }

  @Tag("nightly")
  @Test
  void aProgramThatWasJustWrittenCanBeExecuted() throws IOException {
    String script = "cp /bin/echo a; ./a dirty; cp /bin/echo b; sync b; ./b synced";

    assertThat(OneProgram.run(folder, 1, "/bin/sh", "-c", script).output())
        .isEqualTo("dirty\nsynced\n");
  }

  @Tag("nightly")
  @Test
  void lazyBindingFitsOnASmallSignalStack() throws IOException, InterruptedException {
    assertConforms(compile("altstack"));
  }

  /** Runs a program on the kernel, and then with several schedules, each in an empty directory. */
  private void assertConforms(Path program) throws IOException, InterruptedException {
    Path expected = folder.resolve("expected");
    Process real =
        new ProcessBuilder(program.toString())
            .directory(Files.createDirectory(folder.resolve("real")).toFile())
            .redirectErrorStream(true)
            .redirectOutput(expected.toFile())
            .start();
    assertThat(real.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();

    for (long seed = 1; seed <= SEEDS; seed++) {
      OneProgram simulated =
          OneProgram.run(
              Files.createDirectory(folder.resolve("seed" + seed)), seed, program.toString());

      assertThat(simulated.output().replaceAll("\\[simulation: .* has no effect]\n", ""))
          .as("seed %d", seed)
          .isEqualTo(Files.readString(expected));
      assertThat(simulated.status()).as("seed %d", seed).isEqualTo(real.exitValue() << 8);
    }
  }

  /** A test must not set the host's clock, so the expected times come from clock_settime(2). */
  @ParameterizedTest
  @CsvSource({"-5, 150", "4, 60", "3600, 20"})
  void absoluteWaitsFollowTheRealtimeClockWhenItIsSet(int jumpSeconds, int endTenths)
      throws Exception {
    var jump = Map.of(Duration.ofSeconds(2), ClockState.offsetBy(Duration.ofSeconds(jumpSeconds)));
    var options = new OneProgram.Options(HostCheck.require(), List.of(), false, jump);

    OneProgram waits =
        OneProgram.run(folder, 1, NodeWatch.NONE, options, compile("realtime").toString(), "100");

    assertThat(waits.output())
        .isEqualTo(
            """
            sleep_until: Success after %1$d
            semaphore: Connection timed out after %1$d
            condition: Connection timed out after %1$d
            timerfd_until: Success after %1$d
            timer_until: Success after %1$d
            sleep_for: Success after 100
            timerfd_for: Success after 100
            timer_for: Success after 100
            timerfd_cancel: Operation canceled after 20
            """
                .formatted(endTenths));
  }

  static Path copy(Path folder, String name) throws IOException {
    Path copy = folder.resolve(name);
    try (InputStream resource =
        Objects.requireNonNull(ConformanceIT.class.getResourceAsStream("/programs/" + name))) {
      Files.copy(resource, copy);
    }
    return copy;
  }

  @Test
  @Tag("nightly")
  void aPowerLossUndoesOnlyAsynchronousWritesThatWereNotSynced() throws Exception {
    String program = compile("aio").toString();
    Path data = Files.createDirectory(folder.resolve("data"));
    var options =
        new OneProgram.Options(
            HostCheck.require(), List.of(Path.of(program)), /* losesPower= */ true);

    OneProgram.run(data, 1, NodeWatch.NONE, options, program);

    assertThat(data.resolve("log")).hasContent("synced");
  }

  @ParameterizedTest
  @ValueSource(strings = {"load", "call", "exchange", "backoff", "gettimeofday", "time"})
  @Tag("nightly")
  void aSpinningThreadIsPreemptedDeterministically(String loop) throws Exception {
    String program = compile("loop").toString();

    OneProgram first = OneProgram.run(folder, 1, program, loop);

    assertThat(first.output())
        .contains("flag 1, ", "SIGTRAP blocked 1")
        .doesNotContain("reproducible");
    assertThat(first.time()).isBetween(Duration.ofMillis(100), Duration.ofMillis(200));
    assertThat(OneProgram.run(folder, 1, program, loop)).isEqualTo(first);
  }

  @Test
  @Tag("nightly")
  void aLongComputationIsNotPreempted() throws Exception {
    assertThat(OneProgram.run(folder, 1, compile("loop").toString(), "compute").output())
        .startsWith("flag 0, ");
  }

  @Test
  @Tag("nightly")
  void aLoopThatChangesMemoryIsPreemptedWithAWarning() throws Exception {
    assertThat(OneProgram.run(folder, 1, compile("loop").toString(), "count").output())
        .contains("preempted a thread that was busy-waiting", "flag 1, ");
  }

  @Tag("nightly")
  @Test
  void goroutinesThatNeverBlockArePreempted() throws Exception {
    String program = compileGo("preemption").toString();

    OneProgram first = OneProgram.run(folder, 1, program);

    assertThat(first.output().lines())
        .hasSize(5)
        .allMatch(line -> Integer.parseInt(line.replaceAll("\\D", "")) < 1_000);
    assertThat(OneProgram.run(folder, 1, program)).isEqualTo(first);
  }

  @Tag("nightly")
  @Test
  void pollingAdvancesTimeInGrowingSteps() throws IOException, InterruptedException {
    AtomicInteger calls = new AtomicInteger();

    OneProgram loops =
        OneProgram.run(
            folder, 1, _ -> calls.incrementAndGet(), compile("polling").toString(), "1000");

    assertThat(loops.output()).endsWith("loop 4 ended\n");
    assertThat(loops.time()).isBetween(Duration.ofMillis(5_000), Duration.ofMillis(5_010));
    assertThat(calls).hasValueLessThan(20_000);
  }

  @Test
  void eachRefusedFeatureIsLoggedOnce() throws IOException, InterruptedException {
    assertThat(OneProgram.run(folder, 1, compile("refused").toString()).output())
        .isEqualTo(
            """
            [simulation: the simulator does not provide the system call io_uring_setup]
            io_uring_setup: Function not implemented
            io_uring_setup: Function not implemented
            [simulation: the simulator does not provide the system call userfaultfd]
            userfaultfd: Function not implemented
            [simulation: the simulator does not provide priority-inheritance futexes]
            futex: Function not implemented
            [simulation: the simulator does not provide IP sockets of type 1 with protocol 132]
            socket: Protocol not supported
            [simulation: the simulator does not provide socket option 60 of level 1]
            setsockopt: Protocol not available
            isatty: Inappropriate ioctl for device
            [simulation: the simulator does not provide ioctl request 0x8954]
            ioctl: Inappropriate ioctl for device
            [simulation: the simulator does not provide netlink requests of type 30]
            [simulation: SO_KEEPALIVE has no effect]
            [simulation: the simulator does not provide pseudo-terminals]
            posix_openpt: No such device
            """);
  }

  @Test
  void aRefusalExplainsACrashOnlyUntilTheProgramHasServedRequests() throws Exception {
    String program = compile("probe").toString();
    assertThat(OneProgram.run(folder, 1, program, "0").possibleCause())
        .isEqualTo("the system call io_uring_setup");
    assertThat(OneProgram.run(folder, 1, program, "50").possibleCause()).isNull();
  }

  @Tag("nightly")
  @Test
  void rdtscReturnsVirtualTime() throws IOException, InterruptedException {
    String program = compile("tsc").toString();
    OneProgram first = OneProgram.run(folder, 1, program);
    assertThat(first.output())
        .contains(
            "compiled: a second has 1000 million ticks",
            "generated rdtscp: a second has 1000 million ticks",
            "generated rdtsc: a second has 1000 million ticks")
        .doesNotContain("busy-waiting");
    assertThat(OneProgram.run(folder, 1, program)).isEqualTo(first);
  }

  @Tag("nightly")
  @Test
  void theSeedDeterminesRdrandAndRdseed() throws IOException, InterruptedException {
    String program = compile("rdrand").toString();
    String library = program + ".so";
    build(new ProcessBuilder("cc", "-w", "-shared", "-fPIC", "-o", library, program + ".c"));

    OneProgram first = OneProgram.run(folder, 1, program, library);

    String effects = ": carry 111, upper bits 0 ffffffffffff, constant 1122f0c70f483344";
    assertThat(first.output())
        .contains("executable" + effects, "library" + effects)
        .doesNotContain("reproducible");
    assertThat(OneProgram.run(folder, 1, program, library)).isEqualTo(first);
    assertThat(
            OneProgram.run(folder, 2, program, library)
                .output()
                .lines()
                .filter(line -> !line.contains("carry")))
        .hasSize(3)
        .noneMatch(first.output()::contains);
    assertThat(OneProgram.run(folder, 1, program).output())
        .contains("generated code contains rdrand or rdseed; this run may not be reproducible");
  }

  private Path compileGo(String name) throws IOException, InterruptedException {
    Path program = folder.resolve(name);
    ProcessBuilder go =
        new ProcessBuilder(
            "go", "build", "-o", program.toString(), copy(folder, name + ".go").toString());
    go.environment().put("CGO_ENABLED", "0");
    go.environment().put("GOTOOLCHAIN", "local");
    build(go);
    return program;
  }

  private Path compile(String name) throws IOException, InterruptedException {
    return compile(folder, name);
  }

  /** Compiles a program from the test resources into {@code folder}. */
  static Path compile(Path folder, String name) throws IOException, InterruptedException {
    Path source = copy(folder, name + ".c");
    copy(folder, "show.h");
    Path program = folder.resolve(name);
    build(
        new ProcessBuilder(
            "cc", "-w", "-o", program.toString(), source.toString(), "-lpthread", "-lrt"));
    return program;
  }

  /** Runs a compiler, or skips the test if it is not installed. */
  static void build(ProcessBuilder compiler) throws InterruptedException {
    try {
      assertThat(compiler.inheritIO().start().waitFor()).isZero();
    } catch (IOException e) {
      assumeTrue(false, compiler.command().getFirst() + " is not installed: " + e.getMessage());
    }
  }
}
