package dev.faultline.harness.system.file;

import com.google.common.base.Throwables;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.driver.HttpReply;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A maintenance operation that consists of HTTP requests, sent one after another. A request can use
 * a value from the previous JSON response through a JSON pointer in braces, as in <code>
 * {/header/revision}</code>. It needs no threads, so a simulator can run it on its event loop.
 */
public final class HttpMaintenance implements Maintenance {

  /** Sends one request. The result fails with a {@link ConnectException} if it was never sent. */
  public interface Sender {
    CompletionStage<HttpReply> send(
        String method, URI uri, Map<String, String> headers, String body, Duration timeout);
  }

  private static final Pattern JSON_POINTER_PLACEHOLDER = Pattern.compile("\\{(/[^{}\\s]*)}");
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final int MAX_EXCERPT_CHARS = 200;
  private static final JsonMapper JSON = new JsonMapper();

  private final String name;
  private final String description;
  private final List<FileFaultAction.HttpAction> requests;

  /** Whether a request that fails on the target is sent to the other nodes in turn. */
  private final boolean isForAnyNode;

  HttpMaintenance(
      String name,
      String description,
      List<FileFaultAction.HttpAction> requests,
      boolean isForAnyNode) {
    this.name = name;
    this.description = description;
    this.requests = List.copyOf(requests);
    this.isForAnyNode = isForAnyNode;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String description() {
    return description;
  }

  @Override
  public void begin(FaultedNode node) throws Exception {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    node.tls().ifPresent(builder::sslContext);
    HttpClient client = builder.build();
    Sender sender =
        (method, uri, headers, body, timeout) -> {
          HttpRequest.Builder request =
              HttpRequest.newBuilder(uri)
                  .timeout(timeout)
                  .method(method, HttpRequest.BodyPublishers.ofString(body));
          headers.forEach(request::header);
          return client
              .sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
              .thenApply(reply -> new HttpReply(reply.statusCode(), reply.headers(), reply.body()));
        };
    try {
      perform(node, sender).toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      client.shutdownNow();
    }
  }

  /** Like {@link #begin}, but does not block. */
  public CompletionStage<?> perform(FaultedNode node, Sender sender) {
    List<InetSocketAddress> servers = new ArrayList<>(List.of(node.addresses().client()));
    if (isForAnyNode) {
      node.addresses().clients().entrySet().stream()
          .filter(other -> !other.getKey().equals(node.name()))
          .filter(other -> node.addresses().peers().containsKey(other.getKey()))
          .forEach(other -> servers.add(other.getValue()));
    }
    CompletionStage<String> response = CompletableFuture.completedFuture("");
    for (FileFaultAction.HttpAction request : requests) {
      response =
          response.thenCompose(previousResponse -> {
            String url = expand(request.urlFor(node), previousResponse);
            String body = expand(request.bodyFor(node), previousResponse);
            List<URI> uris = candidateUris(url, node, servers);
            CompletionStage<String> attempt =
                sendAndReadBody(sender, request.method(), uris.getFirst(), body);
            for (URI other : uris.subList(1, uris.size())) {
              attempt =
                  attempt.exceptionallyCompose(
                      _ -> sendAndReadBody(sender, request.method(), other, body));
            }
            return attempt;
          });
    }
    return response;
  }

  private static List<URI> candidateUris(
      String url, FaultedNode node, List<InetSocketAddress> servers) {
    String scheme = node.tls().isPresent() ? "https://" : "http://";
    return url.startsWith("/")
        ? servers.stream().map(each -> URI.create(scheme + NodeAddresses.text(each) + url)).toList()
        : List.of(URI.create(url));
  }

  private static CompletionStage<String> sendAndReadBody(
      Sender sender, String method, URI uri, String body) {
    Map<String, String> headers =
        body.startsWith("{") || body.startsWith("[")
            ? Map.of("Content-Type", "application/json")
            : Map.of();
    return sender
        .send(method, uri, headers, body, TIMEOUT)
        .handle((httpReply, failure) -> {
          if (failure != null) {
            throw Throwables.getCausalChain(failure).stream()
                    .anyMatch(ConnectException.class::isInstance)
                ? rejectionException(uri.getAuthority() + " cannot be reached")
                : new CompletionException(failure);
          }
          int status = httpReply.statusCode();
          if (status / 100 == 2) {
            return httpReply.body();
          }
          String error =
              "%s %s returned HTTP %d %s"
                  .formatted(method, uri.getPath(), status, excerpt(httpReply.body()))
                  .strip();
          // These statuses report a timeout, after which the operation may still take effect.
          throw status == 503 || status == 504
              ? new CompletionException(new IOException(error))
              : rejectionException(error);
        });
  }

  private static String expand(String text, String previousResponse) {
    return JSON_POINTER_PLACEHOLDER
        .matcher(text)
        .replaceAll(
            pointer -> Matcher.quoteReplacement(valueAt(pointer.group(1), previousResponse)));
  }

  private static String valueAt(String pointer, String response) {
    try {
      JsonNode value = JSON.readTree(response).at(pointer);
      if (!value.isMissingNode()) {
        return value.isString() ? value.asString() : value.toString();
      }
    } catch (JacksonException _) {
      // A response that is not JSON lacks the value too.
    }
    throw rejectionException(
        "the previous response has no value at " + pointer + ": " + excerpt(response));
  }

  private static CompletionException rejectionException(String reason) {
    return new CompletionException(new RejectedException(reason));
  }

  private static String excerpt(String body) {
    String line = body.strip().replaceAll("\\s+", " ");
    return line.length() > MAX_EXCERPT_CHARS ? line.substring(0, MAX_EXCERPT_CHARS) + "…" : line;
  }
}
