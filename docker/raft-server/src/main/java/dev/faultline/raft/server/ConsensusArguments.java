package dev.faultline.raft.server;

import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.server.StartException.ConfigException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consensus protocol, snapshot and compaction settings parsed from server arguments, for a node
 * that does not run as its own process, such as a simulated one.
 */
public record ConsensusArguments(
    Protocol protocol, SnapshotConfig snapshots, AutoCompaction compaction) {

  public static ConsensusArguments read(
      ServerProtocol protocol,
      Duration heartbeat,
      Duration electionTimeout,
      List<String> extraArguments,
      @Nullable String deviation) {
    List<String> flags = new ArrayList<>();
    flags.add("--data-dir=none");
    flags.add("--protocol=" + protocol);
    flags.add("--heartbeat-interval=" + heartbeat.toMillis());
    flags.add("--election-timeout=" + electionTimeout.toMillis());
    flags.addAll(extraArguments);
    if (deviation != null) {
      flags.add("--deviation=" + deviation);
    }
    try {
      ServerConfig config =
          new Arguments()
              .parse(flags, new PrintStream(OutputStream.nullOutputStream()))
              .orElseThrow(
                  () -> new IllegalArgumentException("these ask for help: " + extraArguments));
      return new ConsensusArguments(
          protocol.create(config), config.snapshots(), config.compaction());
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
