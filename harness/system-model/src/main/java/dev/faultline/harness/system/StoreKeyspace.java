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
        new StoreDriverAdapter(driver, timeout, prefix),
        StoreDriverAdapter.operations(driver),
        endpoints,
        timeout);
  }

  @Override
  public void remove(Map<String, InetSocketAddress> endpoints) throws IOException {
    Plugins.useClassLoaderOf(driver);
    NodeFailover.tryEach(
        endpoints,
        "could not remove the keys under " + prefix,
        (_, node) -> driver.remove(prefix, node));
  }

  /**
   * A view of a store that adds a prefix to every key, and strips it from the keys that it returns.
   */
  record PrefixedStore(StoreDriver.Store delegate, String prefix) implements StoreDriver.Store {

    @Override
    public void write(String key, String text) throws Exception {
      delegate.write(prefix + key, text);
    }

    @Override
    public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change)
        throws Exception {
      return delegate.update(
          keys.stream().map(key -> prefix + key).toList(),
          texts -> {
            Map<String, String> unprefixed = new LinkedHashMap<>();
            texts.forEach((key, text) -> unprefixed.put(key.substring(prefix.length()), text));
            Map<String, String> changed = new LinkedHashMap<>();
            change.apply(unprefixed).forEach((key, text) -> changed.put(prefix + key, text));
            return changed;
          });
    }

    @Override
    public void close() throws Exception {
      delegate.close();
    }
  }
}
