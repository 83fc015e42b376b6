package dev.faultline.raft.transport;

import com.google.common.base.Throwables;
import io.netty.handler.ssl.NotSslRecordException;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Describes TLS handshake failures for log messages. Stateless. */
final class TlsErrors {

  /** The alert sent by a peer that abandons a handshake (RFC 8446, section 6.1). */
  private static final String PEER_TIMEOUT_ALERT = "user_canceled";

  private TlsErrors() {}

  /**
   * Returns a description of {@code failure} if it is a TLS error other than an abandoned
   * handshake, otherwise null.
   */
  static @Nullable String describe(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotSslRecordException) {
        return "this is no TLS"; // The exception's message quotes the bytes, which vary.
      }
      if (cause instanceof SSLException error) {
        return isPeerTimeout(failure) ? null : describe(error);
      }
    }
    return null;
  }

  private static String describe(SSLException error) {
    Throwable root = Throwables.getRootCause(error);
    String message = String.valueOf(root.getMessage());
    if (root instanceof GeneralSecurityException) {
      return "its certificate is not accepted: " + message;
    }
    if (message.contains("Empty client certificate chain")) {
      return "it shows no certificate";
    }
    return message.contains("fatal alert") && message.contains("certificate")
        ? "it does not accept this node's certificate: " + message
        : "TLS: " + message;
  }

  /**
   * Returns whether the other side abandoned the handshake because this side was slow, which is not
   * a configuration error.
   */
  static boolean isPeerTimeout(Throwable failure) {
    return String.valueOf(Throwables.getRootCause(failure).getMessage())
        .contains(PEER_TIMEOUT_ALERT);
  }
}
