package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.rules.NamedOperation;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpConnectTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One operation of an {@link HttpDriver}: its request, the redirects so far, and the meaning of the
 * result. It does no I/O, so that blocking and event-driven clients can share it.
 *
 * <p>A compare-and-set by version takes two requests. It reads the key, and if that has the
 * expected value, writes it on the condition that its version is unchanged.
 */
final class HttpOperation {

  private static final int MAX_REDIRECTS = 5;

  private final HttpDriver driver;
  private final HttpOutcomeMapper outcomeMapper;
  private final Operation operation;
  private final Map<String, String> arguments;
  private final AtomicBoolean hasReadNumber;

  /** Null unless the operation reads a replica. */
  private final @Nullable HttpReplica replica;

  private Request request;
  private URI uri;
  private int redirectCount;

  /** Whether the current request is the read that precedes a compare-and-set by version. */
  private boolean readsVersion;

  /** Whether a node may have applied the request before it redirected it. */
  private boolean mayHaveApplied;

  /**
   * Prepares the first request.
   *
   * @param origin the scheme, host and port of the node
   * @param hasReadNumber whether any read of the run has returned a number. Until then, a
   *     non-numeric value may be due to a mistake in the system file, and is not treated as data.
   */
  HttpOperation(
      HttpDriver driver, String origin, Operation operation, AtomicBoolean hasReadNumber) {
    this.driver = driver;
    this.outcomeMapper = driver.outcomeMapper();
    this.operation = operation;
    this.replica = operation instanceof ReadReplica ? driver.replica() : null;
    this.arguments = replica == null ? driver.argumentsOf(operation) : new LinkedHashMap<>();
    this.hasReadNumber = hasReadNumber;
    this.readsVersion =
        operation instanceof Operation.CompareAndSet && !outcomeMapper.versionLocation().isEmpty();
    if (replica == null) {
      String command = readsVersion ? "read" : SystemFileRules.commandOf(operation);
      this.request = Objects.requireNonNull(driver.requests().get(command), command);
    } else {
      this.request = replica.request();
    }
    this.uri = URI.create(origin + HttpDriver.substitute(request.path(), arguments));
  }

  String method() {
    return request.method();
  }

  Map<String, String> headers() {
    return driver.headersOf(request, arguments);
  }

  String body() {
    return HttpDriver.substitute(request.body(), arguments);
  }

  /** Returns where the request must be sent next. */
  URI uri() {
    return uri;
  }

  /** Returns whether the operation has only read so far, to get the version of its key. */
  boolean readsVersion() {
    return readsVersion;
  }

  boolean wasRedirected() {
    return redirectCount > 0;
  }

  /** Returns the outcome, or empty if another request must be sent to the new {@link #uri}. */
  Optional<Outcome> onResponse(HttpReply response) {
    if (replica != null) {
      return Optional.of(replica.outcome(response));
    }
    Optional<String> location = response.headers().firstValue("Location");
    if (!HttpOutcomeMapper.isMethodPreservingRedirect(response.statusCode())
        || location.isEmpty()
        || redirectCount == MAX_REDIRECTS) {
      if (readsVersion && operation instanceof Operation.CompareAndSet cas) {
        return onVersionRead(cas, response);
      }
      Outcome outcome =
          operation instanceof NamedOperation
              ? customOperationOutcome(response)
              : builtInOperationOutcome(operation, response);
      return Optional.of(mayHaveApplied ? indeterminateIfFailed(outcome) : outcome);
    }
    mayHaveApplied |=
        !operation.isReadOnly() && !readsVersion && !outcomeMapper.failed().contains(response);
    uri = uri.resolve(location.get());
    redirectCount++;
    return Optional.empty();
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
    request = Objects.requireNonNull(driver.requests().get(cas.f()));
    arguments.put(
        HttpDriver.VERSION_VARIABLE, URLEncoder.encode(version.get(), StandardCharsets.UTF_8));
    uri =
        URI.create(
            uri.getScheme()
                + "://"
                + uri.getRawAuthority()
                + HttpDriver.substitute(request.path(), arguments));
    arguments.put(HttpDriver.VERSION_VARIABLE, version.get());
    readsVersion = false;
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
  private Outcome customOperationOutcome(HttpReply response) {
    Outcome outcome =
        request
            .value()
            .map(outcomeMapper::withValuePointer)
            .orElse(outcomeMapper)
            .outcome(operation, response);
    return operation instanceof NamedOperation.RuleQuery && outcome instanceof Outcome.Ok ok
        ? new Outcome.Ok(
            ok.value(),
            RulesChecker.meta(request.method() + " " + request.path(), request.value().orElse("")))
        : outcome;
  }

  /** Maps a response. A non-numeric value is unreadable until some read has returned a number. */
  private Outcome builtInOperationOutcome(Operation sentOperation, HttpReply response) {
    Outcome outcome = outcomeMapper.outcome(sentOperation, response);
    if (!sentOperation.isReadOnly() || !(outcome instanceof Outcome.Ok(Json seen, var unused))) {
      return outcome;
    }
    if (seen instanceof Json.Int) {
      hasReadNumber.set(true);
    }
    return seen instanceof Json.Text(String text) && !hasReadNumber.get()
        ? HttpOutcomeMapper.unreadable(text)
        : outcome;
  }
}
