package dev.faultline.harness.system;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * A driver for a store with distributed locks. It defines how a client acquires and keeps a lock,
 * which enables the {@code lock} workload. If {@linkplain #tokensGrow tokens increase}, it also
 * enables {@code fenced-lock} and {@code election}.
 */
public interface LockDriver extends StoreDriver {

  /**
   * The session or time-to-live that keeps a client's locks alive. It expires unless the client
   * renews it. The client library must not renew it in the background, because a stalled client has
   * to stay silent.
   *
   * <p>A lease is used by one thread at a time, although an earlier renewal may still be waiting
   * for its response. It is never closed.
   */
  interface Lease {

    /**
     * Extends the lease by its full duration, counted from now or later.
     *
     * @return false if the lease has expired, and its locks with it
     */
    boolean renew() throws Exception;

    /**
     * Tries to acquire {@code lock}. If another client holds it, the caller tries again later, so
     * an implementation may keep its place in a wait queue.
     *
     * @return a token that no other holder receives, or empty if another client holds the lock
     */
    OptionalLong acquire(String lock) throws Exception;

    /** Releases {@code lock}, or leaves its wait queue, if this lease still holds or awaits it. */
    void release(String lock) throws Exception;
  }

  /**
   * Creates a lease through a node.
   *
   * @param ttl how long the lease lasts without renewal
   * @param timeout the timeout for each call
   */
  Lease lease(InetSocketAddress node, Duration ttl, Duration timeout) throws Exception;

  /**
   * Returns whether each holder of a lock receives a greater token than all earlier holders, so
   * that tokens can be used for fencing.
   */
  boolean tokensGrow();
}
