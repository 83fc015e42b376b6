package dev.faultline.raft.requests;

import java.time.Duration;

/** Copies of a {@link ProtocolConfig} with other settings. */
public final class ProtocolConfigs {

  private ProtocolConfigs() {}

  public static ProtocolConfig withReplicationLimits(
      ProtocolConfig config, int batchBytes, int inflight) {
    return new ProtocolConfig(
        config.heartbeat(),
        config.electionTimeout(),
        batchBytes,
        inflight,
        config.requestTimeout(),
        config.heartbeatsHaveEntries(),
        config.strictReconfigCheck(),
        config.maxStepEntries(),
        config.maxHeldBytes());
  }

  public static ProtocolConfig withRequestTimeout(ProtocolConfig config, Duration timeout) {
    return new ProtocolConfig(
        config.heartbeat(),
        config.electionTimeout(),
        config.maxBatchBytes(),
        config.maxInflight(),
        timeout,
        config.heartbeatsHaveEntries(),
        config.strictReconfigCheck(),
        config.maxStepEntries(),
        config.maxHeldBytes());
  }

  public static ProtocolConfig withRaftOptions(
      ProtocolConfig config, boolean entriesInHeartbeats, boolean strictReconfig) {
    return new ProtocolConfig(
        config.heartbeat(),
        config.electionTimeout(),
        config.maxBatchBytes(),
        config.maxInflight(),
        config.requestTimeout(),
        entriesInHeartbeats,
        strictReconfig,
        config.maxStepEntries(),
        config.maxHeldBytes());
  }

  public static ProtocolConfig withLimits(ProtocolConfig config, int stepEntries, int heldBytes) {
    return new ProtocolConfig(
        config.heartbeat(),
        config.electionTimeout(),
        config.maxBatchBytes(),
        config.maxInflight(),
        config.requestTimeout(),
        config.heartbeatsHaveEntries(),
        config.strictReconfigCheck(),
        stepEntries,
        heldBytes);
  }
}
