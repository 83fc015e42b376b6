package dev.faultline.raft.server;

import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.deviation.Deviation;
import dev.faultline.raft.deviation.PaxosDeviation;
import dev.faultline.raft.deviation.RaftDeviation;
import dev.faultline.raft.multipaxos.PaxosPolicy;
import dev.faultline.raft.multipaxos.PaxosProtocol;
import java.util.List;
import java.util.Locale;

public enum ServerProtocol {
  RAFT,
  PAXOS;

  /** Returns the known bugs that can be injected into this protocol. */
  public List<Deviation> deviations() {
    return switch (this) {
      case RAFT -> List.of(RaftDeviation.values());
      case PAXOS -> List.of(PaxosDeviation.values());
    };
  }

  Deviation deviation(String flag) {
    List<String> flags = deviations().stream().map(Deviation::flag).toList();
    return Deviation.fromFlag(flag, deviations())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown deviation '%s'%s (there are: %s)"
                    .formatted(flag, Arguments.suggestion(flag, flags), String.join(", ", flags))));
  }

  Protocol create(ServerConfig config) {
    return switch (this) {
      case RAFT ->
          new RaftProtocol(
              config.consensus(),
              config.deviation() instanceof NodePolicy policy ? policy : NodePolicy.SOUND);
      case PAXOS ->
          new PaxosProtocol(
              config.consensus(),
              config.deviation() instanceof PaxosPolicy policy ? policy : PaxosPolicy.SOUND);
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  static ServerProtocol fromName(String text) {
    return ServerOptions.isFirstChoice(text, "raft", "paxos") ? RAFT : PAXOS;
  }
}
