package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class TlsLoopTest {

  /** A connection to the JDK's TLS server, which requires a client certificate and echoes data. */
  private static final class Echo
      implements ClientLoop, ClientLoop.ClientSocket, ClientLoop.Listener {

    final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    final ByteArrayOutputStream echoed = new ByteArrayOutputStream();
    final List<String> events = new ArrayList<>();
    final SSLEngine server;
    final ClientSocket client;
    private final List<Listener> sockets = new ArrayList<>();
    private final ByteBuffer toEcho = ByteBuffer.allocate(1 << 20);
    private int consumed;

    Echo(SSLContext ofServer, long seed) throws SSLException {
      server = ofServer.createSSLEngine();
      server.setUseClientMode(false);
      server.setNeedClientAuth(true);
      server.setHandshakeApplicationProtocolSelector((_, offered) -> offered.getFirst());
      SSLContext context = RunCertificates.forSimulation().client(new Random(seed));
      client =
          new TlsLoop(this, context, "h2").dial(InetSocketAddress.createUnresolved("n1", 1), this);
      sockets.getFirst().connected();
      serve();
    }

    /** Runs the server until it is idle. Its bytes arrive in pieces that split records. */
    void serve() throws SSLException {
      for (boolean isBusy = true; isBusy; ) {
        for (Runnable task; (task = server.getDelegatedTask()) != null; ) {
          task.run();
        }
        ByteBuffer output = ByteBuffer.allocate(1 << 16);
        server.wrap(toEcho.flip(), output);
        toEcho.compact();
        isBusy = output.flip().hasRemaining();
        while (output.hasRemaining()) {
          byte[] piece = new byte[Math.min(333, output.remaining())];
          output.get(piece);
          sockets.getFirst().received(piece, piece.length);
        }
        SSLEngineResult result =
            server.unwrap(ByteBuffer.wrap(sent.toByteArray()).position(consumed), toEcho);
        consumed += result.bytesConsumed();
        isBusy |= result.bytesConsumed() > 0;
      }
    }

    @Override
    public ClientSocket dial(InetSocketAddress address, Listener listener) {
      sockets.add(listener);
      return this;
    }

    @Override
    public Runnable schedule(Duration delay, Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void send(byte[] data) {
      sent.writeBytes(data);
    }

    @Override
    public void close() {}

    @Override
    public void connected() {
      events.add("connected");
    }

    @Override
    public void received(byte[] data, int length) {
      echoed.write(data, 0, length);
    }

    @Override
    public void connectionFailed(String why) {
      events.add(why);
    }

    @Override
    public void closedByServer(String why) {
      events.add("closed");
    }
  }

  private static Echo connect(long seed) throws SSLException {
    return new Echo(RunCertificates.forSimulation().client(new Random(0)), seed);
  }

  @Test
  void carriesDataOfSeveralRecordsUntilTheServerCloses() throws SSLException {
    byte[] data = new byte[50_000];
    new Random(1).nextBytes(data);
    Echo echo = connect(1);

    echo.client.send(data);
    echo.serve();
    echo.server.closeOutbound();
    echo.serve();

    assertThat(echo.echoed.toByteArray()).isEqualTo(data);
    assertThat(echo.events).containsExactly("connected", "closed");
    assertThat(echo.server.getApplicationProtocol()).isEqualTo("h2");
  }

  @Test
  void theSeedDeterminesEveryByteOfTheHandshake() throws SSLException {
    assertThat(connect(1).sent.toByteArray())
        .isEqualTo(connect(1).sent.toByteArray())
        .isNotEqualTo(connect(2).sent.toByteArray());
  }

  @Test
  void anUntrustedServerIsNeverConnected() throws SSLException {
    Echo echo = new Echo(RunCertificates.create(Instant.now(), Duration.ZERO).client(), 1);

    assertThat(echo.events).singleElement().asString().startsWith("TLS: ");
  }
}
