package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Nodes;
import dev.faultline.harness.system.machine.LocalCommand;
import dev.faultline.nemeses.fault.Reach;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faults that a system's file describes, with real commands and a server that notes requests. */
class FileDefinedFaultTest {

  @TempDir Path directory;

  private FaultProvider fault(String said) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("db.yaml"),
            "name: db\nprogram: sh\npeers: direct\nfaults:\n  broken: " + said + "\n");
    return SystemFile.read(file, getClass().getClassLoader()).faults().getFirst();
  }

  private static FaultedNode node(boolean runs, int port) {
    NodeAddresses second = Nodes.second(Optional.empty());
    Map<String, InetSocketAddress> clients =
        Map.of("n2", new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return new FaultedNode(
        second.seenAt(clients, Optional.empty()),
        runs ? Map.of("pid", "4711") : Map.of(),
        runs,
        Optional.empty());
  }

  @Test
  void aCommandIsReadByAShellInTheFolderOfTheFile() throws Exception {
    FaultProvider fault =
        fault(
            "{begin: \"for i in 1 2; do echo {node} {pid} $i ${PATH:+at home} >>told; done\", end:"
                + " rm told, probe: test -s told}");
    FaultedNode node = node(true, 1);
    fault.begin(node);
    assertThat(directory.resolve("told")).hasContent("n2 4711 1 at home\nn2 4711 2 at home");
    assertThat(fault.hasEffect(node)).contains(true);
    fault.end(node);
    assertThat(directory.resolve("told")).doesNotExist();
    assertThatThrownBy(() -> fault.hasEffect(node)).hasMessageContaining("'test -s told' failed");
    assertThat(fault.reach()).isEqualTo(Reach.NODE);
    fault.begin(node);
    new LocalCommand(fault.endAfterCrash(node), Path.of("/")).run();
    assertThat(directory.resolve("told")).doesNotExist();
  }

  @Test
  void aListIsACommandWithoutAShell() throws Exception {
    FaultProvider fault = fault("{begin: [touch, \"{here}/$HOME *\"]}");
    fault.begin(node(true, 1));
    assertThat(directory.resolve("$HOME *")).exists();
    assertThat(fault.hasEffect(node(true, 1))).isEmpty();
  }

  @Test
  void backgroundProcessesOfACommandAreNotAwaited() throws Exception {
    FaultProvider fault =
        fault("{begin: \"sleep 60 & echo $! >child\", end: \"kill $(cat child)\"}");
    fault.begin(node(true, 1));
    long child = Long.parseLong(Files.readString(directory.resolve("child")).strip());
    assertThat(ProcessHandle.of(child)).isPresent();
    fault.end(node(true, 1));
  }

  @Test
  void aCommandThatFailsSaysWhatItPrinted() throws Exception {
    FaultProvider fault = fault("{begin: \"echo no such pod; exit 3\"}");
    assertThatThrownBy(() -> fault.begin(node(true, 1)))
        .hasMessage("'echo no such pod; exit 3' failed with exit code 3: no such pod");
  }

  @Test
  void aFaultOnAProcessEndsWithThatProcess() throws Exception {
    FaultProvider fault = fault("{begin: \"kill -STOP {pid}\", end: \"kill -CONT {pid}\"}");
    fault.end(node(false, 1));
    assertThatThrownBy(() -> fault.begin(node(false, 1))).hasMessage("n2 is not running");
    assertThat(fault.endAfterCrash(node(true, 1))).isEmpty();
    assertThat(fault.refusal("process")).isEmpty();
    assertThat(fault.refusal("docker").orElseThrow()).contains("{pid}", "use {container}");
    assertThat(fault.refusal("simulated").orElseThrow()).contains("a command");
  }

  @Test
  void aRequestGoesToThePortForClients() throws Exception {
    List<String> asked = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String body =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body);
          byte[] answer = "state: running".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(
              exchange.getRequestMethod().equals("DELETE") ? 404 : 200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    server.start();
    try {
      FaultedNode node = node(true, server.getAddress().getPort());
      FaultProvider fault =
          fault(
              "{on: cluster, begin: 'POST /backup {\"by\": \"{node}\"}', end: DELETE /backup,"
                  + " probe: GET /backup, shows: running}");
      fault.begin(node);
      assertThat(fault.hasEffect(node)).contains(true);
      fault.end(node); // It is not there any more.
      assertThat(asked)
          .containsExactly("POST /backup {\"by\": \"n2\"}", "GET /backup ", "DELETE /backup ");
      assertThat(fault.refusal("simulated")).isEmpty();
      assertThat(fault.reach()).isEqualTo(Reach.CLUSTER);
      FaultProvider byPid =
          fault("{begin: 'POST /dump/{pid} pid={pid}', end: 'DELETE /dump/{pid}'}");
      byPid.begin(node);
      byPid.end(node(false, 1));
      assertThat(asked).endsWith("POST /dump/4711 pid=4711");
      assertThat(byPid.refusal("process")).isEmpty();
      assertThat(byPid.refusal("ssh").orElseThrow()).contains("{pid}", "use {host}");
      assertThat(byPid.refusal("simulated").orElseThrow()).contains("{pid}");
      FaultProvider refused = fault("{begin: DELETE /backup}");
      assertThatThrownBy(() -> refused.begin(node))
          .hasMessageContaining("/backup returned HTTP 404 state: running");
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{end: rm x} | 'begin' is missing: give the command that injects the fault",
        "{begin: x, on: nods} | 'nods' is not one of node, nodes, cluster; did you mean 'node'?",
        "{begin: x, stop: y} | unknown key 'stop'",
        "{begin: x, probe: down} | 'probe: down' requires 'heals: restart'",
        "{begin: x, shows: y} | 'shows' requires a 'probe'",
        "{begin: 'kill {pdi}'} | unknown variable '{pdi}'; did you mean 'pid'?",
        "x | a fault must be a mapping of 'key: value' pairs"
      })
  void mistakesAreReportedWithTheirPosition(String said, String why) {
    assertThatThrownBy(() -> fault(said))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("db.yaml:5:")
        .hasMessageContaining(why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '`',
      value = {
        "ssh # rm -f {data}/wal # true",
        "ssh # [rm, '{data}/wal'] # true",
        "ssh # ssh {host} sync && rm {data}/wal # true",
        "ssh # ssh {host} echo x >{data}/wal # true",
        "ssh # ssh {host} rm {data}/wal # false",
        "ssh # ssh {host} 'sync && echo x >{data}/wal' 2>&1 # false",
        "ssh # ssh {host} \"sync; rm {data}/wal\" # false",
        "ssh # ssh {node} rm {data}/wal # false",
        "ssh # [./wipe, '{host}', '{data}'] # false",
        "docker # docker exec {container} true; rm {data}/wal # true",
        "docker # docker exec {container} sh -c 'true; rm {data}/wal' # false",
        "process # rm -f {data}/wal # false"
      })
  void aRemoteDataPathMustNotBeUsedOnThisMachine(String cluster, String command, boolean refused)
      throws IOException {
    Optional<String> refusal = fault("\n    begin: " + command).refusal(cluster);
    assertThat(refusal.filter(reason -> reason.contains("runs on this machine")).isPresent())
        .isEqualTo(refused);
    assertThat(refusal.isPresent()).isEqualTo(refused);
  }

  @ParameterizedTest
  @CsvSource({"kill", "Stop", "a b"})
  void aNameIsSmallAndNoneOfOurs(String name) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("db.yaml"),
            "name: db\nprogram: sh\npeers: direct\nfaults: {'" + name + "': {begin: x}}\n");
    assertThatThrownBy(() -> SystemFile.read(file, getClass().getClassLoader()))
        .hasMessageContaining("'" + name + "' is not a valid fault name");
  }
}
