package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Gives random {@code Set-Cookie} headers to curl and to a {@link CookieJar}, and compares what
 * they send back.
 */
class CookieOracleTest {
  private static final int REQUESTS = Integer.getInteger("cookies.count", 300);
  private static final List<String> PATHS = List.of("/", "/cart", "/cart/items", "/carts");
  private static final List<String> LIFETIMES =
      List.of(
          "",
          "",
          "",
          "; HttpOnly",
          "; Max-Age=0",
          "; max-age=-1",
          "; Max-Age=9000",
          "; Max-Age=0; Max-Age=9000",
          "; Expires=Sun, 06 Nov 1994 08:49:37 GMT",
          "; expires=Sunday, 06-Nov-94 08:49:37 GMT",
          "; Expires=Sun Nov  6 08:49:37 1994",
          "; Expires=Sun, 06 Nov 1994 08:49:37 +0100",
          "; Expires=Nov 6 1994 08:49:37",
          "; Expires=Fri, 01 Jan 2100 00:00:00 GMT",
          "; Expires=never",
          "; Max-Age=9000; Expires=Sun, 06 Nov 1994 08:49:37 GMT");

  private final Random random = new Random(Long.getLong("cookies.seed", 1));
  private final CookieJar jar = new CookieJar();
  private final List<String> differences = new CopyOnWriteArrayList<>();
  private final AtomicInteger requestCount = new AtomicInteger();

  @Test
  void theJarSendsWhatCurlSends() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/curl")), "curl is not installed");
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::compareAndSetCookie);
    List<String> command =
        new ArrayList<>(
            List.of(
                "/usr/bin/curl", "-q", "-s", "--noproxy", "*", "--max-time", "30", "--cookie", ""));
    for (int i = 0; i < REQUESTS; i++) {
      command.add("http://127.0.0.1:" + server.getAddress().getPort() + anyOf(PATHS));
    }
    server.start();
    try {
      assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    } finally {
      server.stop(0);
    }

    assertThat(requestCount).hasValue(REQUESTS);
    assertThat(differences).as("%s differences", differences.size()).isEmpty();
  }

  private void compareAndSetCookie(HttpExchange exchange) throws IOException {
    Map<String, String> headers = new LinkedHashMap<>();
    jar.addTo(headers, exchange.getRequestURI().getRawPath());
    String actual = headers.getOrDefault("Cookie", "");
    String expected =
        Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Cookie"), "");
    if (!byName(actual).equals(byName(expected))) {
      differences.add(actual + " instead of " + expected);
    }
    exchange
        .getResponseHeaders()
        .add(
            "Set-Cookie",
            anyOf(List.of("a=", "b="))
                + requestCount.incrementAndGet()
                + "; Path="
                + anyOf(PATHS)
                + anyOf(LIFETIMES));
    jar.update(
        new HttpReply(
            204, HttpHeaders.of(exchange.getResponseHeaders(), (name, value) -> true), ""));
    exchange.sendResponseHeaders(204, -1);
    exchange.close();
  }

  /** Only the order of cookies with the same name matters. */
  private static List<String> byName(String header) {
    return Splitter.on("; ")
        .omitEmptyStrings()
        .splitToStream(header)
        .sorted(Comparator.comparingInt((String cookie) -> cookie.charAt(0)))
        .toList();
  }

  private String anyOf(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
