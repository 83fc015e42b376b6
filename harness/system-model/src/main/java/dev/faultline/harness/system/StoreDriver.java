package dev.faultline.harness.system;

import dev.faultline.workloads.client.ClientFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A driver for a key-value store with string values, whose client library blocks. It defines only
 * how to connect to a node and how to read and write values. On top of that, Faultline provides
 * threads, timeouts, the classification of outcomes, and all operations from registers to
 * transactions.
 */
public interface StoreDriver extends SystemDriver {

  /** A connection to a store, used by one thread at a time. It may be closed while it is in use. */
  interface Store extends AutoCloseable {

    /** Sets {@code key} to {@code text}, replacing any previous value. */
    void write(String key, String text) throws Exception;

    /**
     * Atomically reads {@code keys} and writes the values that {@code change} computes from them.
     *
     * @param change receives the current values of {@code keys}, with null or no entry for a
     *     missing key, and returns the values to write; an empty map for a read-only operation
     * @return false if nothing was written because of a conflict with another client
     */
    boolean update(List<String> keys, UnaryOperator<Map<String, String>> change) throws Exception;
  }

  /**
   * A store that keeps a version for each key and supports writes conditional on those versions.
   */
  interface VersionedStore extends Store {

    /**
     * The value of a key and its version.
     *
     * @param text the value; empty if the key has none
     * @param version a number that changes with every write
     */
    record Version(String text, long version) {}

    /** Reads {@code key}. May create a missing key if the store needs that to give it a version. */
    Version read(String key) throws Exception;

    /**
     * Atomically writes {@code texts}, provided that no key has changed since it was read.
     *
     * @param versions the version at which each key was read, including keys that are not written
     * @return false if a key has changed, in which case nothing was written
     */
    boolean write(Map<String, String> texts, Map<String, Long> versions) throws Exception;

    @Override
    default void write(String key, String text) throws Exception {
      while (!update(List.of(key), _ -> Map.of(key, text))) {
        // Retry after a conflict with another client.
      }
    }

    @Override
    default boolean update(List<String> keys, UnaryOperator<Map<String, String>> change)
        throws Exception {
      Map<String, String> texts = new LinkedHashMap<>();
      Map<String, Long> versions = new LinkedHashMap<>();
      for (String key : keys) {
        Version found = read(key);
        versions.put(key, found.version());
        if (!found.text().isEmpty()) {
          texts.put(key, found.text());
        }
      }
      Map<String, String> changed = change.apply(texts);
      return (changed.isEmpty() && keys.size() == 1) || write(changed, versions);
    }
  }

  /**
   * Connects to a node. A failure must leave the system's data unchanged.
   *
   * @param timeout the timeout for each operation, including the time to connect
   */
  Store connect(InetSocketAddress node, Duration timeout) throws Exception;

  /**
   * Returns whether {@code error}, thrown by a write, proves that the write did not take effect and
   * never will. Must return false when in doubt.
   */
  default boolean changedNothing(Exception error) {
    return false;
  }

  /**
   * Returns whether {@code node} is the leader. Unless this method is overridden, the leader is
   * unknown.
   */
  default boolean leads(InetSocketAddress node) throws Exception {
    throw new UnsupportedOperationException("this driver does not say who leads");
  }

  /**
   * Reads the copy of the data that {@code node} itself holds, without asking other nodes. If this
   * method is overridden, the replicas are compared after each run. The position and the contents
   * need not be read atomically.
   */
  default Replica readReplica(InetSocketAddress node) throws Exception {
    throw new UnsupportedOperationException("this driver does not read replicas");
  }

  /**
   * Removes all keys that begin with {@code prefix}. Overriding this method lets a run use a store
   * that also holds other people's keys.
   */
  default void remove(String prefix, InetSocketAddress node) throws Exception {
    throw new UnsupportedOperationException("this driver does not remove keys");
  }

  @Override
  default Optional<Keyspace> withKeyPrefix(String prefix) {
    return Leaders.overridesMethod(
            this, StoreDriver.class, "remove", String.class, InetSocketAddress.class)
        ? Optional.of(new StoreKeyspace(this, prefix))
        : Optional.empty();
  }

  @Override
  default boolean reportsStatus() {
    return Leaders.overridesLeads(this, StoreDriver.class) || SystemDriver.super.reportsStatus();
  }

  @Override
  default SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    return new Leaders(this, endpoints, this::leads);
  }

  @Override
  default ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new StoreKeyspace(this, "").clients(endpoints, timeout);
  }
}
