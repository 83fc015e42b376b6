package dev.faultline.harness.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import eu.rekawek.toxiproxy.ToxiproxyClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Statuses, bodies and content types, as a real Toxiproxy answers them. */
class ToxiproxyServerTest {

  private ToxiproxyServer server;
  private HttpClient http;

  @BeforeEach
  void start() throws IOException {
    server = ToxiproxyServer.start(0);
    http = HttpClient.newHttpClient();
  }

  @AfterEach
  void stop() {
    http.close();
    server.close();
  }

  private HttpResponse<String> call(String method, String path, String body) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void assertAnswer(String method, String path, String body, int status, String error)
      throws Exception {
    HttpResponse<String> response = call(method, path, body);
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body())
        .isEqualTo("{\"error\":\"" + error + "\",\"status\":" + status + "}");
  }

  private static String proxy(String name) {
    return "{\"name\":\"" + name + "\",\"listen\":\"127.0.0.1:0\",\"upstream\":\"127.0.0.1:1\"}";
  }

  @Test
  void createsShowsAndDeletesAProxy() throws Exception {
    HttpResponse<String> response = call("POST", "/proxies", proxy("a"));
    assertThat(response.body())
        .matches(
            "\\{\"name\":\"a\",\"listen\":\"127\\.0\\.0\\.1:[1-9]\\d*\","
                + "\"upstream\":\"127\\.0\\.0\\.1:1\",\"enabled\":true,\"toxics\":\\[]}");
    assertThat(call("GET", "/proxies/a", "").body()).isEqualTo(response.body());
    assertThat(call("DELETE", "/proxies/a", "").statusCode()).isEqualTo(200);
    assertAnswer("GET", "/proxies/a", "", 404, "proxy not found");
  }

  @Test
  @Tag("nightly")
  void aClientOfAServerThatRefusesIsReset() throws Exception {
    try (Socket refusing = new Socket()) {
      // A port that is held and not listened on refuses, and belongs to nobody else meanwhile.
      refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String upstream = "127.0.0.1:" + refusing.getLocalPort();
      String created = call("POST", "/proxies", proxy("a").replace("127.0.0.1:1", upstream)).body();
      int port =
          Integer.parseInt(created.replaceAll(".*listen\":\"127\\.0\\.0\\.1:(\\d+)\".*", "$1"));
      assertThatThrownBy(
              () -> {
                try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                  var _ = client.getInputStream().read();
                }
              })
          .isInstanceOf(SocketException.class)
          .hasMessageContaining("reset");
    }
  }

  @Test
  void explainsAnInvalidProxy() throws Exception {
    call("POST", "/proxies", proxy("a"));
    assertAnswer("POST", "/proxies", proxy("a"), 409, "proxy already exists");
    assertAnswer("POST", "/proxies", "{}", 400, "missing required field: name");
    assertThat(call("POST", "/proxies", "{").body()).startsWith("{\"error\":\"bad request body: ");
    String taken = "127.0.0.1:" + server.port();
    HttpResponse<String> response =
        call("POST", "/proxies", proxy("b").replace("127.0.0.1:0", taken));
    assertThat(response.statusCode()).isEqualTo(500);
    assertThat(response.body()).contains("listen tcp " + taken + ": ");
    assertThat(call("GET", "/proxies/b", "").statusCode()).isEqualTo(404);
  }

  @Test
  void explainsAnInvalidToxic() throws Exception {
    call("POST", "/proxies", proxy("a"));
    String path = "/proxies/a/toxics";
    String cut = "{\"name\":\"t\",\"type\":\"timeout\",\"stream\":\"upstream\"}";
    call("POST", path, cut);
    assertAnswer("POST", path, cut, 409, "toxic already exists");
    String other = cut.replace("\"t\"", "\"u\"");
    assertAnswer("POST", path, other.replace("timeout", "noop"), 400, "invalid toxic type");
    assertAnswer(
        "POST",
        path,
        other.replace("upstream", "sideways"),
        400,
        "stream was invalid, can be either upstream or downstream");
    assertAnswer(
        "POST",
        path,
        other.replace("}", ",\"toxicity\":0.5}"),
        400,
        "only a timeout of 0 and a toxicity of 1 are supported");
    assertAnswer("GET", path + "/nothing", "", 404, "toxic not found");
    assertAnswer("DELETE", path + "/nothing", "", 404, "toxic not found");
    assertAnswer("POST", "/proxies/b/toxics", "{}", 404, "proxy not found");
  }

  @Test
  void refusesBrowsersAndUnknownCalls() throws Exception {
    HttpResponse<String> browser =
        http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/proxies/a"))
                .header("User-Agent", "Mozilla/5.0")
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(browser.statusCode()).isEqualTo(403);
    assertAnswer("GET", "/nowhere", "", 404, "there is no call GET /nowhere");
  }

  @Test
  @Tag("nightly")
  void theClientLibraryShowsErrorsAsExceptions() throws Exception {
    ToxiproxyClient client = new ToxiproxyClient("127.0.0.1", server.port());
    client.createProxy("a", "127.0.0.1:0", "127.0.0.1:1");
    assertThatThrownBy(() -> client.createProxy("a", "127.0.0.1:0", "127.0.0.1:1"))
        .isInstanceOf(IOException.class)
        .hasMessage("[409] proxy already exists");
  }
}
