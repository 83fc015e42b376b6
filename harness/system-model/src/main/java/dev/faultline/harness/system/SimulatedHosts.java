package dev.faultline.harness.system;

import java.util.Locale;

/**
 * How the nodes of a system are addressed in a simulation of unmodified programs.
 *
 * @param mode whether the nodes share a host
 * @param clientPort the client port of every node, if the mode is {@link Mode#SEPARATE}
 * @param peerPort the peer port, likewise
 * @param metricsPort the metrics port, likewise
 */
public record SimulatedHosts(Mode mode, int clientPort, int peerPort, int metricsPort) {

  /** All nodes run on one host. */
  public static final SimulatedHosts SHARED = new SimulatedHosts(Mode.SHARED, 0, 0, 0);

  /** The degree to which the nodes share a host. */
  public enum Mode {
    /** All nodes run on {@code localhost}, and share its ports. Each is assigned different ones. */
    SHARED,
    /**
     * Each node has its own host name, address and port space. It is still assigned ports of its
     * own, at which all nodes reach it through their loopback address.
     */
    FORWARDED,
    /** Each node has its own host name, address and port space, and all use the same ports. */
    SEPARATE;

    /** Returns the lowercase name that users write for this value. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
