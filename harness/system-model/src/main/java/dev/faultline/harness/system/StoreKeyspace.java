package dev.faultline.harness.system;

import dev.faultline.harness.Plugins;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The keys of a {@link StoreDriver}'s store that begin with {@code prefix}. */
record StoreKeyspace(StoreDriver driver, String prefix) implements Keyspace {

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new BlockingClients<>(
        driver,
        new StoreLibrary(driver, timeout, prefix),
        StoreLibrary.operations(driver),
        endpoints,
        timeout);
  }

  @Override
  public void remove(Map<String, InetSocketAddress> endpoints) throws IOException {
    Plugins.showClassesOf(driver);
    NodesInTurn.ask(
        endpoints,
        "could not remove the keys under " + prefix,
        (unused, node) -> driver.remove(prefix, node));
  }

  /**
   * A view of a store that adds a prefix to every key, and strips it from the keys that it returns.
   */
  record Part(StoreDriver.Store whole, String prefix) implements StoreDriver.Store {

    @Override
    public void write(String key, String text) throws Exception {
      whole.write(prefix + key, text);
    }

    @Override
    public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change)
        throws Exception {
      return whole.update(
          keys.stream().map(key -> prefix + key).toList(),
          texts -> {
            Map<String, String> seen = new LinkedHashMap<>();
            texts.forEach((key, text) -> seen.put(key.substring(prefix.length()), text));
            Map<String, String> changed = new LinkedHashMap<>();
            change.apply(seen).forEach((key, text) -> changed.put(prefix + key, text));
            return changed;
          });
    }

    @Override
    public void close() throws Exception {
      whole.close();
    }
  }
}
