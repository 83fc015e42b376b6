package dev.faultline.harness.simulation.bundled;

import dev.faultline.raft.server.ServerProtocol;

/** The bundled server with Raft. */
public final class RaftSystem extends BundledSystem {

  /** Creates the system without TLS. */
  public RaftSystem() {
    super(ServerProtocol.RAFT, null);
  }
}
