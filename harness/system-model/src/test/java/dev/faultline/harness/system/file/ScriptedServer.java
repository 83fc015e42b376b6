package dev.faultline.harness.system.file;

import dev.faultline.harness.Loopback;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A server that responds to each request of each connection as a test specifies. */
final class ScriptedServer implements AutoCloseable {

  /** Reads one request and returns the response. An exception closes the connection. */
  interface Script {
    byte[] respond(InputStream request, InetSocketAddress server) throws Exception;
  }

  private final ServerSocket listener = new ServerSocket();
  private final InetSocketAddress address;

  ScriptedServer(Script script) throws IOException {
    listener.bind(Loopback.at(0));
    address = Loopback.at(listener.getLocalPort());
    Thread.ofVirtual().start(() -> accept(script));
  }

  InetSocketAddress address() {
    return address;
  }

  private void accept(Script script) {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.ofVirtual().start(() -> serve(client, script));
      }
    } catch (IOException _) {
      // The server was closed.
    }
  }

  private void serve(Socket client, Script script) {
    try (client) {
      while (true) {
        client.getOutputStream().write(script.respond(client.getInputStream(), address));
      }
    } catch (Exception _) {
      // The client or the script ended the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
