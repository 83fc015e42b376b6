package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance.RejectedException;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Variants;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keys of a system file that describe maintenance and variants. */
class MaintenanceReaderTest {

  @TempDir Path directory;

  private final List<HttpServer> servers = new ArrayList<>();
  private final Map<String, InetSocketAddress> nodes = new LinkedHashMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }

  private SystemDescription read(String keys) throws IOException {
    Path file = directory.resolve("store.yaml");
    Files.writeString(
        file,
        "name: store\nprogram: store\npeers: direct\napi: none\noptions: {sync: always}\n" + keys);
    return SystemFile.read(file, getClass().getClassLoader());
  }

  private FaultProvider operation(String declaration) throws IOException {
    return read("maintenance:\n  task: " + declaration).faults().getFirst();
  }

  /** Starts a node that reports its name at /status, and answers the rest with {@code status}. */
  private void startNode(String name, int status) throws IOException {
    HttpServer server = HttpServer.create(Loopback.at(0), 0);
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          String body =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          requests.add((name + " " + path + " " + body).strip());
          exchange.sendResponseHeaders(path.equals("/status") ? 200 : status, 0);
          exchange
              .getResponseBody()
              .write(
                  ("{\"me\": {\"id\": \"" + name + "\", \"rev\": 7}}")
                      .getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    servers.add(server);
    nodes.put(name, server.getAddress());
  }

  private FaultedNode firstNode() {
    InetSocketAddress own = nodes.values().iterator().next();
    return new FaultedNode(
        new NodeAddresses("n1", own, own, own, own, nodes, Optional.empty(), "/data", nodes),
        Map.of(),
        true,
        Optional.empty());
  }

  @Test
  void aRequestUsesValuesOfThePreviousResponse() throws Exception {
    startNode("n1", 200);
    operation("{requests: [GET /status, 'POST /compact/{/me/rev} {\"by\": \"{/me/id} {sync}\"}']}")
        .begin(firstNode());
    assertThat(requests).containsExactly("n1 /status", "n1 /compact/7 {\"by\": \"n1 always\"}");
  }

  @Test
  void aRequestForAnyNodeIsSentUntilOneAcceptsIt() throws Exception {
    startNode("n1", 400);
    startNode("n2", 200);
    startNode("n3", 200);
    operation("{any-node: true, requests: [GET /status, 'POST /lead/{/me/id}']}")
        .begin(firstNode());
    assertThat(requests).containsExactly("n1 /status", "n1 /lead/n1", "n2 /lead/n1");
  }

  @ParameterizedTest
  @CsvSource({"404, true", "500, true", "503, false"})
  void onlyATimeoutMayHaveTakenEffect(int status, boolean isRejected) throws Exception {
    startNode("n1", status);
    startNode("n2", 200);
    assertThatThrownBy(() -> operation("POST /vacuum").begin(firstNode()))
        .hasMessageContaining("POST /vacuum returned HTTP " + status)
        .matches(failure -> failure instanceof RejectedException == isRejected);
    assertThat(requests).containsExactly("n1 /vacuum");
  }

  @Test
  void aMissingValueEndsTheOperation() throws Exception {
    startNode("n1", 200);
    assertThatThrownBy(
            () -> operation("{requests: [GET /status, 'POST /a/{/me/term}']}").begin(firstNode()))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("no value at /me/term");
    assertThat(requests).containsExactly("n1 /status");
  }

  @Test
  void aCommandRunsOnlyWithRealNodes() throws Exception {
    startNode("n1", 200);
    FaultProvider backup = operation("touch backup-of-{node}");
    backup.begin(firstNode());
    assertThat(directory.resolve("backup-of-n1")).exists();
    assertThat(backup.refusal("process")).isEmpty();
    assertThat(backup.refusal("simulated")).isPresent();
    assertThatThrownBy(() -> operation("exit 1").begin(firstNode()))
        .isInstanceOf(RejectedException.class);
  }

  @Test
  void variantsAreFlagsOptionsOrRunOptions() throws Exception {
    Variants variants =
        read("""
        variants: {--a | --old-a: [1, default], sync: [never], log.size: [4], nodes: [1, 3]}
        snapshot-after: {writes: 50, arguments: [--a=1, sync=never]}
        """)
            .huntVariants();
    assertThat(variants.settings())
        .extracting(each -> each.names() + " " + each.values() + " " + each.isArgument())
        .containsExactly(
            "[--a, --old-a] [1, default] true",
            "[sync] [never] true",
            "[log.size] [4] true",
            "[nodes] [1, 3] false");
    assertThat(variants.snapshotRules())
        .containsExactly(new Variants.SnapshotRule(50, List.of("--a=1", "sync=never")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "maintenance: {kill: POST /a}; not a valid name",
        "maintenance: {a: {description: b}}; needs either 'requests'",
        "maintenance: {a: {requests: POST /a, command: b}}; needs either 'requests'",
        "maintenance: {a: {requests: [vacuum]}}; is not an HTTP request",
        "maintenance: {a: {command: b, any-node: true}}; applies only to 'requests'",
        "maintenance: {a: {requests: 'POST /{pid}'}}; only in a 'command'",
        "maintenance: {a: {sql: vacuum}}; requires a system with 'jdbc'",
        "variants: {--a: []}; has no values",
        "variants: {--a: [one two]}; must be one word",
        "variants: {--a=1: [2]}; not a valid variant",
        "snapshot-after: {writes: many}; must be a number",
        "snapshot-after: [{writes: 5, arguments: [nodes=3]}]; must have the form"
      })
  void mistakesAreReportedWithTheirPosition(String keys, String message) {
    assertThatThrownBy(() -> read(keys))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("store.yaml:6:")
        .hasMessageContaining(message);
  }
}
