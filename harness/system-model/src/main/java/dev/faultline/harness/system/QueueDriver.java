package dev.faultline.harness.system;

import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.objects.QueueOperation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A driver for a message queue system whose client library blocks. It defines how messages are
 * enqueued, dequeued and acknowledged, which enables the {@code queue} workload.
 */
public interface QueueDriver extends SystemDriver {

  /** A received message: its payload, and the delivery tag by which the library identifies it. */
  record Message(long number, long tag) {}

  /**
   * A client's connection, used by one thread at a time. It may be closed while in use, and more
   * than once. After an error it is closed, and the client opens a new one.
   */
  interface Queues extends AutoCloseable {

    /** Creates {@code queue} if it does not exist. Called before the queue is first used. */
    void declare(String queue) throws Exception;

    /**
     * Enqueues {@code number} in {@code queue}, and returns once the system has acknowledged it.
     *
     * @return false if the system rejected the message and will never deliver it
     */
    boolean put(String queue, long number) throws Exception;

    /**
     * Receives the next message, or returns empty if there is none. The message is redelivered
     * unless it is acknowledged.
     */
    Optional<Message> take(String queue) throws Exception;

    /** Acknowledges {@code message}, so that it is not delivered again. */
    void confirm(Message message) throws Exception;
  }

  /**
   * Connects to a node. A failure must leave the system's data unchanged.
   *
   * @param timeout the timeout for each operation, including the time to connect
   */
  Queues connect(InetSocketAddress node, Duration timeout) throws Exception;

  @Override
  default ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new BlockingClients<>(
        this,
        new QueueDriverAdapter(this, timeout),
        Set.of(QueueOperation.class),
        endpoints,
        timeout);
  }
}
