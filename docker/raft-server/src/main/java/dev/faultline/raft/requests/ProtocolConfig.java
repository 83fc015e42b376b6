package dev.faultline.raft.requests;

import java.time.Duration;

/**
 * The timeouts and limits of a leader-based protocol.
 *
 * @param electionTimeout the minimum time without a leader before a node starts an election; the
 *     maximum is twice as long
 * @param maxBatchBytes the maximum size of the entries in one request, unless there is only one
 *     entry; in Paxos, also of all open slots together
 * @param maxInflight the maximum number of in-flight requests with entries per follower; in Paxos,
 *     the maximum number of open slots (Lamport's alpha)
 * @param heartbeatsHaveEntries whether heartbeats retransmit unacknowledged entries; Raft only
 * @param strictReconfigCheck whether adding a member requires all voters to be responsive; Raft
 *     only
 * @param maxStepEntries the maximum number of entries applied in one step, so that replaying a long
 *     log does not block heartbeats
 * @param maxHeldBytes the maximum size of buffered out-of-order requests; Raft only
 */
public record ProtocolConfig(
    Duration heartbeat,
    Duration electionTimeout,
    int maxBatchBytes,
    int maxInflight,
    Duration requestTimeout,
    boolean heartbeatsHaveEntries,
    boolean strictReconfigCheck,
    int maxStepEntries,
    int maxHeldBytes) {

  public static final int MAX_BATCH_BYTES = 1 << 20;
  public static final int MAX_INFLIGHT = 256;
  public static final int MAX_STEP_ENTRIES = 4_096;
  public static final int MAX_HELD_BYTES = 4 << 20;

  /** As in etcd, the request timeout is these five seconds plus two election timeouts. */
  private static final Duration REQUEST_TIMEOUT_WITHOUT_ELECTIONS = Duration.ofSeconds(5);

  public static ProtocolConfig defaults() {
    return of(Duration.ofMillis(100), Duration.ofSeconds(1));
  }

  /** Returns the default configuration with the given heartbeat interval and election timeout. */
  public static ProtocolConfig of(Duration heartbeat, Duration electionTimeout) {
    return new ProtocolConfig(
        heartbeat,
        electionTimeout,
        MAX_BATCH_BYTES,
        MAX_INFLIGHT,
        requestTimeoutFor(electionTimeout),
        false,
        true,
        MAX_STEP_ENTRIES,
        MAX_HELD_BYTES);
  }

  /** Returns the default request timeout, which leaves time for two elections. */
  public static Duration requestTimeoutFor(Duration electionTimeout) {
    return REQUEST_TIMEOUT_WITHOUT_ELECTIONS.plus(electionTimeout.multipliedBy(2));
  }
}
