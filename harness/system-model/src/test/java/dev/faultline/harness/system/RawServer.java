package dev.faultline.harness.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads a request from each connection, answers with the same bytes, and ends the connection. */
public final class RawServer implements AutoCloseable {

  private final ServerSocket listener = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
  private final InetSocketAddress address =
      new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
  private final AtomicInteger requests = new AtomicInteger();
  private volatile boolean listensOnce;

  public RawServer(String answer) throws IOException {
    Thread.ofVirtual().start(() -> serve(answer.getBytes(StandardCharsets.US_ASCII)));
  }

  public InetSocketAddress address() {
    return address;
  }

  public int requests() {
    return requests.get();
  }

  /** Refuses all connections after the first one, as if killed. */
  public void listenForOneConnection() {
    listensOnce = true;
  }

  private void serve(byte[] answer) {
    while (true) {
      try (Socket client = listener.accept()) {
        if (listensOnce) {
          listener.close();
        }
        if (client.getInputStream().read(new byte[10_000]) > 0) {
          requests.incrementAndGet();
          client.getOutputStream().write(answer);
        }
      } catch (IOException e) {
        return; // It is closed.
      }
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
