package dev.faultline.harness.system.driver;

import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.model.CumulativeWorkloads;
import dev.faultline.harness.system.model.EventLoopDriver;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.NodeState;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.grpc.ClientLoop;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.GenerateId;
import dev.faultline.workloads.objects.ListOperation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A driver for an HTTP API that a {@linkplain dev.faultline.harness.system.file.SystemFile system
 * file} describes, with the requests of each operation and the meaning of the responses.
 *
 * <p>307 and 308 redirects are followed, because many replicated services use them to point to
 * their leader. A redirect does not prove that the request had no effect: the node may have
 * forwarded it first and lost the response. An error after a redirect is therefore indeterminate,
 * unless the system file lists the redirect's status under {@code failed}.
 *
 * @param requests the requests for {@code read}, {@code write}, {@code cas}, and the system's
 *     custom operations and rules, by name
 * @param objects the requests for lists and counters
 * @param login how clients log in; null if they do not
 * @param headers the headers to send; one that uses a variable is sent only with the requests that
 *     have it
 * @param stateQuery the requests for a node's state; null if there are none
 * @param replica the request for a node's own copy of the data; null if there is none
 * @param tls the TLS context; null for plain HTTP
 * @param remove the request that deletes all keys that begin with {@code {prefix}}; null if there
 *     is none
 * @param prefix the prefix added to the keys of all operations; may be empty
 */
public record HttpDriver(
    Map<String, HttpSequence> requests,
    HttpObjects objects,
    HttpOutcomeMapper outcomeMapper,
    @Nullable HttpLogin login,
    Map<String, String> headers,
    @Nullable HttpStateQuery stateQuery,
    @Nullable HttpReplica replica,
    @Nullable SSLContext tls,
    @Nullable Request remove,
    String prefix)
    implements SystemDriver, CumulativeWorkloads, EventLoopDriver {

  private static final Operation READ = new Operation.Read("");
  private static final Operation WRITE = new Operation.Write("", 0);
  private static final Operation CAS = new Operation.CompareAndSet("", 0, 0);
  private static final List<String> BUILT_IN_OPERATION_NAMES =
      List.of(READ.f(), WRITE.f(), CAS.f());

  private static final Pattern REQUEST =
      Pattern.compile("([A-Z]+)\\s+(/\\S*)(?:\\s+(.+))?", Pattern.DOTALL);

  static final String VERSION_VARIABLE = "version";
  static final String CONTENT_TYPE = "Content-Type";
  private static final Duration STATUS_CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * A request template from the system file. Variables such as {@code {key}} are replaced with the
   * operation's arguments.
   *
   * @param value the location of the value in the response, if it differs from the default
   * @param variables the variables that have a value in this request
   */
  record Request(
      String method, String path, String body, Optional<String> value, List<String> variables) {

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
  public static HttpDriver read(YamlNode http, SystemFileRules rules) {
    YamlNode.Mapping keys =
        http.mapping(
            "'http'",
            List.of(
                "read",
                "write",
                "cas",
                HttpObjects.APPEND,
                HttpObjects.READ_LIST,
                HttpObjects.INCREMENT,
                "missing",
                "refused",
                "failed",
                "acknowledged",
                HttpLogin.LOGIN_KEY,
                HttpLogin.EXPIRED_KEY,
                "value",
                "headers",
                "remove",
                "leads",
                StatusDefinition.KEY,
                "replica",
                VERSION_VARIABLE));
    boolean hasVersion = keys.text(VERSION_VARIABLE).isPresent();
    HttpLogin login = HttpLogin.read(keys, operationVariables(rules));
    Map<String, HttpSequence> requests = new LinkedHashMap<>();
    for (String f : BUILT_IN_OPERATION_NAMES) {
      Optional<YamlNode.Text> configured = keys.text(f);
      if (configured.isPresent()) {
        requests.put(
            f,
            HttpSequence.of(
                parseRequest(
                    configured.get(),
                    withLoginVariables(variables(f, hasVersion), login),
                    Optional.empty())));
      }
    }
    requests.putAll(parseRequests(rules.commands(), login));
    if (rules.requiresReadAndWrite()
        && !(requests.containsKey("read") && requests.containsKey("write"))) {
      throw keys.error("'read' and 'write' are required, for example  read: GET /kv/{key}");
    }
    Map<String, String> headers = new LinkedHashMap<>();
    keys.childMapping("headers", List.of())
        .texts()
        .forEach((name, text) -> headers.put(name, text.source()));
    Request remove =
        keys.text("remove")
            .map(configured -> parseRequest(configured, List.of("prefix"), Optional.empty()))
            .orElse(null);
    checkVersion(keys, headers.values());
    HttpStateQuery stateQuery = HttpStateQuery.read(keys);
    HttpReplica replica = keys.value("replica").map(HttpReplica::read).orElse(null);
    return new HttpDriver(
        requests,
        HttpObjects.read(keys, HttpLogin.variablesOf(login)),
        HttpOutcomeMapper.read(keys),
        login,
        headers,
        stateQuery,
        replica,
        null,
        remove,
        "");
  }

  /**
   * Returns the arguments of all operations, and the variables that they declare under {@code
   * capture}.
   */
  private static List<String> operationVariables(SystemFileRules rules) {
    List<String> names = new ArrayList<>(variables(CAS.f(), true));
    for (SystemFileRules.Command command : rules.commands().values()) {
      names.addAll(command.arguments());
      command.steps().forEach(step -> names.addAll(step.captures().keySet()));
    }
    return names;
  }

  private static List<String> withLoginVariables(
      List<String> variables, @Nullable HttpLogin login) {
    return Stream.concat(variables.stream(), HttpLogin.variablesOf(login).stream()).toList();
  }

  private static Map<String, HttpSequence> parseRequests(
      Map<String, SystemFileRules.Command> commands, @Nullable HttpLogin login) {
    return new LinkedHashMap<>(
        Maps.transformValues(
            commands,
            command ->
                HttpSequence.parse(
                    command.steps(),
                    withLoginVariables(command.arguments(), login),
                    command.value(),
                    command.recorded())));
  }

  /** Returns the requests that perform {@code operation}. */
  HttpSequence sequence(Operation operation) {
    if (operation instanceof StoredOperation stored) {
      return objects.sequence(stored, sequence(READ));
    }
    String name = SystemFileRules.commandOf(operation);
    return Objects.requireNonNull(requests.get(name), name);
  }

  /**
   * Returns a driver that sends only {@code queries}, with the login, headers and statuses of
   * {@code base}, if any.
   */
  static HttpDriver forQueries(
      Map<String, SystemFileRules.Command> queries, @Nullable HttpDriver base) {
    HttpLogin login = base == null ? null : base.login;
    return new HttpDriver(
        parseRequests(queries, login),
        HttpObjects.NONE,
        base == null
            ? HttpOutcomeMapper.read(new YamlNode.Mapping("", Map.of()))
            : base.outcomeMapper,
        login,
        base == null
            ? Map.of()
            : Maps.filterValues(
                base.headers, header -> !base.usesVariable(header, HttpLogin.variablesOf(login))),
        null,
        null,
        null,
        null,
        "");
  }

  public static boolean hasRequestSyntax(String text) {
    return REQUEST.matcher(text.strip()).matches();
  }

  /** Requires that {@code version} is given if, and only if, {@code cas} sends the version. */
  private static void checkVersion(YamlNode.Mapping httpSection, Collection<String> headers) {
    Optional<YamlNode.Text> cas = httpSection.text(CAS.f());
    boolean isSent =
        cas.isPresent()
            && Stream.concat(Stream.of(cas.get().value()), headers.stream())
                .anyMatch(text -> text.contains("{" + VERSION_VARIABLE + "}"));
    Optional<YamlNode.Text> version = httpSection.text(VERSION_VARIABLE);
    if (isSent && version.isEmpty()) {
      throw httpSection.error(
          "{version} requires the key 'version': the header, such as ETag, or the JSON pointer at which a read returns it");
    }
    if (version.isPresent() && (!isSent || httpSection.text(READ.f()).isEmpty())) {
      throw version
          .get()
          .error("'version' requires 'read' and 'cas', and {version} in 'cas' or in 'headers'");
    }
  }

  /** Returns the variables available in the request for the function {@code f}. */
  private static List<String> variables(String f, boolean hasVersion) {
    List<String> all = List.of("key", "value", "expected", VERSION_VARIABLE);
    return hasVersion && f.equals(CAS.f())
        ? all
        : all.subList(0, BUILT_IN_OPERATION_NAMES.indexOf(f) + 1);
  }

  static Request parseRequest(
      YamlNode.Text text, List<String> variables, Optional<String> valuePointer) {
    Matcher parts = REQUEST.matcher(text.source().strip());
    if (!parts.matches()) {
      throw text.error(
          "'"
              + text.value()
              + "' is not a valid request; write METHOD /path [body], for example  PUT /kv/{key} {value}");
    }
    SystemFileRules.rejectMistypedVariables(text, HttpTemplate.VARIABLE, variables);
    for (MatchResult found : HttpTemplate.VARIABLE.matcher(parts.group(2)).results().toList()) {
      if (!variables.contains(found.group(1))) { // Braces in a path are never literal.
        throw text.error(
            "unknown variable '%s' in '%s'%s"
                .formatted(
                    found.group(1),
                    text.value(),
                    NearestName.hintWithChoices(found.group(1), variables)));
      }
    }
    String body = Optional.ofNullable(parts.group(3)).orElse("");
    // Formats of several lines, such as NDJSON, may require the last line break.
    boolean endsLine = body.contains("\n") && text.source().endsWith("\n");
    return new Request(
        parts.group(1), parts.group(2), endsLine ? body + "\n" : body, valuePointer, variables);
  }

  @Override
  public Optional<? extends SystemDriver> withTls(SSLContext context) {
    return Optional.of(
        new HttpDriver(
            requests,
            objects,
            outcomeMapper,
            login,
            headers,
            stateQuery,
            replica,
            context,
            remove,
            prefix));
  }

  /**
   * {@inheritDoc}
   *
   * @throws UserError if a request of the system file could reach keys without the prefix
   */
  @Override
  public Optional<Keyspace> withKeyPrefix(String keyPrefix) {
    // Custom operations may use keys that are not known here.
    return remove == null || !BUILT_IN_OPERATION_NAMES.containsAll(requests.keySet())
        ? Optional.empty()
        : Optional.of(
            HttpKeyspace.of(
                new HttpDriver(
                    requests,
                    objects,
                    outcomeMapper,
                    login,
                    headers,
                    stateQuery,
                    replica,
                    tls,
                    remove,
                    keyPrefix),
                remove));
  }

  /** Sends a request that is not for a single key, and blocks until it has the response. */
  HttpResponse<String> sendBlocking(InetSocketAddress node, Request request, Duration timeout)
      throws IOException {
    HttpSender sender = new HttpSender(this, Map.of(), timeout);
    try {
      return sender.send(sender.build(node, request, timeout));
    } catch (InterruptedException e) {
      throw new IOException("interrupted", e);
    } finally {
      sender.close();
    }
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new BlockingClients<>(
        this, new HttpSender(this, endpoints, timeout), operations(), endpoints, timeout);
  }

  /** Returns clients that run on {@code loop} instead of threads. They use TLS if it does. */
  @Override
  public ClientFactory clients(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new EventLoopHttpClients(this, loop, endpoints, timeout);
  }

  /** Returns whether clients can read a node's own copy of the data. */
  public boolean readsReplicas() {
    return replica != null;
  }

  @Override
  public boolean reportsStatus() {
    return stateQuery != null && stateQuery.identifiesLeader();
  }

  @Override
  public Set<NodeState.Field> nodeStateFields() {
    return stateQuery == null ? Set.of() : stateQuery.fields();
  }

  @Override
  public SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    HttpSender sender = new HttpSender(this, endpoints, STATUS_CONNECT_TIMEOUT);
    return Objects.requireNonNull(stateQuery)
        .probe(
            outcomeMapper,
            endpoints,
            (node, request, timeout) ->
                BlockingProbe.ask(
                        () -> HttpReply.of(sender.send(sender.build(node, request, timeout))))
                    .toCompletableFuture()
                    .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS),
            sender::close);
  }

  /** Returns a status probe that runs on {@code loop} instead of threads. */
  @Override
  public SystemUnderTest.StatusProbe statusProbe(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints) {
    EventLoopHttp http = new EventLoopHttp(loop);
    return Objects.requireNonNull(stateQuery)
        .probe(
            outcomeMapper,
            endpoints,
            (node, request, timeout) ->
                http.send(
                    request.method(),
                    URI.create(
                        loop.scheme()
                            + "://"
                            + NodeAddresses.text(node)
                            + fixedValues().path(request.path())),
                    headersOf(request),
                    fixedValues().body(request.body()),
                    timeout),
            http::close);
  }

  @Override
  public List<String> cumulativeWorkloads() {
    List<String> names = new ArrayList<>(List.of("write-once"));
    if (objects.operations().contains(ListOperation.class)) {
      names.add("ordered-list");
    }
    if (objects.operations().contains(CounterOperation.class)) {
      names.add("counter");
    }
    if (objects.operations().contains(GenerateId.class)) {
      names.add("unique-ids");
    }
    return names;
  }

  /** Returns the operations for which the system file has requests. */
  Set<Class<? extends Operation>> operations() {
    Set<Class<? extends Operation>> supported = new LinkedHashSet<>();
    if (!BUILT_IN_OPERATION_NAMES.containsAll(requests.keySet())) {
      supported.addAll(SystemFileRules.OPERATIONS);
    }
    for (Operation each : List.of(READ, WRITE, CAS)) {
      if (requests.containsKey(each.f())) {
        supported.add(each.getClass());
      }
    }
    if (replica != null) {
      supported.add(ReadReplica.class);
    }
    supported.addAll(objects.operations());
    return supported;
  }

  /** Returns the values for a request that belongs to no operation. */
  HttpTemplate fixedValues() {
    return new HttpTemplate(Map.of("prefix", prefix), Map.of());
  }

  /** Returns the headers to send with a request that belongs to no operation. */
  Map<String, String> headersOf(Request request) {
    return headersOf(request, HttpTemplate.EMPTY);
  }

  /** Returns the headers to send with {@code request}, as a new map. */
  Map<String, String> headersOf(Request request, HttpTemplate values) {
    List<String> defined = new ArrayList<>(request.variables());
    defined.addAll(values.captured().keySet());
    Map<String, String> all = new LinkedHashMap<>();
    headers.forEach((name, template) -> {
      if (!usesVariable(template, defined)) {
        all.put(name, values.header(template));
      }
    });
    if (request.isJson() && headers.keySet().stream().noneMatch(CONTENT_TYPE::equalsIgnoreCase)) {
      all.put(CONTENT_TYPE, "application/json");
    }
    return all;
  }

  /** Returns whether {@code header} uses a variable of some request, other than {@code except}. */
  private boolean usesVariable(String header, List<String> except) {
    return Stream.concat(
            HttpLogin.variablesOf(login).stream(),
            requests.values().stream()
                .flatMap(HttpSequence::requests)
                .flatMap(request -> request.variables().stream()))
        .anyMatch(variable -> !except.contains(variable) && header.contains("{" + variable + "}"));
  }

  /** Returns the values of the variables for {@code operation}, as a new map. */
  Map<String, String> argumentsOf(Operation operation) {
    Map<String, String> arguments = new LinkedHashMap<>(SystemFileRules.argumentsOf(operation));
    if (!prefix.isEmpty()) {
      arguments.computeIfPresent("key", (_, key) -> HttpKeyspace.prefixed(prefix, key));
    }
    return arguments;
  }
}
