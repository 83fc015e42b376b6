package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.nemeses.plan.FailpointText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code failpoints.c}, which makes three writes and syncs, and then renames its file. */
class FailpointsIT {

  @TempDir private static Path build;
  @TempDir private Path folder;

  private final List<LinuxNode> nodes = new ArrayList<>();
  private final List<NodeEvent> events = new ArrayList<>();

  /** A node that would crash stays frozen, which ends the simulation. */
  private final CallSites sites =
      new CallSites(
          new VirtualScheduler(),
          new CallSites.Nodes() {
            @Override
            public boolean contains(String name) {
              return true;
            }

            @Override
            public void freeze(String node) {
              nodes.getLast().pause();
            }

            @Override
            public void crash(String node, boolean losesPower) {}
          });

  @BeforeAll
  static void compile() throws IOException, InterruptedException {
    ConformanceIT.compile(build, "failpoints");
  }

  /** Returns the output. A stalled thread is released when the other one exits. */
  private List<String> run() throws IOException {
    Path program = folder.resolve("failpoints");
    if (!Files.exists(program)) {
      Files.copy(build.resolve("failpoints"), program);
    }
    OneProgram result =
        OneProgram.run(
            folder,
            node -> {
              nodes.add(node);
              node.reportCallsTo(sites);
            },
            event -> {
              events.add(event);
              if (event instanceof NodeEvent.SyscallReturned called
                  && called.call().startsWith("exit(")) {
                sites.disarm("p1");
              }
            },
            program.toString());
    return result.output().lines().toList();
  }

  private List<String> run(String failpoint) throws IOException {
    sites.setCounting(true);
    var _ = sites.arm("p1", FailpointText.parse(failpoint).failpoint(), List.of("n1"));
    return run();
  }

  @Test
  void countingFindsEachSiteAndDoesNotChangeTheRun() throws IOException {
    run();
    List<NodeEvent> uncounted = List.copyOf(events);
    events.clear();
    Files.delete(folder.resolve("done"));

    sites.setCounting(true);
    run();

    assertThat(events).isEqualTo(uncounted);
    assertThat(sites.counts())
        .map(each -> each.site().name().toString().replaceFirst("@.*", " ") + each.total())
        .containsExactly(
            "create:log.N:main 1",
            "rename:done:main 1",
            "fsync:log.N:main/append 3",
            "write:log.N:main/append 3");
  }

  @ParameterizedTest
  @CsvSource({
    "crash before write:log.N call 2, log.1, 1, fsync 1: ok",
    "crash after write:log.N call 2, log.1, 12, fsync 1: ok",
    "crash during write:log.N call 2, log.1, 1, fsync 1: ok",
    "crash during fsync:*:append call 3, log.1, 123, write 3: ok",
    "crash after fsync call 2, log.1, 12, write 2: ok",
    "crash before rename, log.1, 123, fsync 3: ok",
    "crash after rename, done, 123, fsync 3: ok"
  })
  void aCrashStopsTheProgramExactlyAtTheCall(
      String failpoint, String file, String contents, String lastLine) throws IOException {
    assertThat(run(failpoint)).endsWith(lastLine);
    assertThat(folder.resolve(file)).hasContent(contents);
  }

  @ParameterizedTest
  @CsvSource({
    "error before write:log.N call 2, write 2: No space left on device, done, 13",
    "error before fsync, fsync 1: Input/output error, done, 123",
    "error during fsync call 2, fsync 2: Input/output error, done, 123",
    "error after fsync call 3, fsync 3: Input/output error, done, 123",
    "error before rename, rename 0: Input/output error, log.1, 123"
  })
  void anErrorFailsOnlyOneCall(String failpoint, String line, String file, String contents)
      throws IOException {
    assertThat(run(failpoint))
        .filteredOn(each -> !each.endsWith("ok"))
        .containsExactly(line, "tick");
    assertThat(folder.resolve(file)).hasContent(contents);
    assertThat(nodes.getLast().disk().hasReturnedError()).as("an exit is excused").isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "stall before write call 2, write 2",
    "stall after write call 2, write 2",
    "stall during fsync, fsync 1",
    "power-loss during fsync, fsync 1", // Disarmed before the power fails.
    "stall after fsync call 3, fsync 3",
    "stall after rename, rename 0"
  })
  void aStallBlocksOnlyTheCallingThread(String failpoint, String call) throws IOException {
    assertThat(run(failpoint)).hasSize(8).containsSequence("tick", call + ": ok");
    assertThat(folder.resolve("done")).hasContent("123");
  }

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({"g++ -O2 -pthread, journal.cc", "rustc -O, journal.rs"})
  void selectsCallsByTheirCxxOrRustFunctions(String compiler, String source) throws Exception {
    List<String> command = new ArrayList<>(List.of(compiler.split(" ")));
    command.addAll(List.of("-o", folder.resolve("failpoints").toString()));
    command.add(ConformanceIT.copy(folder, source).toString());
    ConformanceIT.build(new ProcessBuilder(command));

    assertThat(run("error before fsync:log:journal.serve/Log.commit call 2"))
        .containsExactly("committed", "failed", "committed");
    assertThat(sites.counts())
        .map(each -> each.site().name().toString().replaceFirst("@.*", ""))
        .contains("fsync:log:journal.serve/Log.commit");
  }

  @ParameterizedTest
  @CsvSource({"conv=fsync", "oflag=dsync"})
  void aCrashInsideAWriteWaitsForOneThatCrossesAPage(String sync) throws IOException {
    sites.setCounting(true);
    var _ =
        sites.arm("p1", FailpointText.parse("crash inside write:wal").failpoint(), List.of("n1"));
    Path log = folder.resolve("wal");
    OneProgram.run(
        folder,
        node -> {
          nodes.add(node);
          node.reportCallsTo(sites);
        },
        events::add,
        "dd",
        "if=/dev/zero",
        "of=" + log,
        "bs=1000",
        "count=9",
        sync);
    assertThat(log).hasSize(4096);
  }
}
