package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.rules.NamedOperation;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One operation of an {@link HttpDriver}: its request, the redirects so far, and the meaning of the
 * result. It does no I/O, so that blocking and event-driven clients can share it.
 */
final class HttpOperation {

  private static final int MAX_REDIRECTS = 5;

  private final HttpAnswers answers;
  private final Operation operation;
  private final Request request;
  private final String body;
  private final AtomicBoolean findsValues;
  private URI uri;
  private int redirects;

  /** Whether a node may have applied the request before it redirected it. */
  private boolean mayHaveApplied;

  /**
   * Prepares the first request.
   *
   * @param origin the scheme, host and port of the node
   * @param findsValues whether any read of the run has returned a number. Until then, a non-numeric
   *     value may be due to a mistake in the system file, and is not treated as data.
   */
  HttpOperation(HttpDriver driver, String origin, Operation operation, AtomicBoolean findsValues) {
    String command = FileRules.commandOf(operation);
    this.answers = driver.answers();
    this.operation = operation;
    this.request = Objects.requireNonNull(driver.requests().get(command), command);
    this.body = driver.filledIn(request.body(), operation);
    this.uri = URI.create(origin + driver.filledIn(request.path(), operation));
    this.findsValues = findsValues;
  }

  Request request() {
    return request;
  }

  String body() {
    return body;
  }

  /** Returns where the request must be sent next. */
  URI uri() {
    return uri;
  }

  /** Returns the outcome, or empty if the request must be repeated at the new {@link #uri}. */
  Optional<Outcome> answered(HttpAnswer answer) {
    Optional<String> location = answer.headers().firstValue("Location");
    if (!HttpAnswers.isRedirect(answer.statusCode())
        || location.isEmpty()
        || redirects == MAX_REDIRECTS) {
      Outcome outcome =
          operation instanceof NamedOperation ? customOutcome(answer) : outcome(answer);
      return Optional.of(mayHaveApplied ? indeterminateIfFailed(outcome) : outcome);
    }
    mayHaveApplied |= !operation.isReadOnly() && !answers.failed().contains(answer.statusCode());
    uri = uri.resolve(location.get());
    redirects++;
    return Optional.empty();
  }

  /** Returns the exception that ends the operation because the latest request failed. */
  IOException failed(IOException cause) {
    return mayHaveApplied && isUnsent(cause)
        ? new IOException("redirected to " + uri.getAuthority() + ", then " + cause, cause)
        : cause;
  }

  /**
   * Classifies an exception. A failure to connect is definite, since no request was sent.
   *
   * @param hasStarted whether sending had begun
   */
  static OperationError error(Exception error, boolean hasStarted) {
    boolean unsent = isUnsent(error);
    String code = unsent ? "not-connected" : error instanceof IOException ? "no-answer" : "client";
    return new OperationError(code, error.toString(), unsent || !hasStarted);
  }

  private static boolean isUnsent(Exception error) {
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
  private Outcome customOutcome(HttpAnswer answer) {
    Outcome outcome = request.value().map(answers::at).orElse(answers).outcome(operation, answer);
    return operation instanceof NamedOperation.Question && outcome instanceof Outcome.Ok ok
        ? new Outcome.Ok(
            ok.value(),
            RulesChecker.meta(request.method() + " " + request.path(), request.value().orElse("")))
        : outcome;
  }

  private Outcome outcome(HttpAnswer answer) {
    Outcome outcome = answers.outcome(operation, answer);
    if (!operation.isReadOnly() || !(outcome instanceof Outcome.Ok(Json seen, var unused))) {
      return outcome;
    }
    if (seen instanceof Json.Int) {
      findsValues.set(true);
    }
    return seen instanceof Json.Text(String text) && !findsValues.get()
        ? HttpAnswers.unreadable(text)
        : outcome;
  }
}
