package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.EtcdClient;
import dev.faultline.workloads.etcd.EtcdTransport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SystemDriverTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** A node that is called. */
  private record InThisJvm(EtcdTransport transport) implements ClientEndpoint {}

  private record Unavailable() implements EtcdTransport {

    @Override
    public <R> CompletionStage<R> call(
        Function<io.etcd.jetcd.Client, CompletableFuture<R>> request) {
      return CompletableFuture.failedFuture(new CallFailure("UNAVAILABLE", "n1 was here", true));
    }
  }

  @Test
  void aSystemOpensAClientOfANodeThatHasNoAddress() {
    Client client =
        new CallingDriver()
            .clientsOf(Map.of("n1", new InThisJvm(new Unavailable())), TIMEOUT)
            .open("n1")
            .toCompletableFuture()
            .join();

    Outcome outcome = client.invoke(new Operation.Write("k", 1)).toCompletableFuture().join();
    assertThat(((Outcome.Info) outcome).error().message()).contains("n1 was here");
  }

  @Test
  void aDriverThatKnowsAddressesOnlyIsGivenThem() {
    List<Map<String, InetSocketAddress>> given = new ArrayList<>();
    SystemDriver driver =
        (endpoints, _) -> {
          given.add(endpoints);
          return new Calls(Map.of());
        };
    var _ = driver.clientsOf(Map.of("n1", new ClientEndpoint.Address(Nodes.at(4001))), TIMEOUT);
    assertThat(given).containsExactly(Map.of("n1", Nodes.at(4001)));

    assertThatThrownBy(
            () -> driver.clientsOf(Map.of("n1", new InThisJvm(new Unavailable())), TIMEOUT))
        .hasMessage("clients of this system need a socket address, and n1 has none");
  }

  private static final class CallingDriver implements SystemDriver {

    @Override
    public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
      throw new UnsupportedOperationException("nobody listens");
    }

    @Override
    public ClientFactory clientsOf(Map<String, ClientEndpoint> endpoints, Duration timeout) {
      return new Calls(endpoints);
    }
  }

  private record Calls(Map<String, ClientEndpoint> endpoints) implements ClientFactory {

    @Override
    public Set<Class<? extends Operation>> supports() {
      return EtcdClient.supports();
    }

    @Override
    public CompletionStage<Client> open(String node) {
      InThisJvm endpoint = (InThisJvm) Objects.requireNonNull(endpoints.get(node));
      return CompletableFuture.completedFuture(new EtcdClient(endpoint.transport()));
    }

    @Override
    public void close() {}
  }
}
