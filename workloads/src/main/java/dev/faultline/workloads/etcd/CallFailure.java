package dev.faultline.workloads.etcd;

import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import java.util.concurrent.CompletionException;

/** Signals that an etcd call ended with an error or without a response. */
public final class CallFailure extends RuntimeException {

  /** The prefix of etcd's own error messages. Receiving one proves that the connection works. */
  private static final String SERVER_MESSAGE_PREFIX = "etcdserver:";

  private final String status;
  private final boolean sent;

  /**
   * Creates a failure.
   *
   * @param status the name of the gRPC status code, such as {@code UNAVAILABLE}
   * @param message the error message of the server or the transport; empty if there is none
   * @param sent false only if it is certain that no byte of the request was handed to a connection,
   *     and that none ever will be
   */
  public CallFailure(String status, String message, boolean sent) {
    // No stack trace: a run has thousands of these, and their origin is of no interest.
    super(message, null, false, false);
    this.status = status;
    this.sent = sent;
  }

  /**
   * Converts the exception of a failed stage into a call failure. Unrecognized exceptions, such as
   * those caused by a malformed response, get the status {@code UNKNOWN}.
   */
  public static CallFailure of(Throwable failure) {
    return switch (failure) {
      case CallFailure it -> it;
      case CompletionException wrapped when wrapped.getCause() != null -> of(wrapped.getCause());
      // etcd reports a missing lease in a normal response, which jetcd turns into its own
      // exception.
      case EtcdException it when it.getErrorCode() == ErrorCode.NOT_FOUND ->
          new CallFailure("NOT_FOUND", String.valueOf(it.getMessage()), true);
      default -> new CallFailure("UNKNOWN", failure.toString(), true);
    };
  }

  public String status() {
    return status;
  }

  public String message() {
    return String.valueOf(getMessage());
  }

  /** Returns whether a part of the request may have left the client. */
  public boolean sent() {
    return sent;
  }

  /** Returns whether the next call should go over a fresh connection. */
  public boolean requiresReconnect() {
    boolean connectionLost =
        status.equals("UNAVAILABLE") && !message().startsWith(SERVER_MESSAGE_PREFIX);
    return connectionLost || status.equals("DEADLINE_EXCEEDED") || !sent;
  }
}
