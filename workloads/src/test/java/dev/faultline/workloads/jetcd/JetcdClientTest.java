package dev.faultline.workloads.jetcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Outcome;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JetcdClientTest extends ClientContract {

  /** One that opens, up to four that call, and Vert.x's: event loop, watchdog, one to spare. */
  private static final int MAX_THREADS = 8;

  @Override
  ClientFactory make(InetSocketAddress address, Duration deadline) {
    return new JetcdClientFactory(Map.of("n1", address), deadline, null);
  }

  @Test
  void aStreamThatIsAlwaysRefusedLeavesTheWriteUnknown() {
    // gRPC begins a second stream by itself: the server said that it never looked at the first.
    RefusingHttp2Server server = keep(new RefusingHttp2Server(Integer.MAX_VALUE));

    Outcome outcome = invoke(client(server.address(), LONG), WRITE);

    assertThat(outcome).isInstanceOf(Outcome.Info.class);
    assertThat(server.streams()).as("streams begun").isEqualTo(2);
    assertThat(server.processed()).isZero();
  }

  @Test
  void aStreamThatIsRefusedOnceIsProcessedOnce() {
    RefusingHttp2Server server = keep(new RefusingHttp2Server(1));

    Outcome outcome = invoke(client(server.address(), LONG), WRITE);

    assertThat(outcome).isInstanceOf(Outcome.Ok.class);
    assertThat(server.streams()).as("streams begun").isEqualTo(2);
    assertThat(server.processed()).isEqualTo(1);
  }

  @Tag("nightly")
  @Test
  void twoHundredClientsLeaveNoThreadAndNoConnectionBehind() {
    ScriptedServer server = server();
    ClientFactory factory = factory(server.address(), LONG);

    for (int i = 0; i < 200; i++) {
      openUseClose(factory);
    }

    assertThat(clientThreads()).isLessThanOrEqualTo(MAX_THREADS);
    assertThat(server.received()).hasSize(200);
    assertThat(server.connectionsAccepted()).isEqualTo(200);
    await().until(() -> server.connectionsOpen() == 0);
    factory.close();
    await().until(() -> clientThreads() == 0);
  }

  @Test
  void closingAClientLeavesTheVertxOfTheOthersRunning() {
    ScriptedServer server = server();
    ClientFactory factory = factory(server.address(), LONG);
    Client survivor = keep(get(factory.open("n1").toCompletableFuture()));

    openUseClose(factory);

    assertThat(invoke(survivor, WRITE)).isInstanceOf(Outcome.Ok.class);
    openUseClose(factory);
  }

  @Test
  void anOperationAfterTheFactoryIsClosedIsADefiniteFailure() {
    ScriptedServer server = server();
    ClientFactory factory = factory(server.address(), LONG);
    Client client = keep(get(factory.open("n1").toCompletableFuture()));
    factory.close();

    assertThat(failed(invoke(client, WRITE)).definite()).isTrue();
    assertThat(server.received()).isEmpty();
  }

  @Test
  void anUnknownNodeIsAnErrorThatNamesTheKnownOnes() {
    ClientFactory factory =
        factory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), LONG);

    assertThatThrownBy(() -> get(factory.open("n9").toCompletableFuture()))
        .hasMessageContaining("n9")
        .hasMessageContaining("[n1]");
  }

  @Test
  void aClosedFactoryOpensNothing() {
    ClientFactory factory =
        factory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), LONG);
    factory.close();

    assertThatThrownBy(() -> get(factory.open("n1").toCompletableFuture()))
        .hasMessageContaining("the factory is closed");
  }

  @Test
  void anIpv6AddressIsUnderstood() {
    // Port 1 is nobody's; where there is no IPv6, the connection fails in another way.
    InetAddress loopback = InetAddresses.forString("::1");

    OperationError error = failed(invoke(client(new InetSocketAddress(loopback, 1), LONG), WRITE));

    assertThat(error.code()).isEqualTo("not-connected");
    assertThat(error.message()).contains("0:0:0:0:0:0:0:1");
  }

  private void openUseClose(ClientFactory factory) {
    Client client = get(factory.open("n1").toCompletableFuture());
    assertThat(invoke(client, WRITE)).isInstanceOf(Outcome.Ok.class);
    get(client.close().toCompletableFuture());
  }

  /** Counts threads of ours, of Vert.x, of jetcd and of gRPC; the server has its own. */
  private static long clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name ->
            name.startsWith("etcd-client")
                || name.startsWith("vert")
                || name.startsWith("jetcd")
                || name.startsWith("grpc-default"))
        .count();
  }
}
