package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Repeats the tests of the JDK's client with the threadless one, against the same real servers. */
class EventLoopHttpClientsTest extends HttpDriverTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

  @AfterEach
  void stopLoop() {
    loop.shutdownNow();
  }

  private static HttpDriver driver(SystemDescription system) {
    return (HttpDriver) system.driver();
  }

  @Override
  ClientFactory clients(SystemDescription system, Map<String, InetSocketAddress> nodes) {
    return driver(system).clients(new RealSockets(), nodes, Duration.ofSeconds(20));
  }

  @Override
  Outcome invoke(Client client, Operation operation) {
    return CompletableFuture.supplyAsync(() -> client.invoke(operation), loop)
        .thenCompose(Function.identity())
        .join();
  }

  @Override
  NodeStatus status(SystemDescription system, Map<String, InetSocketAddress> nodes) {
    SystemUnderTest.StatusProbe probe = driver(system).statusProbe(new RealSockets(), nodes);
    return CompletableFuture.supplyAsync(() -> probe.status("n1", Duration.ofSeconds(20)), loop)
        .thenCompose(Function.identity())
        .whenComplete((_, failure) -> probe.close())
        .join();
  }

  /** Connects with blocking sockets, and delivers each byte separately on the loop. */
  private final class RealSockets implements ClientLoop {

    @Override
    public ClientSocket dial(InetSocketAddress server, Listener listener) {
      Socket socket = new Socket();
      Thread.ofVirtual().start(() -> read(socket, server, listener));
      return new ClientSocket() {
        @Override
        public void send(byte[] data) {
          try {
            socket.getOutputStream().write(data);
          } catch (IOException _) {
            // The reader reports it.
          }
        }

        @Override
        public void close() {
          try {
            socket.close();
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        }
      };
    }

    private void read(Socket socket, InetSocketAddress server, Listener listener) {
      try {
        socket.connect(server);
        deliver(socket, listener::connected);
        InputStream in = socket.getInputStream();
        for (int next; (next = in.read()) >= 0; ) {
          byte[] one = {(byte) next};
          deliver(socket, () -> listener.received(one, 1));
        }
        deliver(socket, () -> listener.closedByServer("closed"));
      } catch (IOException e) {
        // A failed connect closes the socket, so this is delivered in any case.
        deliver(new Socket(), () -> listener.connectionFailed(e.toString()));
      }
    }

    private void deliver(Socket socket, Runnable event) {
      if (!loop.isShutdown()) {
        loop.execute(() -> {
          if (!socket.isClosed()) {
            event.run();
          }
        });
      }
    }

    @Override
    public Runnable schedule(Duration delay, Runnable task) {
      Future<?> timer = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    }
  }

  /** A network in virtual time, whose events the test triggers. */
  private static final class ScriptedSockets implements ClientLoop {

    final VirtualScheduler time = new VirtualScheduler();
    final List<Listener> dialled = new ArrayList<>();
    int closed;

    @Override
    public ClientSocket dial(InetSocketAddress server, Listener listener) {
      dialled.add(listener);
      return new ClientSocket() {
        @Override
        public void send(byte[] data) {}

        @Override
        public void close() {
          closed++;
        }
      };
    }

    @Override
    public Runnable schedule(Duration delay, Runnable task) {
      return time.after(delay.toNanos(), task)::cancel;
    }

    void respond(String text) {
      byte[] data = text.getBytes(StandardCharsets.UTF_8);
      dialled.getLast().received(data, data.length);
    }
  }

  private Client scriptedClient(ScriptedSockets sockets) throws Exception {
    return driver(system(FILE))
        .clients(sockets, Map.of("n1", Loopback.at(7001)), TIMEOUT)
        .open("n1")
        .toCompletableFuture()
        .join();
  }

  private static CompletableFuture<Outcome> write(Client client) {
    return client.invoke(new Operation.Write("x", 8)).toCompletableFuture();
  }

  @Test
  void aTimeoutIsDefiniteOnlyIfNoConnectionWasMade() throws Exception {
    ScriptedSockets sockets = new ScriptedSockets();
    Client client = scriptedClient(sockets);

    CompletableFuture<Outcome> unsent = write(client);
    sockets.time.runFor(TIMEOUT);
    CompletableFuture<Outcome> sent = write(client);
    sockets.dialled.getLast().connected();
    sockets.time.runFor(TIMEOUT);

    assertThat(unsent.resultNow()).isInstanceOf(Outcome.Fail.class);
    assertThat(sent.resultNow())
        .isEqualTo(new Outcome.Info(new OperationError("timeout", "no answer in time", false)));
    assertThat(sockets.closed).isEqualTo(2);
  }

  @Test
  void redirectsDoNotExtendTheTimeout() throws Exception {
    ScriptedSockets sockets = new ScriptedSockets();
    CompletableFuture<Outcome> outcome = write(scriptedClient(sockets));
    sockets.dialled.getLast().connected();
    sockets.time.runFor(TIMEOUT.dividedBy(2));
    sockets.respond("HTTP/1.1 307 Moved\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n");
    sockets.time.runFor(TIMEOUT.dividedBy(2));

    assertThat(outcome.resultNow()).isInstanceOf(Outcome.Info.class);
    assertThat(sockets.closed).isEqualTo(1);
  }

  @Test
  void aConnectionIsReusedUntilTheServerEndsIt() throws Exception {
    ScriptedSockets sockets = new ScriptedSockets();
    Client client = scriptedClient(sockets);

    CompletableFuture<Outcome> first = write(client);
    sockets.dialled.getLast().connected();
    sockets.respond("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n");
    CompletableFuture<Outcome> second = write(client);
    sockets.respond("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    assertThat(sockets.dialled).hasSize(1);
    CompletableFuture<Outcome> third = write(client);
    sockets.dialled.getLast().connected();
    sockets.respond("+OK\r\n");

    assertThat(sockets.dialled).hasSize(2);
    assertThat(List.of(first.resultNow(), second.resultNow()))
        .hasOnlyElementsOfType(Outcome.Ok.class);
    assertThat(third.resultNow()).isInstanceOf(Outcome.Info.class);
  }
}
