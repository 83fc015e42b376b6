package dev.faultline.harness.system.driver;

import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.EventLoopDriver;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.grpc.ClientLoop;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Stands in for the driver of a system whose {@code file} has {@code api: none}. */
public record NoDriver(Path file) implements SystemDriver, EventLoopDriver {

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    throw new UnsupportedOperationException(
        "'api: none' in "
            + file
            + " means that Faultline has no client for this system; only test commands and JUnit tests can use it.");
  }

  @Override
  public ClientFactory clients(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return clients(endpoints, timeout);
  }

  @Override
  public SystemUnderTest.StatusProbe statusProbe(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints) {
    return statusProbe(endpoints);
  }

  @Override
  public Optional<NoDriver> withTls(SSLContext context) {
    return Optional.of(this);
  }
}
