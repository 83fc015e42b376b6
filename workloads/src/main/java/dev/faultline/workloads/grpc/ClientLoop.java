package dev.faultline.workloads.grpc;

import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * The event loop that provides connections and timers to threadless clients. It runs callbacks one
 * at a time.
 */
public interface ClientLoop {

  /** The client's end of a connection. Data arrives in the order in which it was sent. */
  interface ClientSocket {

    /** Queues all of {@code data} for sending. */
    void send(byte[] data);

    /** Closes the connection. Its listener receives no further callbacks. */
    void close();
  }

  /** Receives the events of a connection. */
  interface Listener {

    void connected();

    /**
     * Receives the first {@code length} bytes of {@code data}. The array is reused after the call.
     */
    void received(byte[] data, int length);

    /**
     * Reports that the connection could not be established or was lost. {@code reason} is a
     * human-readable reason.
     */
    void connectionFailed(String reason);

    /** Reports that the server has closed the connection in an orderly way, with no data lost. */
    default void closedByServer(String reason) {
      connectionFailed(reason);
    }
  }

  /**
   * Starts connecting to {@code server}. {@code listener} is not called before this method returns.
   */
  ClientSocket dial(InetSocketAddress server, Listener listener);

  /** Schedules {@code task} to run after {@code delay}, and returns an action that cancels it. */
  Runnable schedule(Duration delay, Runnable task);

  /** Returns the URI scheme of HTTP over this loop's connections: {@code https} if they use TLS. */
  default String scheme() {
    return "http";
  }
}
