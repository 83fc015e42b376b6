package dev.faultline.nemeses;

/** A kind of fault injection or observation that a cluster supports. */
public enum Capability {
  CUT("partition the network"),
  /**
   * Dropping messages in one direction while the other direction works, regardless of which node
   * opened the connection. The transport, including TCP acknowledgements, keeps working.
   */
  ONE_WAY("drop messages in one direction only"),
  /**
   * Dropping packets in one direction, including TCP acknowledgements, so that the other direction
   * soon stalls too.
   */
  PACKET_DROP("drop packets in one direction"),
  /** Disconnecting a node from both its peers and its clients. */
  DISCONNECT("disconnect a node from its network"),
  SLOW("delay messages"),
  BANDWIDTH("limit the bandwidth of links"),
  /** Delivering a link's data in small fragments, with a pause after each. */
  SLICE("deliver data in small fragments"),
  /** Packet loss, emulated by retransmission-length stalls and connection resets. */
  LOSSY("emulate packet loss"),
  RESET("reset connections"),
  KILL("kill and restart nodes"),
  PAUSE("pause and resume nodes"),
  CLOCK_SET("set the wall clocks of nodes"),
  /** Making a node's clocks, including the monotonic one, run too fast or too slowly. */
  CLOCK_RATE("change the clock rate of nodes"),
  MEMBERS("change its membership while running"),
  /** Making nodes' disks slow, full or faulty, or making them lose unsynced writes in a crash. */
  DISK("inject disk faults"),
  /** Blocking every fsync on a disk until the fault is healed. */
  DISK_STALL("block fsync"),
  LEADER("report which node is the leader"),
  UPGRADE("restart nodes on another version"),
  CORRUPT("flip bits in data files"),
  REWRITE_FILES("truncate or replace data files"),
  /** Seeing the requests and replies on each connection between nodes; see {@link CallInjector}. */
  CALLS("intercept single calls between nodes"),
  FAILPOINTS("stop a simulated program at a call site"),
  /** Stopping messages just before they arrive; see {@link Cluster#interceptMessages}. */
  HOLD("hold back the messages of a simulated program");

  private final String description;

  Capability(String description) {
    this.description = description;
  }

  /** Returns a description of this capability that completes the phrase "a cluster that can". */
  public String description() {
    return description;
  }
}
