package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.RawServer;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.GenerateId;
import dev.faultline.workloads.objects.ListOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpDriverTest {

  static final String FILE =
      """
      name: kv
      program: ./kv
      peers: direct
      api: http
      http:
        read: GET /kv/{key}
        write: 'PUT /kv/{key} {"value": {value}}'
        cas: POST /kv/{key}?expected={expected} {value}
        value: /data/value
        failed: [503]
        headers: {Content-Type: application/json}
      """;

  private final List<String> heard = new ArrayList<>();
  private HttpServer server;
  private int status = 200;
  private String answer = "";
  private String file = FILE;

  @TempDir Path directory;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/kv", this::note);
    server.createContext(
        "/elsewhere",
        exchange -> {
          note(exchange);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void note(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    heard.add((exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body).strip());
    boolean here = exchange.getRequestURI().getPath().startsWith("/kv");
    if (status == 307 && here) {
      exchange.getResponseHeaders().add("Location", "/elsewhere");
    }
    byte[] text = answer.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(here ? status : 200, text.length == 0 ? -1 : text.length);
    exchange.getResponseBody().write(text);
    exchange.close();
  }

  private Outcome perform(Operation operation) throws Exception {
    try (ClientFactory clients = clients()) {
      return invoke(clients.open("n1").toCompletableFuture().get(), operation);
    }
  }

  private ClientFactory clients() throws Exception {
    return clients(system(file), Map.of("n1", server.getAddress()));
  }

  ClientFactory clients(SystemDescription system, Map<String, InetSocketAddress> nodes) {
    return system.clients(nodes, Duration.ofSeconds(20));
  }

  Outcome invoke(Client client, Operation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }

  SystemDescription system(String text) throws Exception {
    return SystemFile.read(
        Files.writeString(directory.resolve("kv.yaml"), text), getClass().getClassLoader());
  }

  private static final String REPLICA =
      "  replica: {request: GET /kv/replica, position: /applied, data: /data}\n";

  private Outcome readReplica(String response) throws Exception {
    file = FILE + REPLICA;
    answer = response.replace('\'', '"');
    return perform(new ReadReplica(ReadReplica.NEWEST));
  }

  @Test
  void aReplicaIsReadAsItsKeysOrAsAHash() throws Exception {
    assertThat(readReplica("{'applied': 7, 'data': {'a': '1', 'b': [{'y': 2, 'x': null}]}}"))
        .isEqualTo(ReadReplica.atPosition("7", Map.of("a", "1", "b", "[{\"x\":null,\"y\":2}]")));
    assertThat(readReplica("{'applied': '0x7', 'data': 'c0ffee'}"))
        .isEqualTo(ReadReplica.atPosition("0x7", Map.of("/data", "c0ffee")));
    assertThat(heard).containsOnly("GET /kv/replica");
  }

  @Test
  void anIncompleteOrRedirectedResponseIsNotAReplica() throws Exception {
    for (String response : List.of("", "{'applied': 7}", "{'data': 1}", "{'applied': 7, 'da")) {
      assertThat(readReplica(response)).as(response).isInstanceOf(Outcome.Fail.class);
    }
    status = 307;
    assertThat(readReplica("{'applied': 7, 'data': 1}")).isInstanceOf(Outcome.Fail.class);
    assertThat(heard).containsOnly("GET /kv/replica");
  }

  @Test
  void replicasAreComparedOnlyIfTheFileSaysHow() throws Exception {
    try (ClientFactory clients = clients()) {
      assertThat(clients.supports()).doesNotContain(ReadReplica.class);
    }
    assertThatThrownBy(() -> system(FILE + REPLICA.replace("/applied", "applied")))
        .hasMessageContaining("'applied' is not a JSON pointer");
  }

  /** A hunt asks so which workloads there can be, where no sockets are to be had. */
  @Test
  void clientsThatAreOnlyAskedWhatTheyCanDoHaveNoThreads() throws Exception {
    long before = selectors();
    try (ClientFactory clients = clients()) {
      assertThat(clients.supports()).contains(Operation.Read.class);
      assertThat(selectors()).isEqualTo(before);
    }
  }

  private static long selectors() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().endsWith("SelectorManager"))
        .count();
  }

  private static OperationError error(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Fail(OperationError error) -> error;
      case Outcome.Info(OperationError error) -> error;
      case Outcome.Ok ok -> throw new AssertionError("it succeeded: " + ok);
    };
  }

  @Test
  void aRefusedConnectionLeavesAHalfFinishedOperationUnknown() throws Exception {
    HttpServer stopped = HttpServer.create(Loopback.at(0), 0);
    String location = "http://127.0.0.1:" + stopped.getAddress().getPort() + "/";
    stopped.start();
    stopped.stop(0);
    server.createContext(
        "/pay",
        exchange -> {
          exchange.getResponseHeaders().add("Location", location);
          exchange.sendResponseHeaders(307, -1);
          exchange.close();
        });
    file =
        FILE.replace("[503]", "[307]")
            + """
              login: POST /kv/login
            operations: {buy: {do: [POST /kv/orders, "PUT /kv/{id}", POST /pay]}}
            rules: {paid: {ask: GET /kv, always: 0}}
            """;
    answer = "{\"id\": 7}";

    Outcome outcome = perform(new NamedOperation.Change("buy", Map.of()));

    assertThat(heard).containsExactly("POST /kv/login", "POST /kv/orders", "PUT /kv/7");
    assertThat(outcome).isInstanceOf(Outcome.Info.class);
    assertThat(error(outcome).code()).isEqualTo("not-connected");
  }

  @Test
  void listsAndCountersUseTheirOwnRequests() throws Exception {
    file =
        FILE
            + """
              append: POST /kv/{key}/items {value}
              increment: {send: "POST /kv/{key}/add {value}", capture: {sum: /n}}
            """;
    answer = "{\"n\": 9}";
    perform(new ListOperation.Append("x", 4, true));
    perform(new CounterOperation.Increment("x", 3));
    assertThat(perform(new GenerateId("x"))).isEqualTo(new Outcome.Ok(Json.of(9), null));
    assertThat(heard).containsExactly("POST /kv/x/items 4", "POST /kv/x/add 3", "POST /kv/x/add 1");

    Operation read = new ListOperation.ReadAll("x", false);
    for (String list : List.of("[1, \"2\"]", "\"1,2,\"", "\" 1 2\"")) {
      answer = "{\"data\": {\"value\": " + list + "}}";
      assertThat(perform(read)).isEqualTo(new Outcome.Ok(Json.array(Json.of(1), Json.of(2)), null));
    }
    answer = "{\"data\": {\"value\": [{\"n\": 1}]}}";
    assertThat(perform(read)).isInstanceOf(Outcome.Fail.class);
    status = 404;
    assertThat(perform(read)).isEqualTo(new Outcome.Ok(Json.array(), null));
    assertThat(perform(new CounterOperation.ReadSum("x")))
        .isEqualTo(new Outcome.Ok(Json.of(0), null));
    assertThatThrownBy(() -> system(FILE + "  increment: POST /kv/{key}"))
        .hasMessageContaining("'increment' must contain {value}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}|[1,2]|[1,2]",
        "{}|1|[1]",
        "{}|{}|[]",
        "{}|{\"data\":{\"value\":[1]}}|[1]",
        "{}|{\"items\":[1,2]}|",
        "{list: /items}|{\"items\":[1,2]}|[1,2]",
        "{list: /items}|{\"size\":0}|[]",
        "{list: /items/*/n}|{\"items\":[{\"m\":1}]}|"
      })
  void aListInAnotherPlaceIsNotEmpty(String capture, String body, @Nullable String list)
      throws Exception {
    file =
        FILE
            + "  missing: absent\n  append: POST /kv/{key} {value}\n"
            + "  read-list: {send: 'GET /kv/{key}', capture: %s}".formatted(capture);
    answer = body;

    Outcome outcome = perform(new ListOperation.ReadAll("x", false));

    assertThat(outcome instanceof Outcome.Ok ok ? JsonWriter.toString(ok.value()) : null)
        .isEqualTo(list);
  }

  @Test
  void withoutReadListAnAbsentListIsEmptyOnlyIfThePointerFits() throws Exception {
    file = FILE + "  missing: absent\n  append: POST /kv/{key} {value}\n";
    Operation read = new ListOperation.ReadAll("x", false);
    try (ClientFactory clients = clients()) {
      Client client = clients.open("n1").toCompletableFuture().get();
      answer = "{\"items\": \"1,2\"}";
      assertThat(invoke(client, read)).isInstanceOf(Outcome.Fail.class);
      answer = "{\"data\": {\"value\": [1]}}";
      assertThat(invoke(client, read)).isInstanceOf(Outcome.Ok.class);
      answer = "{\"items\": [1, 2]}";
      assertThat(invoke(client, read)).isInstanceOf(Outcome.Fail.class);
      answer = "{\"revision\": 7}";
      assertThat(invoke(client, read)).isEqualTo(new Outcome.Ok(Json.array(), null));
    }
  }

  @Test
  void operationsAreMappedToRequests() throws Exception {
    answer = "{\"data\": {\"value\": 7}}";
    assertThat(perform(new Operation.Read("x"))).isEqualTo(new Outcome.Ok(Json.of(7), null));
    answer = "{\"data\": {\"value\": 7.0}}";
    assertThat(perform(new Operation.Read("x"))).isEqualTo(new Outcome.Ok(Json.of(7), null));
    assertThat(perform(new Operation.Write("x", 8))).isEqualTo(new Outcome.Ok(Json.of(8), null));
    assertThat(perform(new Operation.CompareAndSet("x", 8, 9))).isInstanceOf(Outcome.Ok.class);
    assertThat(heard)
        .containsExactly(
            "GET /kv/x", "GET /kv/x", "PUT /kv/x {\"value\": 8}", "POST /kv/x?expected=8 9");
  }

  /** Serves a key whose value is 8 and whose version is {@code "v 1"}, and notes the writes. */
  private void serveVersionedKey(int statusOfWrites, String answerToWrites) {
    server.createContext(
        "/kv/versioned",
        exchange -> {
          boolean reads = exchange.getRequestMethod().equals("GET");
          exchange.getResponseHeaders().add("ETag", "\"v 1\"");
          heard.add("If-Match: " + exchange.getRequestHeaders().getFirst("If-Match"));
          status = reads ? 200 : statusOfWrites;
          answer = reads ? "{\"data\": {\"value\": 8, \"index\": 41}}" : answerToWrites;
          note(exchange);
        });
  }

  @Test
  void compareAndSetSendsTheETagThatItRead() throws Exception {
    serveVersionedKey(200, "");
    file =
        FILE.replace("?expected={expected}", "")
                .replace("Content-Type: application/json", "If-Match: '{version}'")
            + "  version: ETag\n";

    assertThat(perform(new Operation.CompareAndSet("versioned", 8, 9)))
        .isInstanceOf(Outcome.Ok.class);
    assertThat(heard)
        .containsExactly(
            "If-Match: null", "GET /kv/versioned", "If-Match: \"v 1\"", "POST /kv/versioned 9");

    heard.clear();
    assertThat(error(perform(new Operation.CompareAndSet("versioned", 7, 9))).code())
        .isEqualTo(OperationError.COMPARE_FAILED);
    assertThat(heard).as("nothing is written").hasSize(2);
  }

  @Test
  void aChangedVersionDoesNotShowThatTheValueDiffered() throws Exception {
    serveVersionedKey(200, "false");
    file =
        FILE.replace("expected={expected}", "cas={version}")
            + "  version: /data/index\n  refused: 200 false\n";

    Outcome outcome = perform(new Operation.CompareAndSet("versioned", 8, 9));

    assertThat(heard).contains("POST /kv/versioned?cas=41 9");
    assertThat(outcome)
        .isEqualTo(new Outcome.Fail(new OperationError("version-changed", "HTTP 200 false", true)));
  }

  @Test
  void compareAndSetFailsDefinitelyIfItsReadGetsNoResponse() throws Exception {
    server.createContext("/kv/silent", HttpExchange::close);
    file = FILE.replace("{expected}", "{version}") + "  version: ETag\n";

    Outcome outcome = perform(new Operation.CompareAndSet("silent", 8, 9));

    assertThat(outcome).isInstanceOf(Outcome.Fail.class);
    assertThat(error(outcome).definite()).isTrue();
    assertThat(error(outcome).code()).isNotEqualTo(OperationError.COMPARE_FAILED);
  }

  @Test
  void aVersionMustBeBothReadAndSent() {
    assertThatThrownBy(() -> system(FILE + "  version: ETag\n"))
        .hasMessageContaining("{version} in 'cas'");
    assertThatThrownBy(() -> system(FILE.replace("application/json", "'{version}'")))
        .hasMessageContaining("requires the key 'version'");
  }

  @Test
  void aMissingKeyIsRecognizedByItsBody() throws Exception {
    file = FILE + "  missing: [500 no such key, 200 NOT FOUND]\n";
    for (int each : List.of(200, 500)) {
      status = each;
      answer = each == 200 ? "NOT FOUND" : "error: no such key 'x'";
      assertThat(perform(new Operation.Read("x"))).isEqualTo(new Outcome.Ok(Json.NULL, null));
    }
    answer = "error: disk full";
    assertThat(perform(new Operation.Read("x"))).isInstanceOf(Outcome.Fail.class);
  }

  @Test
  void aBodyMayHaveSeveralLines() throws Exception {
    String body = "{\"put\": \"x\"}\n{\"value\": 8}\n";
    server.createContext(
        "/bulk",
        exchange -> {
          heard.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          exchange.sendResponseHeaders(204, -1);
        });
    file =
        FILE.replaceFirst(
            "write: .*",
            "write: |\n    POST /bulk\n    {\"put\": \"{key}\"}\n    {\"value\": {value}}");

    assertThat(perform(new Operation.Write("x", 8))).isInstanceOf(Outcome.Ok.class);
    assertThat(heard).containsExactly(body);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/ids|200|{\"ids\": [1, \"2\", 2]}|[1,2,2]",
        "/rows/*/id|200|{\"rows\": [{\"id\": 4}]}|[4]",
        "/ids|200|{\"ids\": null}|[]",
        "/ids|200|{\"rows\": []}|",
        "/rows|200|{\"rows\": [{\"id\": 4}]}|",
        "/rows/*/key|200|{\"rows\": [{\"id\": 4}]}|",
        "/ids|200|{\"ids\": [1, 2|",
        "/ids|404|not found|",
      })
  void aRuleReadsAListOrFails(String pointer, int code, String body, @Nullable String list)
      throws Exception {
    file = FILE + "rules: {all: {ask: GET /kv, value: '" + pointer + "', always: 0}}\n";
    status = code;
    answer = body;

    Outcome outcome =
        perform(new NamedOperation.RuleQuery("all", "each order.id exactly once", ""));

    assertThat(outcome instanceof Outcome.Ok ok ? JsonWriter.toString(ok.value()) : null)
        .isEqualTo(list);
  }

  @Test
  void aDamagedListIsGarbledButARefusalIsNot() throws Exception {
    file = FILE + "rules: {all: {ask: GET /kv, value: /ids, always: 0}}\n";
    Operation query = new NamedOperation.RuleQuery("all", "each order.id exactly once", "");
    String intact = "{\"ids\":[1,22]}";
    try (ClientFactory clients = clients()) {
      Client client = clients.open("n1").toCompletableFuture().get();
      for (int at = 0; at < intact.length() - 1; at++) {
        for (String damaged :
            List.of(
                intact.substring(0, at + 1),
                intact.substring(0, at) + '\0' + intact.substring(at + 1))) {
          answer = damaged;
          assertThat(error(invoke(client, query)).code()).as(answer).isEqualTo("garbled");
        }
      }
      for (String refusal : List.of("", "busy", "[ERROR] busy", "{\"error\":1}", "<p>Back soon")) {
        answer = refusal;
        assertThat(error(invoke(client, query)).code()).as(answer).isEqualTo("unreadable");
      }
    }
  }

  NodeStatus status(SystemDescription system, Map<String, InetSocketAddress> nodes) {
    try (SystemUnderTest.StatusProbe probe = system.driver().statusProbe(nodes)) {
      return probe.status("n1", Duration.ofSeconds(20)).toCompletableFuture().join();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "GET /kv|200|ok|true",
        "GET /kv|503|standby|false",
        "GET /kv|307|elsewhere|false",
        "{ask: GET /kv, value: /leads, is: true}|200|{\"leads\": true}|true",
        "{ask: GET /kv, value: /leads, is: true}|200|{\"leads\": \"false\"}|false",
        "{ask: GET /kv, is: '{node}'}|200|n1|true",
        "{ask: GET /kv, is: '{node}'}|200|n2|false",
      })
  void aNodeReportsWhetherItLeads(String leads, int code, String body, boolean isLeader)
      throws Exception {
    status = code;
    answer = body;
    SystemDescription system = system(FILE + "  leads: " + leads + "\n");

    assertThat(system.has(StatusReporting.class)).isTrue();
    assertThat(status(system, Map.of("n1", server.getAddress())))
        .isEqualTo(NodeStatus.of("n1", isLeader));
  }

  @Test
  void aNodeReportsOnlyTheStateThatItHas() throws Exception {
    SystemDescription system =
        system(
            FILE
                + "  status: {request: GET /kv, role: /is, leader: '{node}', candidate: [pre, vote], term: /t, commit: /c, applied: /a, hash: /h}\n");
    Map<String, InetSocketAddress> nodes = Map.of("n1", server.getAddress());
    status = 200;

    answer = "{\"is\": \"n1\", \"t\": \"7\", \"c\": 9, \"a\": 8, \"h\": -5}";
    assertThat(status(system, nodes).state())
        .isEqualTo(
            NodeState.UNKNOWN
                .withLeadership(true)
                .withTerm(7)
                .withCommit(9)
                .withApplied(8)
                .withHash("-5"));
    answer = "{\"is\": \"vote\", \"t\": null, \"a\": -1, \"h\": \"\"}";
    assertThat(status(system, nodes).state())
        .isEqualTo(NodeState.UNKNOWN.withRole(NodeState.Role.CANDIDATE));
    assertThat(status(system, nodes).reportsTerm()).isFalse();
  }

  @Test
  void aStatusWithoutARoleIdentifiesTheLeaderOnlyWithLeads() throws Exception {
    String file = FILE + "  status: {request: GET /kv, applied: /a}\n";
    status = 200;
    answer = "{\"a\": 8}";

    assertThat(system(file).has(StatusReporting.class)).isFalse();
    assertThat(
            status(system(file + "  leads: GET /kv\n"), Map.of("n1", server.getAddress())).state())
        .isEqualTo(NodeState.UNKNOWN.withLeadership(true).withApplied(8));
  }

  @ParameterizedTest
  @CsvSource({
    "role: /r, requires 'leader'",
    "hash: /h, requires 'applied'",
    "term: t, not a JSON pointer",
    "'', reports nothing"
  })
  void aStatusThatCannotBeUsedIsRefused(String keys, String message) {
    assertThatThrownBy(() -> system(FILE + "  status: {request: GET /kv, " + keys + "}\n"))
        .hasMessageContaining(message);
  }

  @Test
  void aChunkedResponseIsReadWhole() throws Exception {
    server.createContext(
        "/kv/chunked",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          for (String chunk : List.of("{\"data\": {\"näme\": 0, ", "\"value\": 4", "2}}")) {
            exchange.getResponseBody().write(chunk.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
          }
          exchange.close();
        });
    assertThat(perform(new Operation.Read("chunked"))).isEqualTo(new Outcome.Ok(Json.of(42), null));
  }

  @Test
  void aTruncatedResponseIsNoValue() throws Exception {
    for (String rest :
        List.of("Content-Length: 3\r\n\r\n12", "Transfer-Encoding: chunked\r\n\r\n2\r\n12\r\n")) {
      try (RawServer server = new RawServer("HTTP/1.1 200 OK\r\n" + rest)) {
        assertThat(performAt(server, "PUT /kv", new Operation.Read("x")))
            .isInstanceOf(Outcome.Fail.class);
      }
    }
  }

  @Test
  void statusesDecideWhatIsKnown() throws Exception {
    status = 404;
    assertThat(perform(new Operation.Read("x"))).isEqualTo(new Outcome.Ok(Json.NULL, null));
    status = 412;
    assertThat(error(perform(new Operation.CompareAndSet("x", 8, 9))).code())
        .isEqualTo(OperationError.COMPARE_FAILED);
    status = 503;
    assertThat(perform(new Operation.Write("x", 8))).isInstanceOf(Outcome.Fail.class);
    status = 500;
    assertThat(perform(new Operation.Write("x", 8))).isInstanceOf(Outcome.Info.class);
    assertThat(perform(new Operation.Read("x"))).isInstanceOf(Outcome.Fail.class);
  }

  @Test
  void aRedirectIsFollowedWithTheSameRequest() throws Exception {
    status = 307;
    assertThat(perform(new Operation.Write("x", 8))).isInstanceOf(Outcome.Ok.class);
    assertThat(heard).containsExactly("PUT /kv/x {\"value\": 8}", "PUT /elsewhere {\"value\": 8}");
  }

  /** Redirects the key {@code moved} to {@code location}, and writes it. */
  private Outcome writeRedirectedTo(String location) throws Exception {
    HttpContext context =
        server.createContext(
            "/kv/moved",
            exchange -> {
              exchange.getResponseHeaders().add("Location", location);
              exchange.sendResponseHeaders(307, -1);
              exchange.close();
            });
    Outcome outcome = perform(new Operation.Write("moved", 8));
    server.removeContext(context);
    return outcome;
  }

  /** The first node may have forwarded the write before it redirected. */
  @Test
  void anErrorAfterARedirectIsDefiniteOnlyIfConfigured() throws Exception {
    status = 503;
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      List<String> locations =
          List.of("http://127.0.0.1:" + notListening.getLocalPort() + "/kv", "/kv/x", "/kv/moved");
      for (String location : locations) {
        assertThat(writeRedirectedTo(location)).as(location).isInstanceOf(Outcome.Info.class);
      }
      file = FILE.replace("[503]", "[307, 503]");
      for (String location : locations) {
        assertThat(writeRedirectedTo(location)).as(location).isInstanceOf(Outcome.Fail.class);
      }
    }
  }

  @Test
  void aClientNamesTheNodeThatAnsweredAfterARedirect() throws Exception {
    HttpServer follower =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    follower.createContext(
        "/kv/moved",
        exchange -> {
          String leader = "http://127.0.0.1:" + server.getAddress().getPort();
          exchange.getResponseHeaders().add("Location", leader + "/kv/x");
          exchange.sendResponseHeaders(307, -1);
          exchange.close();
        });
    follower.start();
    Map<String, InetSocketAddress> nodes =
        Map.of("n1", server.getAddress(), "n2", follower.getAddress());
    try (ClientFactory clients = clients(system(file), nodes)) {
      Client client = clients.open("n2").toCompletableFuture().get();
      assertThat(invoke(client, new Operation.Write("moved", 8))).isInstanceOf(Outcome.Ok.class);
      assertThat(client.redirectedTo()).contains("n1");
      invoke(client, new Operation.Read("other"));
      assertThat(client.redirectedTo()).isEmpty();
    } finally {
      follower.stop(0);
    }
  }

  @Test
  void redirectTargetsAreMatchedByAddressOrName() {
    Map<String, InetSocketAddress> nodes =
        Map.of(
            "n1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 7001),
            "n2", new InetSocketAddress("127.0.0.2", 80));
    assertThat(
            Stream.of("localhost:7001", "127.0.0.2", "n2:8080", "127.0.0.1:7002")
                .map(target -> RedirectTargets.nodeAt(URI.create("http://" + target), nodes)))
        .containsExactly("n1", "n2", "n2", "127.0.0.1:7002");
  }

  @Test
  void anOperationWithoutARequestIsADefect() throws Exception {
    file = FILE.replaceAll("  cas: .*\n", "");
    assertThat(error(perform(new Operation.CompareAndSet("x", 8, 9))).code())
        .isEqualTo(ClientErrors.DEFECT);
  }

  @Test
  void aRequestThatWasNeverSentFails() throws Exception {
    server.stop(0);
    Outcome outcome = perform(new Operation.Write("x", 8));
    assertThat(outcome).isInstanceOf(Outcome.Fail.class);
    assertThat(error(outcome).code()).isEqualTo("not-connected");
  }

  @Test
  void aConnectionThatEndsLeavesAWriteOpen() throws Exception {
    server.createContext("/kv/cut", HttpExchange::close);
    assertThat(perform(new Operation.Write("cut", 8))).isInstanceOf(Outcome.Info.class);
    assertThat(perform(new Operation.Read("cut"))).isInstanceOf(Outcome.Fail.class);
  }

  /** RFC 9110, 15.3.3: the request may never be acted upon. */
  @Test
  void status202IsIndeterminate() throws Exception {
    status = 202;
    assertThat(perform(new Operation.Write("x", 8))).isInstanceOf(Outcome.Info.class);
    assertThat(perform(new Operation.CompareAndSet("x", 8, 9))).isInstanceOf(Outcome.Info.class);
    assertThat(perform(new Operation.Read("x"))).isInstanceOf(Outcome.Fail.class);
    status = 204;
    assertThat(perform(new Operation.Write("x", 8))).isInstanceOf(Outcome.Ok.class);
    assertThat(perform(new Operation.Read("x"))).isEqualTo(new Outcome.Ok(Json.NULL, null));
  }

  @Test
  void anErrorWithTheStatusOfASuccessIsNoValue() throws Exception {
    answer = "{\"error\": \"busy\"}";
    assertThat(error(perform(new Operation.Read("x"))).code()).isEqualTo("unreadable");
    answer = "{\"data\": {\"value\": null}}";
    assertThat(perform(new Operation.Read("x"))).isEqualTo(new Outcome.Ok(Json.NULL, null));
    answer = "{\"data\": {}}";
    assertThat(error(perform(new Operation.Read("x"))).code()).isEqualTo("unreadable");
    file += "  missing: [404, absent]\n";
    assertThat(perform(new Operation.Read("x"))).isEqualTo(new Outcome.Ok(Json.NULL, null));
  }

  @Test
  void garbageIsRecordedOnceNumbersHaveBeenRead() throws Exception {
    try (ClientFactory clients = clients()) {
      Client client = clients.open("n1").toCompletableFuture().get();
      answer = "{\"data\": {\"value\": \"many\"}}";
      assertThat(error(invoke(client, new Operation.Read("x"))).code()).isEqualTo("unreadable");
      invoke(client, new Operation.Write("x", 8));
      assertThat(error(invoke(client, new Operation.Read("x"))).code()).isEqualTo("unreadable");
      answer = "{\"data\": {\"value\": 7}}";
      invoke(client, new Operation.Read("x"));
      answer = "{\"data\": {\"value\": \"many\"}}";
      assertThat(invoke(client, new Operation.Read("x")))
          .isEqualTo(new Outcome.Ok(Json.of("many"), null));
      answer = "<html>Back soon</html>";
      assertThat(error(invoke(client, new Operation.Read("x"))).code()).isEqualTo("unreadable");
      answer = "\0\0\0";
      assertThat(invoke(client, new Operation.Read("x")))
          .isEqualTo(new Outcome.Ok(Json.of("\0\0\0"), null));
    }
  }

  /** Answers every connection as a server does that speaks HTTP/1.0 and is killed on the way. */
  private Outcome performAt(RawServer server, String request, Operation operation)
      throws Exception {
    String text =
        """
        name: kv
        program: ./kv
        peers: direct
        api: http
        http:
          read: GET /kv/{key}
          write: %s
        """
            .formatted(request);
    try (ClientFactory clients = clients(system(text), Map.of("n1", server.address()))) {
      return invoke(clients.open("n1").toCompletableFuture().get(), operation);
    }
  }

  /** RFC 9112, 6.3: such a body ends with its connection, whatever ended that. */
  @Test
  void anAnswerWithoutItsBodyIsNoAnswer() throws Exception {
    try (RawServer server = new RawServer("HTTP/1.0 200 OK\r\n\r\n")) {
      assertThat(performAt(server, "PUT /kv", new Operation.Read("x")))
          .isInstanceOf(Outcome.Fail.class);
    }
    try (RawServer server = new RawServer("HTTP/1.0 200 OK\r\n\r\n12")) {
      assertThat(performAt(server, "PUT /kv", new Operation.Read("x")))
          .isEqualTo(new Outcome.Ok(Json.of(12), null));
    }
    try (RawServer server = new RawServer("HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n")) {
      assertThat(performAt(server, "PUT /kv", new Operation.Read("x")))
          .isEqualTo(new Outcome.Ok(Json.NULL, null));
    }
  }

  /** The JDK's client sends a GET again whose connection ended, by which a write would be two. */
  @Test
  void aWriteIsSentOnceAlsoByGet() throws Exception {
    try (RawServer server = new RawServer("")) {
      assertThat(performAt(server, "GET /kv?{value}", new Operation.Write("x", 8)))
          .isInstanceOf(Outcome.Info.class);
      assertThat(server.requests()).isEqualTo(1);
    }
    try (RawServer server = new RawServer("")) {
      server.listenForOneConnection();
      assertThat(performAt(server, "GET /kv?{value}", new Operation.Write("x", 8)))
          .isInstanceOf(Outcome.Info.class);
    }
  }

  @Test
  void clientsKeepToAPrefixIfTheFileSaysHowItIsRemoved() throws Exception {
    SystemDriver without = system(FILE).driver();
    assertThat(without.withKeyPrefix("run/")).isEmpty();
    String removing = FILE.replace("  failed:", "  remove: DELETE /kv/{prefix}?recurse\n  failed:");
    Keyspace keys = system(removing).driver().withKeyPrefix("run/").orElseThrow();
    Map<String, InetSocketAddress> nodes = Map.of("n1", server.getAddress());
    try (ClientFactory clients = keys.clients(nodes, Duration.ofSeconds(20))) {
      invoke(clients.open("n1").toCompletableFuture().get(), new Operation.Write("x", 7));
    }
    keys.remove(nodes);
    assertThat(heard).containsExactly("PUT /kv/run/x {\"value\": 7}", "DELETE /kv/run/?recurse");
    status = 500;
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> keys.remove(nodes));
  }

  @Test
  void aRequestThatIsNotLimitedToThePrefixIsRefused() {
    String safe = FILE.replace("  failed:", "  remove: DELETE /kv/{prefix}?recurse\n  failed:");
    for (String file :
        List.of(
            safe.replace("/kv/{prefix}", "/kv/"),
            safe.replace("/kv/{prefix}", "/kv/{prefix}/../.."),
            safe.replace("PUT /kv/{key}", "PUT /kv/config"))) {
      assertThatExceptionOfType(UserError.class)
          .isThrownBy(() -> system(file).driver().withKeyPrefix("run/"))
          .withMessageContaining("existing cluster");
    }
  }

  @Test
  void aKeyThatLeavesThePrefixIsNotSent() throws Exception {
    String file = FILE.replace("  failed:", "  remove: DELETE /kv/{prefix}?recurse\n  failed:");
    Keyspace keys = system(file).driver().withKeyPrefix("run/").orElseThrow();
    try (ClientFactory clients =
        keys.clients(Map.of("n1", server.getAddress()), Duration.ofSeconds(20))) {
      Client client = clients.open("n1").toCompletableFuture().get();
      assertThat(invoke(client, new Operation.Write("../app", 7))).isInstanceOf(Outcome.Fail.class);
    }
    assertThat(heard).isEmpty();
  }

  @Test
  void aMistakeIsShownWhereItStands() {
    assertThatExceptionOfType(UserError.class)
        .isThrownBy(() -> system(FILE.replace("GET /kv/{key}", "/kv/{key}")))
        .withMessageContaining("kv.yaml:6:9: ");
    assertThatExceptionOfType(UserError.class)
        .isThrownBy(() -> system(FILE.replace("[503]", "[5030]")));
    assertThatExceptionOfType(UserError.class)
        .isThrownBy(() -> system(FILE.lines().limit(4).reduce("", (a, b) -> a + b + "\n")))
        .withMessageContaining("http");
  }
}
