package dev.faultline.harness.system.file;

import dev.faultline.harness.system.HealthCheck;
import dev.faultline.harness.system.model.HealthProbes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;

/** The probes that the keys {@code health} and {@code peer-health} declare. */
record DeclaredProbes(HealthCheck health, HealthCheck peerHealth) implements HealthProbes {

  DeclaredProbes withTls(SSLContext context) {
    return new DeclaredProbes(health.withTls(context), peerHealth.withTls(context));
  }

  /** Always passes if the client port is unknown, as that of a Compose service may be. */
  @Override
  public CompletionStage<Void> checkHealth(
      InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
    return (client.getPort() == 0 ? HealthCheck.NONE : health).check(client, metrics, timeout);
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return peerHealth.probe(address, payloadBytes, timeout);
  }

  @Override
  public Optional<HealthCheck> declaredCheck() {
    return Optional.of(health);
  }
}
