package dev.faultline.raft.tls;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** A blocking TLS connection that has completed its handshake, intended for a single request. */
public record TlsConnection(SSLSocket socket, long handshakeNanos) implements AutoCloseable {

  /** Performs the TLS handshake over {@code connection}, whose socket timeout limits each read. */
  public static TlsConnection handshake(Socket connection, SSLContext context) throws IOException {
    long startNanos = System.nanoTime();
    var socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(
                    connection,
                    connection.getInetAddress().getHostAddress(),
                    connection.getPort(),
                    true);
    try {
      socket.startHandshake();
      return new TlsConnection(socket, System.nanoTime() - startNanos);
    } catch (IOException e) {
      // Close without a TLS alert, which the other side would take for a rejection. The JDK wraps a
      // read timeout in a TLS error, so unwrap it.
      connection.close();
      throw e.getCause() instanceof SocketTimeoutException timeout ? timeout : e;
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
