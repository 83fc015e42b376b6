package dev.faultline.examples.microraft;

import dev.faultline.harness.system.SimulatedMachine;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.microraft.transport.Transport;

/**
 * Sends a node's messages over the simulated network, and checks two Raft invariants on them: one
 * leader per term, and one vote per node and term.
 */
record MachineTransport(SimulatedMachine machine) implements Transport {

  private static final int HEADER_BYTES = 100;
  private static final int ENTRY_BYTES = 50;

  private record Ballot(String voter, int term) {}

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    String peer = ((Member) target).name();
    int sizeBytes = HEADER_BYTES;
    switch (message) {
      case AppendEntriesRequest request -> {
        machine.hold("a term has one leader", request.getTerm(), machine.node());
        sizeBytes += request.getLogEntries().size() * ENTRY_BYTES;
      }
      case VoteRequest request -> vote(request.getTerm(), machine.node());
      case VoteResponse response when response.isGranted() -> vote(response.getTerm(), peer);
      default -> {}
    }
    machine.send(peer, message, sizeBytes);
  }

  private void vote(int term, String candidate) {
    machine.hold(
        "a node votes for one candidate in a term", new Ballot(machine.node(), term), candidate);
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return true;
  }
}
