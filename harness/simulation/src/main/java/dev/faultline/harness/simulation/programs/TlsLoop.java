package dev.faultline.harness.simulation.programs;

import dev.faultline.workloads.grpc.ClientLoop;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * Adds TLS to the connections of another loop. A connection counts as established once its
 * handshake has finished.
 *
 * <p>Sessions are never resumed, because the JDK dates their tickets with the real clock.
 *
 * @param protocol the application protocol to negotiate (RFC 7301)
 */
record TlsLoop(ClientLoop plain, SSLContext context, String protocol) implements ClientLoop {

  @Override
  public ClientSocket dial(InetSocketAddress server, Listener listener) {
    SSLEngine engine = context.createSSLEngine(); // Without a peer's name, it caches no session.
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {protocol});
    engine.setSSLParameters(parameters);
    return new Connection(plain, server, engine, listener);
  }

  @Override
  public Runnable schedule(Duration delay, Runnable task) {
    return plain.schedule(delay, task);
  }

  @Override
  public String scheme() {
    return "https";
  }

  private static final class Connection implements ClientSocket, Listener {

    private final InetSocketAddress server;
    private final SSLEngine engine;
    private final Listener listener;
    private final ClientSocket plainSocket;

    /** Holds the result of one call of the engine. */
    private final ByteBuffer output;

    /** The bytes that have been received and not decrypted. */
    private ByteBuffer receivedCiphertext = ByteBuffer.allocate(0);

    private ByteBuffer unsentPlaintext = ByteBuffer.allocate(0);

    private boolean isEstablished;
    private boolean isClosed;

    Connection(ClientLoop plain, InetSocketAddress server, SSLEngine engine, Listener listener) {
      this.server = server;
      this.engine = engine;
      this.listener = listener;
      this.output = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      this.plainSocket = plain.dial(server, this);
    }

    @Override
    public void connected() {
      try {
        engine.beginHandshake();
        advance();
      } catch (SSLException e) {
        fail(e);
      }
    }

    @Override
    public void received(byte[] data, int length) {
      receivedCiphertext = append(receivedCiphertext, data, length);
      try {
        advance();
      } catch (SSLException e) {
        fail(e);
      }
    }

    /** Does what the engine asks for, until it needs more bytes from the server. */
    private void advance() throws SSLException {
      while (!isClosed) {
        HandshakeStatus status = engine.getHandshakeStatus();
        if (status == HandshakeStatus.NEED_TASK) {
          engine.getDelegatedTask().run();
        } else if (status == HandshakeStatus.NEED_WRAP) {
          encryptRecord();
        } else if (status == HandshakeStatus.NOT_HANDSHAKING && !isEstablished) {
          isEstablished = true;
          listener.connected();
        } else if (!encryptQueued() && !decryptRecord()) {
          return;
        }
      }
    }

    /** Sends one record of the application's data, if there is any. Returns whether it did. */
    private boolean encryptQueued() throws SSLException {
      return isEstablished && !isClosed && unsentPlaintext.hasRemaining() && encryptRecord();
    }

    /** Sends one record. Returns false if the engine has produced none. */
    private boolean encryptRecord() throws SSLException {
      int length = engine.wrap(unsentPlaintext, output.clear()).bytesProduced();
      if (length > 0) {
        plainSocket.send(Arrays.copyOf(output.array(), length));
      }
      return length > 0;
    }

    /** Handles one record. Returns false if none has arrived whole. */
    private boolean decryptRecord() throws SSLException {
      SSLEngineResult result = engine.unwrap(receivedCiphertext, output.clear());
      if (result.bytesProduced() > 0) { // The listener may send, which overwrites the buffer.
        listener.received(
            Arrays.copyOf(output.array(), result.bytesProduced()), result.bytesProduced());
      }
      if (result.getStatus() == Status.CLOSED) {
        closedByServer("the server closed the connection: " + server);
      }
      return result.bytesConsumed() > 0;
    }

    @Override
    public void send(byte[] data) {
      unsentPlaintext = append(unsentPlaintext, data, data.length);
      try {
        while (encryptQueued()) {
          // The condition sends one record.
        }
      } catch (SSLException e) {
        fail(e);
      }
    }

    private static ByteBuffer append(ByteBuffer unconsumed, byte[] data, int length) {
      return ByteBuffer.allocate(unconsumed.remaining() + length)
          .put(unconsumed)
          .put(data, 0, length)
          .flip();
    }

    private void fail(SSLException cause) {
      connectionFailed("TLS: " + cause.getMessage() + ": " + server);
    }

    @Override
    public void connectionFailed(String reason) {
      if (!isClosed) {
        close();
        listener.connectionFailed(reason);
      }
    }

    @Override
    public void closedByServer(String reason) {
      if (!isClosed) {
        close();
        listener.closedByServer(reason);
      }
    }

    @Override
    public void close() {
      isClosed = true;
      plainSocket.close();
    }
  }
}
