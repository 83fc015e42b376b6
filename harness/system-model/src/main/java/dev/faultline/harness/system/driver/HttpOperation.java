package dev.faultline.harness.system.driver;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.nemeses.CredentialNames;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.GenerateId;
import dev.faultline.workloads.objects.ListOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpConnectTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One operation of an {@link HttpDriver}: its requests, the redirects so far, and the meaning of
 * the result. It does no I/O, so that blocking and event-driven clients can share it.
 *
 * <p>A compare-and-set by version takes two requests. It reads the key, and if that has the
 * expected value, writes it on the condition that its version is unchanged.
 *
 * <p>A client without a session logs in first. An operation with several requests stops at the
 * first error. Once one of them has succeeded, it can no longer fail definitely.
 */
final class HttpOperation {

  private static final int MAX_REDIRECTS = 5;
  private static final List<String> UNANSWERED_CODES = List.of("timeout", "no-answer");

  private final HttpDriver driver;
  private final HttpOutcomeMapper outcomeMapper;
  private final Operation operation;
  private final Map<String, String> arguments;
  private final AtomicBoolean hasReadNumber;

  /** Null unless the operation reads a replica. */
  private final @Nullable HttpReplica replica;

  private final HttpSession session;
  private HttpSequence.Progress progress;

  /** Null unless the client is logging in. */
  private HttpSequence.@Nullable Progress loginProgress;

  /** An operation logs in at most once, so that a rejected login does not loop. */
  private boolean hasTriedLogin;

  /** Whether an earlier request of this operation has succeeded, and may have changed data. */
  private boolean isPartlyApplied;

  private Map<String, String> headers = Map.of();
  private String body = "";
  private URI uri;
  private int redirectCount;

  /** Whether the current request is the read that precedes a compare-and-set by version. */
  private boolean readsVersion;

  /** Whether a node may have applied the request before it redirected it. */
  private boolean mayHaveApplied;

  /**
   * Prepares the first request.
   *
   * @param hasReadNumber whether any read of the run has returned a number. Until then, a
   *     non-numeric value may be due to a mistake in the system file, and is not treated as data.
   */
  HttpOperation(
      HttpDriver driver, HttpSession session, Operation operation, AtomicBoolean hasReadNumber) {
    this.driver = driver;
    this.outcomeMapper = driver.outcomeMapper();
    this.operation = operation;
    this.replica = operation instanceof ReadReplica ? driver.replica() : null;
    this.arguments = replica == null ? driver.argumentsOf(operation) : new LinkedHashMap<>();
    this.hasReadNumber = hasReadNumber;
    this.readsVersion =
        operation instanceof Operation.CompareAndSet && !outcomeMapper.versionLocation().isEmpty();
    this.session = session;
    this.progress =
        replica == null
            ? driver.sequence(readsVersion ? new Operation.Read("") : operation).start()
            : HttpSequence.of(replica.request()).start();
    this.uri = URI.create(session.origin());
    session.inheritCredentials();
    prepareRequest();
  }

  /** Prepares the operation's current request, or one of the login that must precede it. */
  private void prepareRequest() {
    HttpLogin login = driver.login();
    if (login != null && !session.isLoggedIn() && loginProgress == null) {
      session.beginLogin();
      loginProgress = login.requests().start();
      hasTriedLogin = true;
    }
    Map<String, String> inPath = new LinkedHashMap<>(arguments);
    if (operation instanceof Operation.CompareAndSet) {
      inPath.computeIfPresent(
          HttpDriver.VERSION_VARIABLE,
          (_, version) -> URLEncoder.encode(version, StandardCharsets.UTF_8));
    }
    // After a redirect, the remaining requests go to the node that has answered.
    uri =
        URI.create(
            uri.getScheme()
                + "://"
                + uri.getRawAuthority()
                + template(inPath).path(request().path()));
    body = template(arguments).body(request().body());
    prepareHeaders();
  }

  private void prepareHeaders() {
    headers = driver.headersOf(request(), template(arguments));
    if (wasRedirected() && !session.trusts(uri)) { // RFC 9110, section 15.4.
      headers.keySet().removeIf(CredentialNames::mayBeCredential);
    }
    if (keepsState()) {
      session.cookies().addTo(headers, Objects.requireNonNullElse(uri.getRawPath(), ""));
      if (HttpTemplate.isForm(request().body())) {
        headers.keySet().removeIf(HttpDriver.CONTENT_TYPE::equalsIgnoreCase);
        headers.put(HttpDriver.CONTENT_TYPE, "application/x-www-form-urlencoded");
      }
    }
  }

  private HttpTemplate template(Map<String, String> operationArguments) {
    return new HttpTemplate(loginProgress == null ? operationArguments : Map.of(), captured());
  }

  private Map<String, CapturedValue> captured() {
    Map<String, CapturedValue> all = new LinkedHashMap<>(session.variables());
    all.putAll(currentProgress().captured());
    return all;
  }

  private HttpSequence.Progress currentProgress() {
    return loginProgress == null ? progress : loginProgress;
  }

  private Request request() {
    return currentProgress().request();
  }

  /** Returns whether cookies and values are carried from one request to the next. */
  boolean keepsState() {
    return driver.login() != null || progress.hasSeveralRequests();
  }

  String method() {
    return request().method();
  }

  Map<String, String> headers() {
    return headers;
  }

  String body() {
    return body;
  }

  /** Returns where the request must be sent next. */
  URI uri() {
    return uri;
  }

  /** Returns whether the current request only logs in, or reads the version of a key. */
  boolean isPreliminary() {
    return readsVersion || loginProgress != null;
  }

  boolean wasRedirected() {
    return redirectCount > 0;
  }

  /** Must precede each request. Returns the operation's outcome if the request must not be sent. */
  Optional<Outcome> beforeRequest() {
    if (loginProgress != null && !session.admitLogin()) {
      return Optional.of(
          failure(
              new OperationError(
                  "not-sent", "not sent, because earlier logins are unanswered", true)));
    }
    session.beforeRequest(progress.hasSeveralRequests() && !operation.isReadOnly());
    return Optional.empty();
  }

  /** Returns the outcome, or empty if another request must be sent to the new {@link #uri}. */
  Optional<Outcome> onResponse(HttpReply response) {
    if (keepsState()) {
      session.cookies().update(response);
    }
    Optional<URI> target = redirectTarget(response);
    if (target.isPresent()) {
      mayHaveApplied |=
          !operation.isReadOnly() && !isPreliminary() && !outcomeMapper.failed().contains(response);
      uri = target.get();
      redirectCount++;
      prepareHeaders();
      return Optional.empty();
    }
    return onFinalResponse(response).map(this::finish);
  }

  private Outcome finish(Outcome outcome) {
    if (outcome instanceof Outcome.Ok) {
      session.onSuccess();
    } else {
      session.onErrorResponse();
    }
    return switch (outcome) {
      case Outcome.Ok ok -> ok;
      case Outcome.Fail(OperationError error) -> failure(error);
      case Outcome.Info(OperationError error) -> failure(error);
    };
  }

  /** Returns where to repeat the request. Only the node itself can answer for its replica. */
  private Optional<URI> redirectTarget(HttpReply response) {
    if (replica != null
        || isSessionExpired(response)
        || redirectCount == MAX_REDIRECTS
        || !HttpOutcomeMapper.isMethodPreservingRedirect(response.statusCode())) {
      return Optional.empty();
    }
    return response
        .redirectLocation()
        .map(uri::resolve)
        .filter(target -> !keepsState() || session.trusts(target));
  }

  private boolean isSessionExpired(HttpReply response) {
    HttpLogin login = driver.login();
    return login != null && loginProgress == null && login.isRequiredBy(response, uri);
  }

  private Optional<Outcome> onFinalResponse(HttpReply response) {
    if (loginProgress != null) {
      return onLoginResponse(loginProgress, response);
    }
    if (isSessionExpired(response)) {
      return onSessionExpired(response);
    }
    if (replica != null) {
      return Optional.of(replica.outcome(response));
    }
    if (readsVersion && operation instanceof Operation.CompareAndSet cas) {
      return onVersionRead(cas, response);
    }
    Optional<Outcome> outcome =
        operation instanceof NamedOperation
            ? onCustomResponse(response)
            : Optional.of(storeOutcome(response));
    return mayHaveApplied ? outcome.map(HttpOperation::indeterminateIfFailed) : outcome;
  }

  /** An error omits the response's body, which may repeat the password. */
  private Optional<Outcome> onLoginResponse(HttpSequence.Progress login, HttpReply response) {
    if (!HttpLogin.isSuccess(response)) {
      return definiteFailure("http-" + response.statusCode(), "HTTP " + response.statusCode());
    }
    boolean isLast = login.isAtLastRequest();
    Optional<String> missing = login.advance(response);
    if (missing.isPresent()) {
      return missing.map(HttpOperation::missingValue);
    }
    if (isLast) {
      session.completeLogin(login.resultValues());
      session.endLogin(NodeLogins.Result.SUCCEEDED);
      loginProgress = null;
    }
    prepareRequest();
    return Optional.empty();
  }

  /**
   * Logs in and repeats the request, if that cannot apply it twice. The status alone does not show
   * this: a service may pass on the 401 of another one after it has done part of the work.
   *
   * <p>Only an operation's first request is repeated. A later one may depend on state of the lost
   * session, such as a shopping cart.
   */
  private Optional<Outcome> onSessionExpired(HttpReply response) {
    session.expire();
    OperationError error = outcomeMapper.errorOf(response);
    boolean hadNoEffect =
        operation.isReadOnly() || readsVersion || (error.definite() && !mayHaveApplied);
    if (hadNoEffect && !hasTriedLogin && !isPartlyApplied) {
      prepareRequest();
      return Optional.empty();
    }
    return Optional.of(
        BlockingClients.errorOutcome(
            operation, new OperationError(error.code(), error.message(), hadNoEffect)));
  }

  private Optional<Outcome> onCustomResponse(HttpReply response) {
    boolean isLast = progress.isAtLastRequest();
    if (isLast && operation.isReadOnly()) {
      return Optional.of(ruleOutcome(response));
    }
    // Among several requests, a GET only fetches something, such as a form.
    boolean isFetch = progress.hasSeveralRequests() && method().equals("GET");
    if (!outcomeMapper.acknowledges(response, !operation.isReadOnly() && !isFetch)) {
      return Optional.of(BlockingClients.errorOutcome(operation, outcomeMapper.errorOf(response)));
    }
    isPartlyApplied = true;
    Optional<String> missing = progress.advance(response);
    if (missing.isPresent()) {
      return missing.map(
          HttpOutcomeMapper.isGarbled(response)
              ? HttpOperation::garbledValue
              : HttpOperation::missingValue);
    }
    if (isLast) {
      return Optional.of(
          SystemFileRules.success(
              operation, Maps.transformValues(progress.resultValues(), CapturedValue::text)));
    }
    prepareRequest();
    return Optional.empty();
  }

  private static Outcome missingValue(String variable) {
    return new Outcome.Info(
        new OperationError(
            "not-captured",
            "the response has no value for {" + variable + "}; give its place under 'capture'",
            false));
  }

  private static Outcome garbledValue(String variable) {
    return new Outcome.Info(
        new OperationError(
            OperationError.GARBLED,
            "the response has damaged data instead of {" + variable + "}",
            false));
  }

  /** Returns the outcome of the whole operation if its current request ends with {@code error}. */
  Outcome failure(OperationError error) {
    String message =
        session.redact(HttpRedaction.redactHeaders(error.message(), driver.headers()), captured());
    if (loginProgress != null) {
      session.endLogin(
          UNANSWERED_CODES.contains(error.code())
              ? NodeLogins.Result.UNANSWERED
              : NodeLogins.Result.REJECTED);
      message = "login, " + loginProgress.describe() + ": " + message;
    } else if (progress.hasSeveralRequests()) {
      message = progress.describe() + ": " + message;
    }
    boolean isDefinite = !isPartlyApplied && (error.definite() || isPreliminary());
    return BlockingClients.errorOutcome(
        operation, new OperationError(error.code(), message, isDefinite));
  }

  /**
   * Continues with the conditional write if the key has the expected value, and otherwise fails.
   */
  private Optional<Outcome> onVersionRead(Operation.CompareAndSet cas, HttpReply response) {
    Outcome read = builtInOperationOutcome(new Operation.Read(cas.key()), response);
    if (read instanceof Outcome.Fail(OperationError error)) {
      return definiteFailure(error.code(), error.message());
    }
    if (!(read instanceof Outcome.Ok ok && ok.value().equals(Json.of(cas.expected())))) {
      return definiteFailure(OperationError.COMPARE_FAILED, "it held another value");
    }
    Optional<String> version = outcomeMapper.versionIn(response);
    if (version.isEmpty()) {
      return definiteFailure(
          "unreadable", "the response has no version at " + outcomeMapper.versionLocation());
    }
    progress = driver.sequence(cas).start();
    arguments.put(HttpDriver.VERSION_VARIABLE, version.get());
    readsVersion = false;
    prepareRequest();
    return Optional.empty();
  }

  private static Optional<Outcome> definiteFailure(String code, String message) {
    return Optional.of(new Outcome.Fail(new OperationError(code, message, true)));
  }

  /** Returns the exception that ends the operation because the latest request failed. */
  IOException wrapFailure(IOException cause) {
    return mayHaveApplied && isConnectFailure(cause)
        ? new IOException("redirected to " + uri.getAuthority() + ", then " + cause, cause)
        : cause;
  }

  /**
   * Classifies an exception. A failure to connect is definite, since no request was sent.
   *
   * @param hasStarted whether sending had begun
   */
  static OperationError error(Exception error, boolean hasStarted) {
    boolean unsent = isConnectFailure(error);
    String code = unsent ? "not-connected" : error instanceof IOException ? "no-answer" : "client";
    return new OperationError(code, error.toString(), unsent || !hasStarted);
  }

  private static boolean isConnectFailure(Exception error) {
    return error instanceof ConnectException || error instanceof HttpConnectTimeoutException;
  }

  /**
   * Turns an error status into an unknown outcome. A failed comparison is kept, because like a
   * success it is the result of executing the request.
   */
  private static Outcome indeterminateIfFailed(Outcome outcome) {
    return outcome instanceof Outcome.Fail(OperationError error)
            && !error.code().equals(OperationError.COMPARE_FAILED)
        ? new Outcome.Info(
            new OperationError(error.code(), error.message() + " (after a redirect)", false))
        : outcome;
  }

  /** A rule's result carries its request, so that a finding can quote it. */
  private Outcome ruleOutcome(HttpReply response) {
    Request request = request();
    Outcome outcome =
        request
            .value()
            .map(outcomeMapper::withValuePointer)
            .orElse(outcomeMapper)
            .outcome(operation, response);
    return outcome instanceof Outcome.Ok ok
        ? new Outcome.Ok(
            ok.value(),
            RulesChecker.meta(request.method() + " " + request.path(), request.value().orElse("")))
        : outcome;
  }

  /** Maps the response to an operation on a key, a list or a counter. */
  private Outcome storeOutcome(HttpReply response) {
    Outcome outcome = builtInOperationOutcome(operation, response);
    if (!(outcome instanceof Outcome.Ok(Json seen, var _))) {
      return outcome;
    }
    boolean isMissing = seen instanceof Json.Null;
    if (operation instanceof ListOperation.ReadAll list) {
      return new Outcome.Ok(list.result(isMissing ? Json.array() : seen), null);
    }
    if (operation instanceof CounterOperation.ReadSum && isMissing) {
      return new Outcome.Ok(Json.of(0), null);
    }
    return operation instanceof GenerateId ? generatedId(response) : outcome;
  }

  private Outcome generatedId(HttpReply response) {
    Json sum =
        progress.advance(response).isPresent()
            ? Json.NULL
            : StringStoreExecutor.parseNumber(
                Iterables.getOnlyElement(progress.resultValues().values()).text());
    if (sum instanceof Json.Int) {
      hasReadNumber.set(true);
      return new Outcome.Ok(sum, null);
    }
    return (sum instanceof Json.Text && hasReadNumber.get())
            || HttpOutcomeMapper.isGarbled(response)
        ? garbledValue(HttpObjects.SUM_VARIABLE)
        : missingValue(HttpObjects.SUM_VARIABLE);
  }

  /** Maps a response. A non-numeric value is unreadable until some read has returned a number. */
  private Outcome builtInOperationOutcome(Operation sentOperation, HttpReply response) {
    HttpOutcomeMapper mapper =
        sentOperation instanceof ListOperation.ReadAll
            ? driver.objects().listMapper(outcomeMapper, response, hasReadNumber.get())
            : outcomeMapper;
    Outcome outcome = mapper.outcome(sentOperation, response);
    if (!sentOperation.isReadOnly() || !(outcome instanceof Outcome.Ok(Json seen, var _))) {
      return outcome;
    }
    List<Json> values = seen instanceof Json.Array(List<Json> elements) ? elements : List.of(seen);
    for (Json value : values) {
      if (value instanceof Json.Text(String text) && !hasReadNumber.get()) {
        return HttpOutcomeMapper.unreadable(text);
      }
    }
    if (values.stream().anyMatch(Json.Int.class::isInstance)) {
      hasReadNumber.set(true);
    }
    return outcome;
  }
}
