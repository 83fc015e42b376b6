package dev.faultline.workloads.etcd;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.List;

/**
 * Classifies etcd errors as definite (the operation had no effect) or indefinite. The first rule
 * that matches a failure applies. The last rule matches everything and is indefinite.
 *
 * <p>The rules follow etcd's server, and the messages are those of its package {@code rpctypes}. A
 * rule is definite only if every server code path that returns the error either rejects the request
 * before proposing it, or rejects it deterministically on every node when applying it. Two rules
 * are deliberately counterintuitive:
 *
 * <ul>
 *   <li>{@code mvcc: database space exceeded} is <em>indefinite</em>: the apply step checks the
 *       quota, performs the put anyway, and then returns this error ({@code quotaApplierV3}).
 *   <li>{@code UNAVAILABLE} is indefinite even with the message {@code no leader}: etcd's own
 *       client retries a write on this status only if there was no connection to send it over.
 * </ul>
 *
 * <p>Immutable.
 */
public record ErrorTable(List<Rule> rules) {

  /** The wildcard that matches every status. */
  static final String ANY = "*";

  private static final ErrorTable ETCD =
      new ErrorTable(
          List.of(
              // Nothing was sent: the only definite failures that the client can prove by itself.
              definiteUnsent(
                  "DEADLINE_EXCEEDED",
                  "not-connected",
                  "no connection was established before the deadline"),
              definiteUnsent("UNAVAILABLE", "not-connected", "no connection could be opened"),
              definiteUnsent(
                  ANY, "not-sent", "the call ended before it was assigned to a connection"),
              // Rejected before being proposed, or rejected by every node when applied.
              definite("RESOURCE_EXHAUSTED", "etcdserver: too many requests", "too-many-requests")
                  .because(
                      "rejected before being proposed, because the node is too far behind in applying its log"),
              definite("UNKNOWN", "etcdserver: too many requests", "too-many-requests")
                  .because("the same rejection, which etcd releases send without a gRPC code"),
              definite("FAILED_PRECONDITION", "etcdserver: not leader", "not-leader")
                  .because("the node rejected the request without proposing it"),
              definite("FAILED_PRECONDITION", "", "failed-precondition")
                  .because("rejected because of the system's current state"),
              definite("INVALID_ARGUMENT", "", "invalid-argument")
                  .because("rejected because the request is invalid"),
              definite("NOT_FOUND", "", "not-found").because("the requested object does not exist"),
              definite("OUT_OF_RANGE", "", "out-of-range")
                  .because("the requested revision is compacted or in the future"),
              definite("UNIMPLEMENTED", "", "unimplemented")
                  .because("the server does not implement the method"),
              definite("UNAVAILABLE", "rpc not supported for learner", "not-a-voter")
                  .because("the node rejected the request without proposing it"),
              // Errors of etcd's lock and election services, which have no specific gRPC codes.
              definite("UNKNOWN", "mutex: session is expired", "lease-ended")
                  .because(
                      "the lease expired while the client was waiting, which removed it from the queue"),
              definite("UNKNOWN", "etcdserver: requested lease not found", "not-found")
                  .because("the lease for the lock or election does not exist"),
              definite("UNKNOWN", "election: not leader", "not-elected")
                  .because("the leader's key no longer exists, so nothing was written"),
              definite("UNKNOWN", "election: no leader", "nobody-elected")
                  .because("the election has no leader"),
              // The request may be in the log, and may be committed later.
              indefinite("UNAVAILABLE", "etcdserver: request timed out", "timeout")
                  .because("the proposal did not commit in time, but may still commit"),
              indefinite("UNAVAILABLE", "etcdserver: leader changed", "leader-changed")
                  .because("the proposal may be in the new leader's log"),
              indefinite("UNAVAILABLE", "etcdserver: no leader", "no-leader")
                  .because("the leader may have been lost after the proposal"),
              indefinite("UNAVAILABLE", "etcdserver: server stopped", "server-stopped")
                  .because("the server may have stopped after the proposal"),
              indefinite("UNAVAILABLE", "", "unavailable")
                  .because("the connection broke, possibly after the request was processed"),
              indefinite("RESOURCE_EXHAUSTED", "database space exceeded", "no-space")
                  .because("etcd returns this error after applying the put"),
              indefinite("RESOURCE_EXHAUSTED", "", "resource-exhausted")
                  .because(
                      "also returned for an oversized response, after the request was applied"),
              indefinite("DEADLINE_EXCEEDED", "", "timeout")
                  .because("a request that timed out may still take effect"),
              indefinite("CANCELLED", "", "cancelled")
                  .because("the call was cancelled while in progress"),
              indefinite("ABORTED", "", "aborted")
                  .because("etcd does not specify at which point it aborts"),
              indefinite("INTERNAL", "", "internal")
                  .because("an internal error can occur at any point"),
              indefinite("DATA_LOSS", "", "data-loss").because("the store reports corruption"),
              indefinite("UNKNOWN", "context deadline exceeded", "timeout")
                  .because("a timeout that the server detected first"),
              indefinite("UNKNOWN", "", "unknown")
                  .because("an error without a gRPC code, such as a dropped proposal"),
              indefinite(ANY, "", "unknown").because("no other rule matches")));

  /**
   * A rule that matches some failures and classifies them.
   *
   * @param status the gRPC status code's name, or {@link #ANY}
   * @param text a substring that the message must contain, or empty for any message
   * @param unsentOnly whether the rule matches only requests that never left the client
   * @param definite whether the operation had no effect and never will
   */
  public record Rule(
      String status,
      String text,
      boolean unsentOnly,
      String code,
      boolean definite,
      String reason) {

    private boolean matches(CallFailure failure) {
      return (status.equals(ANY) || status.equals(failure.status()))
          && failure.message().contains(text)
          && !(unsentOnly && failure.sent());
    }
  }

  /** Returns the table for etcd and stores that report errors in the same way. */
  public static ErrorTable etcd() {
    return ETCD;
  }

  /** Returns the error code and message for {@code failure}, and whether it is definite. */
  public OperationError classify(CallFailure failure) {
    Rule rule =
        rules.stream().filter(candidate -> candidate.matches(failure)).findFirst().orElseThrow();
    String detail = failure.message().isEmpty() ? "" : ": " + failure.message();
    return new OperationError(rule.code(), failure.status() + detail, rule.definite());
  }

  /**
   * Returns the outcome of {@code operation} after {@code failure}. A read changes nothing, so any
   * error makes it {@code fail}. A write is {@code fail} only if the error is definite, and
   * otherwise {@code info}.
   */
  public Outcome outcome(Operation operation, CallFailure failure) {
    OperationError error = classify(failure);
    return operation.isReadOnly() || error.definite()
        ? new Outcome.Fail(error)
        : new Outcome.Info(error);
  }

  private static Rule definiteUnsent(String status, String code, String reason) {
    return new Rule(status, "", true, code, true, reason + "; no byte of the request was sent");
  }

  private static RuleBuilder definite(String status, String messageSubstring, String code) {
    return reason -> new Rule(status, messageSubstring, false, code, true, reason);
  }

  private static RuleBuilder indefinite(String status, String messageSubstring, String code) {
    return reason -> new Rule(status, messageSubstring, false, code, false, reason);
  }

  /** A builder step that requires each rule to state its reason. */
  private interface RuleBuilder {
    Rule because(String reason);
  }
}
