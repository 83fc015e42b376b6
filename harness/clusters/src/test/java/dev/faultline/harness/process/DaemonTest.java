package dev.faultline.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.Loopback;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.ledger.OrphanSweeper;
import dev.faultline.harness.ledger.ProcessTable;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.machine.LocalCommand;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Daemons that fork twice, start a session and clear their environment do not outlive a run. */
class DaemonTest {

  @TempDir Path directory;
  private RunLedger ledger;
  private int port;
  private final List<ProcessHandle> daemons = new ArrayList<>();
  private final List<NodeProcess> nodes = new ArrayList<>();
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();

  @BeforeEach
  void open() throws IOException {
    ledger = RunLedger.open(directory.resolve("ledgers"), "run");
    assumeTrue(new Program("prlimit", "").onPath().isPresent());
  }

  @AfterEach
  void close() throws IOException {
    for (NodeProcess node : nodes) {
      node.kill();
    }
    daemons.forEach(ProcessHandle::destroyForcibly);
    ledger.close();
  }

  /**
   * Returns a shell command that starts a daemon, which writes its pid to the file {@code name}.
   */
  private String startDaemon(String name) {
    return "(setsid env -i /bin/sh -c 'echo $$ >\"$0\"; exec sleep 600' '%s' >/dev/null 2>&1 &)"
        .formatted(directory.resolve(name));
  }

  private long daemon(String name) throws IOException {
    Path file = directory.resolve(name);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(file) && Files.readString(file).endsWith("\n"));
    long pid = Long.parseLong(Files.readString(file).strip());
    daemons.add(ProcessHandle.of(pid).orElseThrow());
    return pid;
  }

  private NodeProcess start(String name, String afterwards) throws IOException {
    NodeProcess.StartConfig start =
        new NodeProcess.StartConfig(
            Launch.of(List.of("sh", "-c", startDaemon(name) + afterwards)), null);
    NodeProcess node =
        new NodeProcess(
            name,
            port,
            start,
            _ -> start,
            NodeDisk.plainDirectory(directory.resolve("data")),
            directory.resolve(name + ".log"),
            ledger,
            exit::complete);
    nodes.add(node);
    node.start();
    return node;
  }

  @Test
  void aDaemonIsKilledAfterItsNodeHasFailed() throws IOException {
    NodeProcess node = start("n1", "; exit 3");
    long daemon = daemon("n1");
    assertThat(exit.join()).isEqualTo(3);
    node.shutDown();
    assertThat(ProcessTable.hasExited(daemon)).isTrue();
  }

  @Test
  void aNodeThatDaemonizesIsPausedKilledAndRestarted() throws IOException {
    NodeProcess node = start("n1", "");
    long daemon = daemon("n1");
    await().until(() -> node.pid().equals(Optional.of(daemon)));
    assertThat(node.condition()).isEqualTo(NodeCondition.RUNNING);
    node.pause();
    assertThat(ProcessTable.isStopped(daemon)).isTrue();
    assertThat(node.condition()).isEqualTo(NodeCondition.PAUSED);
    node.resume();
    await().until(() -> node.condition() == NodeCondition.RUNNING);
    node.kill();
    assertThat(ProcessTable.hasExited(daemon)).isTrue();
    assertThat(node.condition()).isEqualTo(NodeCondition.DOWN);
    Files.delete(directory.resolve("n1"));
    node.start();
    assertThat(daemon("n1")).isNotEqualTo(daemon);
    assertThat(exit).isNotDone();
  }

  @Test
  void theExitOfADaemonIsReported() throws IOException {
    NodeProcess node = start("n1", "");
    long daemon = daemon("n1");
    await().until(() -> node.pid().equals(Optional.of(daemon)));
    daemons.forEach(ProcessHandle::destroyForcibly);
    assertThat(exit.join()).isEqualTo(NodeProgram.UNKNOWN_EXIT_CODE);
    assertThat(node.condition()).isEqualTo(NodeCondition.EXITED);
  }

  @Test
  void listeningPortsAreFound() throws IOException {
    try (ServerSocket server = new ServerSocket()) {
      server.bind(Loopback.at(0));
      port = server.getLocalPort();
      assertThat(ListeningPorts.contains(port)).isTrue();
    }
    assertThat(ListeningPorts.contains(port)).isFalse();
  }

  @Test
  void pauseAndKillReachOnlyTheDaemonOfTheirNode() throws IOException {
    NodeProcess node = start("n1", "; cat");
    start("n2", "; cat");
    long own = daemon("n1");
    long other = daemon("n2");
    node.pause();
    assertThat(ProcessTable.isStopped(own)).isTrue();
    assertThat(ProcessTable.isStopped(other)).isFalse();
    node.kill();
    assertThat(ProcessTable.hasExited(own)).isTrue();
    assertThat(ProcessTable.hasExited(other)).isFalse();
  }

  @Test
  void theDaemonOfATestCommandLivesUntilTheRunEnds() throws IOException {
    Path script =
        Files.writeString(directory.resolve("first_a"), "#!/bin/sh\n" + startDaemon("helper"));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    long daemon;
    try (LocalCommandRunner commands =
        new LocalCommandRunner(directory, Map.of(), directory.resolve("logs"), ledger)) {
      TestCommand command = TestCommand.of("", "first_a").orElseThrow();
      commands.start(command, Map.of()).onExit().toCompletableFuture().join();
      daemon = daemon("helper");
      assertThat(ProcessTable.hasExited(daemon)).isFalse();
    }
    assertThat(ProcessTable.hasExited(daemon)).isTrue();
  }

  @Test
  void theNextRunKillsTheDaemonsOfACrashedRunButNotAServiceThatAFaultRestarted()
      throws IOException {
    NodeProcess node = start("n1", "");
    new LocalCommand(List.of("sh", "-c", startDaemon("service")), directory).run();
    long daemon = daemon("n1");
    long service = daemon("service");
    await().until(() -> node.pid().equals(Optional.of(daemon)));
    Path ledgers = directory.resolve("ledgers");
    OrphanSweeper sweeper = new OrphanSweeper(ledgers, List.of(new ProcessSweeper()));
    assertThat(sweeper.sweep()).isEmpty();

    String entries = Files.readString(ledgers.resolve(ledger.id() + ".ledger"));
    Files.writeString(
        ledgers.resolve("1-crashed.ledger"), entries.replaceFirst("owner .*", "owner 1 0@earlier"));
    assertThat(sweeper.sweep()).containsExactly("n1 (process " + daemon + ")");
    assertThat(ProcessTable.hasExited(daemon)).isTrue();
    assertThat(ProcessTable.hasExited(service)).isFalse();
  }

  @Test
  void aTruncatedMarkerMatchesNoOrdinaryLimit() throws IOException {
    Process stranger =
        new ProcessBuilder("prlimit", "--locks=4611:", "sh", "-c", "echo; cat").start();
    daemons.add(stranger.toHandle());
    assertThat(stranger.inputReader().readLine()).isEmpty();
    assertThat(new ProcessSweeper().sweep(List.of("marked", "4611"))).isEmpty();
    assertThat(stranger.isAlive()).isTrue();
  }
}
