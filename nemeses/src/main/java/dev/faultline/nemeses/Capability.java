package dev.faultline.nemeses;

/** Something that a cluster lets be done to it. */
public enum Capability {
  CUT("partition the network"),
  /**
   * Cutting one direction for messages while the other passes, whichever node dialled the
   * connection. What carries the messages, such as TCP's acknowledgements, goes on working.
   */
  ONE_WAY("drop messages in one direction only"),
  /**
   * Dropping the packets of one direction, TCP's acknowledgements included, so that soon nothing
   * passes in the other direction either.
   */
  PACKET_DROP("drop packets in one direction"),
  /** Unplugging a node from its network, for its peers and for clients. */
  DISCONNECT("disconnect a node from its network"),
  SLOW("delay messages"),
  BANDWIDTH("limit the bandwidth of links"),
  /** Delivering what a link carries in small pieces, with a pause after each. */
  SLICE("deliver data in small fragments"),
  /** Loss, shown as stalls of retransmission length and resets. */
  LOSSY("emulate packet loss"),
  RESET("reset connections"),
  KILL("kill and restart nodes"),
  PAUSE("pause and resume nodes"),
  CLOCK_SET("set the wall clocks of nodes"),
  /** Making the clocks of a node go too fast or too slowly, the monotonic one too. */
  CLOCK_RATE("change the clock rate of nodes"),
  MEMBERS("change its membership while running"),
  /** Making the disks of nodes slow, full or failing, and forgetful when a node goes down. */
  DISK("inject disk faults"),
  /** Letting no sync of a disk end until it is mended. */
  DISK_STALL("block fsync"),
  LEADER("report which node is the leader");

  private final String words;

  Capability(String words) {
    this.words = words;
  }

  /** Returns what a cluster with this capability can do, to be read after "can". */
  public String words() {
    return words;
  }
}
