package dev.faultline.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.etcd.ImmediateNode;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.node.NodeClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HealthServerTest {

  private @Nullable NodeClock clock;
  private final ImmediateNode node =
      new ImmediateNode(
          new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE));

  @Test
  void isHealthyWhileItKnowsALeader() throws Exception {
    try (HealthServer server = start("")) {
      HttpResponse<String> healthy = get(server, "/health");
      assertThat(healthy.statusCode()).isEqualTo(200);
      assertThat(healthy.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
      node.loseLeader();
      HttpResponse<String> sick = get(server, "/health");
      assertThat(sick.statusCode()).isEqualTo(503);
      assertThat(sick.body()).isEqualTo("{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
    }
  }

  @Test
  void namesAnActiveDeviation() throws Exception {
    try (HealthServer server = start("forget-vote")) {
      assertThat(get(server, "/health").body()).contains("\"deviation\":\"forget-vote\"");
    }
  }

  @Test
  void servesMetrics() throws Exception {
    try (HealthServer server = start("")) {
      HttpResponse<String> metrics = get(server, "/metrics");
      assertThat(metrics.body()).isEqualTo("some_metric 1\n");
      assertThat(metrics.headers().firstValue("Content-Type").orElseThrow())
          .startsWith("text/plain; version=0.0.4");
    }
  }

  @Test
  void itsClockIsReadAndPutWrongWhereThatIsAllowed() throws Exception {
    try (HealthServer server = start("")) {
      assertThat(get(server, "/clock").statusCode()).isEqualTo(404);
    }
    clock = new NodeClock();
    try (HealthServer server = start("")) {
      long before = clock.nanoTime();
      assertThat(Long.parseLong(get(server, "/clock").body())).isBetween(before, clock.nanoTime());
      assertThat(post(server, "/clock?rate=0.001").statusCode()).isEqualTo(200);
      assertThat(post(server, "/clock?rate=0").statusCode()).isEqualTo(400);
      assertThat(post(server, "/clock?rate=fast").body()).contains("rate=1.5");
      assertThat(get(server, "/clock?rate=2").statusCode()).isEqualTo(400);
    }
  }

  private HealthServer start(String deviation) throws Exception {
    return HealthServer.start(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        null,
        node::status,
        () -> "some_metric 1\n",
        deviation,
        clock);
  }

  private static HttpResponse<String> get(HealthServer server, String path) throws Exception {
    return send(server, path, HttpRequest.newBuilder());
  }

  private static HttpResponse<String> post(HealthServer server, String path) throws Exception {
    return send(server, path, HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.noBody()));
  }

  private static HttpResponse<String> send(
      HealthServer server, String path, HttpRequest.Builder request) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
      return client.send(request.uri(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
