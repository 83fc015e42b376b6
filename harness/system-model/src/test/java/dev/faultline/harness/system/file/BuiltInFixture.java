package dev.faultline.harness.system.file;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.faultline.harness.UserError;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Reads the files of built-in systems, and performs single operations with their clients. */
final class BuiltInFixture {

  private BuiltInFixture() {}

  /** Reads a built-in system. Skips the test if its libraries cannot be downloaded. */
  static SystemDescription read(String name) {
    try {
      return SystemFile.read(
          Path.of("../systems", name, name + ".yaml"), BuiltInFixture.class.getClassLoader());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (UserError e) {
      assumeFalse(String.valueOf(e.getMessage()).contains("Maven cannot fetch"), e::getMessage);
      throw e;
    }
  }

  static Outcome perform(SystemDescription system, InetSocketAddress node, Operation operation) {
    try (ClientFactory clients = system.clients(Map.of("n1", node), Duration.ofSeconds(30))) {
      return clients
          .open("n1")
          .thenCompose(client -> client.invoke(operation).whenComplete((_, _) -> client.close()))
          .toCompletableFuture()
          .join();
    }
  }
}
