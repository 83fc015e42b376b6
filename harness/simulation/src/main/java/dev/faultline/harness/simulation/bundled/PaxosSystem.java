package dev.faultline.harness.simulation.bundled;

import dev.faultline.raft.server.ServerProtocol;

/** The bundled server with Multi-Paxos instead of Raft. Everything else is the same. */
public final class PaxosSystem extends BundledSystem {

  /** Creates the system without TLS. */
  public PaxosSystem() {
    super(ServerProtocol.PAXOS, null);
  }
}
