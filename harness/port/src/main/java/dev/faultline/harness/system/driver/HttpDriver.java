package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.nemeses.NearestName;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A driver for an HTTP API that a {@linkplain dev.faultline.harness.system.file.SystemFile system
 * file} describes, with one request per operation and the meaning of the responses.
 *
 * <p>307 and 308 redirects are followed, because many replicated services use them to point to
 * their leader. A redirect does not prove that the request had no effect: the node may have
 * forwarded it first and lost the response. An error after a redirect is therefore indeterminate,
 * unless the system file lists the redirect's status under {@code failed}.
 *
 * @param requests the requests for {@code read}, {@code write}, {@code cas}, and the system's
 *     custom operations and rules, by name
 * @param headers the headers sent with every request
 * @param tls the TLS context; null for plain HTTP
 * @param remove the request that deletes all keys that begin with {@code {prefix}}; null if there
 *     is none
 * @param prefix the prefix added to the keys of all operations; may be empty
 */
public record HttpDriver(
    Map<String, Request> requests,
    HttpAnswers answers,
    Map<String, String> headers,
    @Nullable SSLContext tls,
    @Nullable Request remove,
    String prefix)
    implements SystemDriver {

  private static final Operation READ = new Operation.Read("");
  private static final Operation WRITE = new Operation.Write("", 0);
  private static final Operation CAS = new Operation.CompareAndSet("", 0, 0);
  private static final List<String> FUNCTIONS = List.of(READ.f(), WRITE.f(), CAS.f());

  private static final Pattern REQUEST = Pattern.compile("([A-Z]+)\\s+(/\\S*)(?:\\s+(.+))?");
  private static final Pattern VARIABLE = Pattern.compile("\\{([a-z][\\w-]*)}");
  private static final String CONTENT_TYPE = "Content-Type";

  /**
   * A request template from the system file. Variables such as {@code {key}} are replaced with the
   * operation's arguments.
   *
   * @param value the location of the value in the response, if it differs from the default
   */
  record Request(String method, String path, String body, Optional<String> value) {

    /** Returns whether the body looks like JSON, for which many services require a content type. */
    private boolean isJson() {
      return (body.startsWith("{") && !body.startsWith("{prefix}")) || body.startsWith("[");
    }
  }

  /**
   * Reads the {@code http} section of a system file.
   *
   * @param rules the file's custom operations and rules
   */
  public static HttpDriver read(YamlNode http, FileRules rules) {
    YamlNode.Mapping keys =
        http.mapping(
            "'http'",
            List.of(
                "read", "write", "cas", "missing", "refused", "failed", "value", "headers",
                "remove"));
    Map<String, Request> requests = new LinkedHashMap<>();
    for (String f : FUNCTIONS) {
      Optional<YamlNode.Text> configured = keys.text(f);
      if (configured.isPresent()) {
        requests.put(f, request(configured.get(), variables(f), Optional.empty()));
      }
    }
    for (Map.Entry<String, FileRules.Command> own : rules.commands().entrySet()) {
      FileRules.Command command = own.getValue();
      requests.put(
          own.getKey(), request(command.only("request"), command.arguments(), command.value()));
    }
    if (rules.isNone() && !(requests.containsKey("read") && requests.containsKey("write"))) {
      throw keys.wrong("'read' and 'write' are required, for example  read: GET /kv/{key}");
    }
    Map<String, String> headers = new LinkedHashMap<>();
    keys.within("headers", List.of())
        .texts()
        .forEach((name, text) -> headers.put(name, text.value()));
    Request remove =
        keys.text("remove")
            .map(configured -> request(configured, List.of("prefix"), Optional.empty()))
            .orElse(null);
    return new HttpDriver(requests, HttpAnswers.read(keys), headers, null, remove, "");
  }

  /** Returns the variables available in the request for the function {@code f}. */
  private static List<String> variables(String f) {
    List<String> all = List.of("key", "value", "expected");
    return all.subList(0, FUNCTIONS.indexOf(f) + 1);
  }

  private static Request request(
      YamlNode.Text text, List<String> variables, Optional<String> value) {
    Matcher parts = REQUEST.matcher(text.value().strip());
    if (!parts.matches()) {
      throw text.wrong(
          "'"
              + text.value()
              + "' is not a valid request; write METHOD /path [body], for example  PUT /kv/{key} {value}");
    }
    FileRules.refuseMistyped(text, VARIABLE, variables);
    for (MatchResult found : VARIABLE.matcher(parts.group(2)).results().toList()) {
      if (!variables.contains(found.group(1))) { // Braces in a path are never literal.
        throw text.wrong(
            "unknown variable '%s' in '%s'%s"
                .formatted(
                    found.group(1), text.value(), NearestName.choice(found.group(1), variables)));
      }
    }
    return new Request(
        parts.group(1), parts.group(2), Optional.ofNullable(parts.group(3)).orElse(""), value);
  }

  @Override
  public Optional<? extends SystemDriver> withTls(SSLContext context) {
    return Optional.of(new HttpDriver(requests, answers, headers, context, remove, prefix));
  }

  /**
   * {@inheritDoc}
   *
   * @throws UserError if a request of the system file could reach keys without the prefix
   */
  @Override
  public Optional<Keyspace> withKeyPrefix(String own) {
    // Custom operations may use keys that are not known here.
    return remove == null || !FUNCTIONS.containsAll(requests.keySet())
        ? Optional.empty()
        : Optional.of(
            HttpKeyspace.of(new HttpDriver(requests, answers, headers, tls, remove, own), remove));
  }

  /** Sends a request that is not for a single key, and blocks until it has the response. */
  HttpResponse<String> ask(InetSocketAddress node, Request request, Duration timeout)
      throws IOException {
    Requests sender = new Requests(Map.of(), timeout);
    try {
      HttpRequest.Builder asked =
          HttpRequest.newBuilder(
                  URI.create(sender.connect(node) + request.path().replace("{prefix}", prefix)))
              .timeout(timeout);
      headersOf(request).forEach(asked::header);
      String body = request.body().replace("{prefix}", prefix);
      return sender.send(asked.method(request.method(), HttpRequest.BodyPublishers.ofString(body)));
    } catch (InterruptedException e) {
      throw new IOException("interrupted", e);
    } finally {
      sender.close();
    }
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new BlockingClients<>(
        this, new Requests(endpoints, timeout), operations(), endpoints, timeout);
  }

  /** Returns clients that run on {@code loop} instead of threads. They do not support TLS. */
  public ClientFactory clients(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new EventLoopHttpClients(this, loop, endpoints, timeout);
  }

  /** Returns the operations for which the system file has requests. */
  Set<Class<? extends Operation>> operations() {
    Set<Class<? extends Operation>> known = new LinkedHashSet<>();
    if (!FUNCTIONS.containsAll(requests.keySet())) {
      known.addAll(FileRules.OPERATIONS);
    }
    for (Operation each : List.of(READ, WRITE, CAS)) {
      if (requests.containsKey(each.f())) {
        known.add(each.getClass());
      }
    }
    return known;
  }

  /** Sends one request per operation, over the pooled connections of the JDK's HTTP client. */
  private final class Requests implements BlockingClients.Library<String> {
    private final Map<String, InetSocketAddress> endpoints;
    private final HttpClient.Builder builder;
    private final Duration timeout;

    /**
     * Created on first use: a caller that only asks for the supported operations may be unable to
     * open sockets.
     */
    private @Nullable HttpClient http;

    private final AtomicBoolean findsValues = new AtomicBoolean();

    Requests(Map<String, InetSocketAddress> endpoints, Duration timeout) {
      this.endpoints = endpoints;
      // Shorter than the operation timeout, so that a request that was never sent fails definitely.
      Duration connecting = timeout.multipliedBy(9).dividedBy(10);
      HttpClient.Builder plain =
          HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connecting);
      this.builder = tls == null ? plain : plain.sslContext(tls);
      this.timeout = timeout;
    }

    private synchronized HttpClient http() {
      if (http == null) {
        http = builder.build();
      }
      return http;
    }

    /** Returns the node's origin: the scheme, host and port of its URLs. */
    @Override
    public String connect(InetSocketAddress node) {
      return (tls == null ? "http://" : "https://") + NodeAddresses.text(node);
    }

    @Override
    public Outcome perform(String origin, Operation operation, BlockingClients.Gate gate)
        throws IOException, InterruptedException {
      HttpOperation call = new HttpOperation(HttpDriver.this, origin, operation, findsValues);
      String method = call.request().method();
      long deadlineNanos = System.nanoTime() + timeout.toNanos();
      gate.pass();
      while (true) {
        HttpRequest.Builder request =
            HttpRequest.newBuilder(call.uri())
                .timeout(Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
        headersOf(call.request()).forEach(request::header);
        HttpResponse<String> response;
        try {
          response =
              operation.isReadOnly()
                  ? send(request.method(method, HttpRequest.BodyPublishers.ofString(call.body())))
                  : sendOnce(request, method, call.body());
        } catch (IOException e) {
          throw call.failed(e);
        }
        Optional<Outcome> outcome = call.answered(HttpAnswer.of(response));
        if (outcome.isPresent()) {
          return outcome.get();
        }
        gate.redirect(RedirectTargets.nodeAt(call.uri(), endpoints));
      }
    }

    private HttpResponse<String> send(HttpRequest.Builder request)
        throws IOException, InterruptedException {
      return http().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> sendOnce(HttpRequest.Builder request, String method, String body)
        throws IOException, InterruptedException {
      SingleUseBody single = new SingleUseBody(HttpRequest.BodyPublishers.ofString(body));
      try {
        return send(request.method(method, single));
      } catch (ConnectException | HttpConnectTimeoutException e) {
        throw single.isSent()
            ? new IOException(
                "the request was sent but got no response; reconnecting failed: " + e, e)
            : e;
      }
    }

    @Override
    public boolean dependsOnNode() {
      return true;
    }

    @Override
    public OperationError error(Exception error, boolean passed) {
      return HttpOperation.error(error, passed);
    }

    @Override
    public void drop(String origin) {}

    @Override
    public synchronized void close() {
      if (http != null) {
        http.shutdownNow();
      }
    }
  }

  /**
   * A request body that allows only one transmission. The JDK's client retries a GET when the
   * connection closes without a response, which would apply a write twice.
   */
  private static final class SingleUseBody implements HttpRequest.BodyPublisher {
    private final HttpRequest.BodyPublisher body;
    private final AtomicBoolean sent = new AtomicBoolean();

    SingleUseBody(HttpRequest.BodyPublisher body) {
      this.body = body;
    }

    boolean isSent() {
      return sent.get();
    }

    /**
     * Throws on a second call. The client calls this on each attempt, after connecting and just
     * before writing the request.
     */
    @Override
    public long contentLength() {
      if (sent.getAndSet(true)) {
        throw new IllegalStateException("the connection closed without a response");
      }
      return body.contentLength();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
      body.subscribe(subscriber);
    }
  }

  /** Returns the headers to send with {@code request}. */
  Map<String, String> headersOf(Request request) {
    Map<String, String> all = new LinkedHashMap<>(headers);
    if (request.isJson() && headers.keySet().stream().noneMatch(CONTENT_TYPE::equalsIgnoreCase)) {
      all.put(CONTENT_TYPE, "application/json");
    }
    return all;
  }

  /** Replaces the variables in {@code template} with the arguments of {@code operation}. */
  String filledIn(String template, Operation operation) {
    Map<String, String> arguments = FileRules.argumentsOf(operation);
    if (!prefix.isEmpty()) {
      arguments.computeIfPresent("key", (unused, key) -> HttpKeyspace.prefixed(prefix, key));
    }
    return VARIABLE
        .matcher(template)
        .replaceAll(found ->
            Matcher.quoteReplacement(arguments.getOrDefault(found.group(1), found.group())));
  }
}
