package dev.faultline.harness.system;

import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/**
 * The data of one run in a system that also holds other people's data. See {@link
 * SystemDriver#withKeyPrefix}.
 */
public interface Keyspace {

  /**
   * Returns clients like those of {@link SystemDriver#clients} that are confined to this keyspace.
   * They must add the prefix to every key, and must fail any operation that would reach beyond it
   * without sending it. That includes every request with a cluster-wide effect.
   */
  ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout);

  /**
   * Removes everything that the clients created, through any node that can. Blocks. After a crash,
   * a later run calls this on a new keyspace with the same prefix.
   *
   * @throws IOException if no node could remove it
   */
  void remove(Map<String, InetSocketAddress> endpoints) throws IOException;
}
