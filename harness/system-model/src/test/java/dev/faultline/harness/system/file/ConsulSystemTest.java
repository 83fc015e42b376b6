package dev.faultline.harness.system.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.system.Nodes;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The built-in system {@code consul}, against a server that imitates Consul's responses. */
class ConsulSystemTest {

  private final SystemDescription consul = BuiltInFixture.read("consul");
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @Test
  void aNodeJoinsTheOthersAndSendsNoUpdateChecks() {
    var node =
        Nodes.second(Optional.empty())
            .withMorePorts(Map.of("serf", Map.of("n1", 7001, "n2", 7002, "n3", 7003)));

    assertThat(consul.files(node, SystemOptions.STANDARD).get("consul.hcl"))
        .contains(
            "retry_join = [\"127.0.0.1:7001\",\"127.0.0.1:7003\"]",
            "serf_lan = 7002",
            "bootstrap_expect = 3",
            "disable_update_check = true");
  }

  @ParameterizedTest
  @CsvSource({
    "200, true, Ok",
    "200, false, Fail",
    "500, leadership lost while committing log, Info",
    "500, 'rpc error making call: EOF', Info"
  })
  void compareAndSetSendsTheIndexThatItRead(int status, String body, String expected)
      throws IOException {
    Outcome outcome = perform(new Operation.CompareAndSet("k", 7, 8), status, body);

    assertThat(requests).containsExactly("GET /v1/kv/k?raw&consistent", "PUT /v1/kv/k?cas=42");
    assertThat(outcome.getClass().getSimpleName()).isEqualTo(expected);
  }

  @Test
  void aChangedIndexDoesNotProveThatTheValueDiffered() throws IOException {
    assertThat(perform(new Operation.CompareAndSet("k", 7, 8), 200, "false"))
        .isInstanceOfSatisfying(
            Outcome.Fail.class,
            fail -> assertThat(fail.error().code()).isNotEqualTo(OperationError.COMPARE_FAILED));
  }

  /** Performs an operation on a key that holds 7 at index 42. A PUT gets the given response. */
  private Outcome perform(Operation operation, int status, String body) throws IOException {
    HttpServer server = HttpServer.create(Loopback.at(0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
          boolean isRead = exchange.getRequestMethod().equals("GET");
          exchange.getResponseHeaders().add("X-Consul-Index", "42");
          exchange.sendResponseHeaders(isRead ? 200 : status, 0);
          exchange.getResponseBody().write((isRead ? "7" : body).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try {
      return BuiltInFixture.perform(consul, server.getAddress(), operation);
    } finally {
      server.stop(0);
    }
  }
}
