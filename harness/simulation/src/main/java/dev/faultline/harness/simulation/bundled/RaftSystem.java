package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.model.DetectionRates;
import dev.faultline.harness.system.model.MeasuredDetection;
import dev.faultline.harness.system.model.ProgramCounterpart;
import dev.faultline.raft.server.ServerProtocol;

/** The bundled server with Raft. */
public final class RaftSystem extends BundledSystem
    implements ProgramCounterpart, MeasuredDetection {

  /** Creates the system without TLS. */
  public RaftSystem() {
    super(ServerProtocol.RAFT, null);
  }

  @Override
  public String counterpartName() {
    return ShippedSystem.NAME;
  }

  @Override
  public DetectionRates detectionRates() {
    return DetectionRates.ofResource(RaftSystem.class, "detection.tsv");
  }
}
