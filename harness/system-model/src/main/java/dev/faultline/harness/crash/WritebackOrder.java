package dev.faultline.harness.crash;

/** The order in which the unsynced writes to one file can reach the disk. */
public enum WritebackOrder {
  /** A power loss keeps a prefix of the writes. */
  IN_ORDER,
  /** In addition to a prefix, any overwritten block can keep its newest contents. */
  ANY_ORDER
}
