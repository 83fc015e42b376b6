package dev.faultline.harness.system;

import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.log.LogOperation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A driver for a system of message logs with offsets, whose client library blocks. It defines how
 * messages are sent and polled, which enables the {@code log} workload. If the system supports
 * {@linkplain #hasTransactions transactions}, it also enables {@code log-transactions}.
 */
public interface LogDriver extends SystemDriver {

  /** A message at an offset of a log. Its payload is a number. */
  record Message(String log, long offset, long number) {}

  /**
   * A client's producer and consumer, used by one thread at a time. They may be closed while in
   * use, and more than once. After an error they are closed, and the client creates new ones.
   */
  interface Logs extends AutoCloseable {

    /**
     * Assigns exactly these logs to the consumer, replacing any earlier assignment. A log is
     * created when it is first named.
     *
     * @param from the starting offset, by log name
     */
    void assign(Map<String, Long> from) throws Exception;

    /** Returns the next messages, or an empty list if none arrive within a short time. */
    List<Message> poll() throws Exception;

    /** Appends a number to a log, and returns its offset once it is acknowledged. */
    long send(String log, long number) throws Exception;

    /** Begins a transaction that includes all subsequent operations. */
    default void begin() throws Exception {
      throw new UnsupportedOperationException("there are no transactions");
    }

    /** Commits the transaction; one that is never committed has no effect. */
    default void commit() throws Exception {
      throw new UnsupportedOperationException("there are no transactions");
    }
  }

  /**
   * Creates a client of a node. Must not change the system's data.
   *
   * @param timeout the timeout for each operation
   */
  Logs connect(InetSocketAddress node, Duration timeout) throws Exception;

  /** Returns whether {@link Logs#begin} and {@link Logs#commit} are supported. */
  default boolean hasTransactions() {
    return false;
  }

  /**
   * Returns whether {@code node} is the leader. Unless this method is overridden, the leader is
   * unknown.
   */
  default boolean leads(InetSocketAddress node) throws Exception {
    throw new UnsupportedOperationException("this driver does not say who leads");
  }

  @Override
  default boolean reportsStatus() {
    return Leaders.overridesLeads(this, LogDriver.class) || SystemDriver.super.reportsStatus();
  }

  @Override
  default SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    return new Leaders(this, endpoints, this::leads);
  }

  @Override
  default ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    Set<Class<? extends Operation>> operations =
        hasTransactions()
            ? Set.of(LogOperation.class)
            : new LinkedHashSet<>(List.of(LogOperation.Assign.class, LogOperation.Step.class));
    return new BlockingClients<>(
        this, new LogDriverAdapter(this, timeout), operations, endpoints, timeout);
  }
}
