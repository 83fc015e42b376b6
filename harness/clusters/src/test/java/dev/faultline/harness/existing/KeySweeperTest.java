package dev.faultline.harness.existing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.ledger.OrphanSweeper.SweepPostponedException;
import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sweeps a system that only records what it is asked to remove. Nothing is contacted. */
class KeySweeperTest {
  private static final String PREFIX = "faultline/12-run-0a1b2c3d/";

  private final List<String> removed = new ArrayList<>();
  private final List<KeySweeper.SystemSource> loaded = new ArrayList<>();
  private boolean isReachable = true;

  private final KeySweeper sweeper =
      new KeySweeper(
          new KeySweeper.SystemLoader() {
            @Override
            public <T> T withSystem(
                KeySweeper.SystemSource source, Function<SystemDescription, T> action) {
              loaded.add(source);
              return action.apply(SystemAdapter.describe(new Store()));
            }
          });

  private final class Store extends JavaSystem {
    Store() {
      super(Store.class);
    }

    @Override
    protected List<String> arguments(NodeAddresses node) {
      return List.of();
    }

    @Override
    public Optional<Keyspace> withKeyPrefix(String prefix) {
      return Optional.of(
          new Keyspace() {
            @Override
            public ClientFactory clients(
                Map<String, InetSocketAddress> endpoints, Duration timeout) {
              throw new AssertionError("a sweep needs no clients");
            }

            @Override
            public void remove(Map<String, InetSocketAddress> endpoints) throws IOException {
              if (!isReachable) {
                throw new IOException("connection refused");
              }
              removed.add(
                  prefix
                      + " "
                      + endpoints.values().stream().map(InetSocketAddress::getPort).toList());
            }
          });
    }
  }

  @Test
  void removesThePrefixOfARunThroughItsSystem() throws IOException {
    assertThat(
            sweeper.sweep(
                List.of(PREFIX, "127.0.0.1:1,[::1]:2", "%2Fmy+files%2Fstore.yaml", "%2Fa+b.jar")))
        .containsExactly("keys under " + PREFIX);
    assertThat(removed).containsExactly(PREFIX + " [1, 2]");
    assertThat(loaded)
        .containsExactly(
            new KeySweeper.SystemSource("/my files/store.yaml", List.of(Path.of("/a b.jar"))));
  }

  @Test
  void aLedgerWithoutASystemIsOfEtcd() throws IOException {
    sweeper.sweep(List.of(PREFIX, "127.0.0.1:1"));
    assertThat(loaded).extracting(KeySweeper.SystemSource::system).containsExactly("etcd");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/", "faultline/", "faultline/12-run", "orders/12-run/"})
  void removesNothingUnderAPrefixThatNoRunHas(String prefix) throws IOException {
    assertThat(sweeper.sweep(List.of(prefix, "127.0.0.1:1"))).isEmpty();
    assertThat(removed).isEmpty();
  }

  @Test
  void runsWithTheSameIdGetDifferentPrefixesThatCanBeSwept() throws IOException {
    String prefix = KeySweeper.newPrefix("12-2026-01-01T00-00-00Z-register");
    assertThat(prefix).isNotEqualTo(KeySweeper.newPrefix("12-2026-01-01T00-00-00Z-register"));
    assertThat(sweeper.sweep(List.of(prefix, "127.0.0.1:1"))).hasSize(1);
  }

  @Test
  void anUnreachableClusterPostponesTheSweep() {
    isReachable = false;
    assertThatThrownBy(() -> sweeper.sweep(List.of(PREFIX, "127.0.0.1:1")))
        .isInstanceOf(SweepPostponedException.class)
        .hasMessageContaining(PREFIX);
  }
}
