package dev.faultline.harness.system.driver;

import dev.faultline.harness.UserError;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.NodeFailover;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The keys of one run in a shared HTTP service.
 *
 * @param driver adds the run's prefix to every key
 * @param remove the request that deletes all keys with that prefix
 */
record HttpKeyspace(HttpDriver driver, Request remove) implements Keyspace {

  private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(5);
  private static final int NOT_FOUND = 404;

  /** Servers resolve this path segment, which would lead out of the prefix. */
  private static final Pattern PARENT_SEGMENT = Pattern.compile("(?i)(^|/)(\\.|%2e){2}($|[/?])");

  /** Characters that cannot end a path segment, a query parameter or a JSON string. */
  private static final Pattern SAFE_KEY = Pattern.compile("[\\w.:/-]+");

  /**
   * Returns the keyspace of {@code driver}.
   *
   * @throws UserError if a request is not limited by the key or the prefix
   */
  static HttpKeyspace of(HttpDriver driver, Request remove) {
    if (driver.login() != null) {
      throw new UserError(
          "http.login",
          "on an existing cluster, a request must be limited to the run's own keys; remove 'login', and put a token under 'headers'");
    }
    Map<String, HttpSequence> requests = new LinkedHashMap<>(driver.requests());
    requests.putAll(driver.objects().requests());
    requests.forEach((name, sequence) ->
        sequence.requests().forEach(request -> requireConfinedByVariable(name, request, "{key}")));
    requireConfinedByVariable("remove", remove, "{prefix}");
    return new HttpKeyspace(driver, remove);
  }

  private static void requireConfinedByVariable(
      String requestName, Request request, String variable) {
    String path = request.path().split("#", 2)[0]; // A fragment is never sent.
    String problem;
    if (!path.contains(variable) && !request.body().contains(variable)) {
      problem = "does not contain " + variable + ". Add it to the path or the body";
    } else if (PARENT_SEGMENT.matcher(path).find()) {
      problem = "has '..' in its path. Remove it";
    } else {
      return;
    }
    throw new UserError(
        "http." + requestName,
        "'%s %s' %s: on an existing cluster, a request must be limited to the run's own keys"
            .formatted(request.method(), request.path(), problem));
  }

  /**
   * Returns {@code key} with the prefix.
   *
   * @throws IllegalArgumentException if a server could resolve the result to a key without it
   */
  static String prefixed(String prefix, String key) {
    if (!SAFE_KEY.matcher(key).matches() || PARENT_SEGMENT.matcher(key).find()) {
      throw new IllegalArgumentException(
          "key '%s' is not allowed on an existing cluster; use letters, digits and _ . : / -, without '..'"
              .formatted(key));
    }
    return prefix + key;
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return driver.clients(endpoints, timeout);
  }

  @Override
  public void remove(Map<String, InetSocketAddress> endpoints) throws IOException {
    NodeFailover.tryEach(
        endpoints,
        "could not remove the keys under " + driver.prefix(),
        (_, node) -> {
          int status = driver.sendBlocking(node, remove, REMOVE_TIMEOUT).statusCode();
          if (status / 100 != 2 && status != NOT_FOUND) { // There may have been none.
            throw new IOException(node + " responded with HTTP status " + status);
          }
        });
  }
}
