package dev.faultline.nemeses.plan;

import dev.faultline.checkers.Labelled;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.util.Optional;

/** A kind of chain of faults, in which each fault waits for the protocol's reaction to the last. */
public enum FaultSequence implements Labelled {
  /** Leaders are deposed in a row, so that logs diverge and old leaders return. */
  LEADER_CHURN,
  /** A new leader is kept from committing its first entry. */
  SLOW_TAKEOVER,
  /** Nodes restart during the election in which they have voted. */
  VOTER_CRASH,
  /** Two nodes are candidates at once. */
  SPLIT_VOTE,
  /** Votes or acknowledgements arrive in a later term. */
  LATE_REPLY,
  /** The only node that two successive majorities share crashes during a write. */
  MINIMAL_QUORUM,
  /** A node repairs its log, appends to it and crashes, and then has the only reachable copy. */
  CRASH_AFTER_REPAIR,
  /** All nodes lose power at once, and again soon after they have recovered. */
  FULL_OUTAGE,
  /** Two followers fail in turn, so that each commit needs the one that has just returned. */
  QUORUM_SWAP,
  /** A node becomes unreachable during a maintenance operation, such as a leadership transfer. */
  FAILED_MAINTENANCE,
  /** A second fault hits while a node restarts and catches up. */
  RECOVERY,
  /** A second fault hits while a node takes, receives or installs a snapshot. */
  SNAPSHOT,
  /** A second fault hits while a member is removed or added. */
  MEMBERSHIP,
  /** A random chain of events, faults and related nodes. */
  GENERATED;

  /** A smaller cluster cannot replace its leader. */
  public static final int MIN_NODES = 3;

  /** Returns why a cluster cannot run any sequence, whatever its size; empty if it can. */
  public static Optional<String> unsupportedReason(SupportedFaults supported) {
    if (!supported.capabilities().contains(Capability.HOLD)) {
      return Optional.of("need a Linux program or a Java server with --cluster simulated");
    }
    if (!supported.roles().supporting().isEmpty()) {
      return Optional.of("need a system whose nodes all have the same role");
    }
    return supported.capabilities().contains(Capability.LEADER)
        ? Optional.empty()
        : Optional.of("need a system that reports its leader, for example through 'leads'");
  }
}
