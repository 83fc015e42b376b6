package dev.faultline.raft.server;

import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import java.util.List;
import java.util.Locale;
import org.apache.commons.cli.Option;
import org.jspecify.annotations.Nullable;

/** An option of the command line and the configuration file. Names match etcd's where possible. */
enum ServerOption {
  NAME("NAME", "n1", "This node's name."),
  DATA_DIR("DIR", null, "Directory for the term, the vote and the log. Required."),
  LISTEN_CLIENT("HOST:PORT", "127.0.0.1:2379", "Address to listen on for clients."),
  LISTEN_PEER("HOST:PORT", "127.0.0.1:2380", "Address to listen on for peers."),
  LISTEN_METRICS(
      "HOST:PORT",
      null,
      "Address to serve /health and /metrics on. Disabled by default. With https://, it uses the",
      "same TLS settings as the client port."),
  INITIAL_CLUSTER(
      "NAME=HOST:PORT,...",
      null,
      "All members, with the address at which this node reaches each. Default: only this node.",
      "Addresses may be proxies and may differ from node to node. Names must be the same."),
  LATER_MEMBERS(
      "NAME=HOST:PORT,...",
      null,
      "Nodes that may be added to the cluster later, with the address at which to reach each."),
  INITIAL_CLUSTER_STATE(
      "new|existing",
      "new",
      "Whether this node bootstraps a new cluster or joins an existing one.",
      "Ignored unless the data directory is empty."),
  STRICT_RECONFIG_CHECK(
      "true|false",
      "true",
      "Refuse to add a member while another one is unreachable. Remove that one first."),
  CLIENT_ADDRESSES(
      "NAME=HOST:PORT,...",
      null,
      "Client addresses of the other members, reported in the member list. Default: none."),
  CLUSTER_TOKEN(
      "TOKEN",
      "etcd-cluster",
      "Identifies the cluster. Peers with a different token are rejected."),
  CERT_FILE("FILE", null, "Server certificate for clients, in PEM. Enables TLS for clients."),
  KEY_FILE("FILE", null, "The private key of --cert-file, in PEM."),
  TRUSTED_CA_FILE("FILE", null, "Require a client certificate signed by one of these CAs."),
  CLIENT_CERT_AUTH(
      "",
      null,
      "Require a client certificate. Without --trusted-ca-file, it must be signed by a CA",
      "that the JDK trusts."),
  PEER_CERT_FILE("FILE", null, "Certificate for incoming and outgoing peer connections, in PEM."),
  PEER_KEY_FILE("FILE", null, "The private key of --peer-cert-file, in PEM."),
  PEER_TRUSTED_CA_FILE("FILE", null, "Require a peer certificate signed by one of these CAs."),
  PEER_CLIENT_CERT_AUTH("", null, "Like --client-cert-auth, for peers."),
  PROTOCOL(
      "raft|paxos",
      "raft",
      "Consensus protocol. Must be the same on all members and cannot be changed later."),
  HEARTBEAT_INTERVAL("MS", "100", "Leader heartbeat interval, in milliseconds."),
  ELECTION_TIMEOUT(
      "MS",
      "1000",
      "Time without a leader after which a node starts an election, in milliseconds."),
  SNAPSHOT_COUNT(
      "N",
      Long.toString(SnapshotConfig.DEFAULT_COUNT),
      "Number of applied entries that triggers a snapshot and log compaction. The snapshot is",
      "postponed while the log is small compared with the data."),
  SNAPSHOT_CATCHUP_ENTRIES(
      "N",
      Long.toString(SnapshotConfig.DEFAULT_CATCH_UP_ENTRIES),
      "Number of entries kept before a snapshot for lagging peers. Fewer are kept if they are",
      "larger than both 16 MB and the data."),
  AUTO_COMPACTION_MODE(
      "periodic|revision",
      "periodic",
      "Whether --auto-compaction-retention is a time or a number of revisions."),
  AUTO_COMPACTION_RETENTION(
      "TIME|N",
      "0",
      "How long old revisions are kept, such as 30m (a plain number means hours), or how many.",
      "0 keeps all of them until a client compacts."),
  MAX_BATCH_BYTES(
      "BYTES",
      Integer.toString(ProtocolConfig.MAX_BATCH_BYTES),
      "Maximum bytes of entries per request to a peer. A single entry may exceed it."),
  MAX_INFLIGHT(
      "N",
      Integer.toString(ProtocolConfig.MAX_INFLIGHT),
      "Maximum number of in-flight append requests per peer."),
  ENTRIES_IN_HEARTBEATS("", null, "Resend unacknowledged entries with each heartbeat."),
  MAX_PART_BYTES(
      "BYTES",
      null,
      "For tests: split log files, snapshot chunks and watch responses at this size, so that",
      "splitting also happens with little data."),
  MAX_STEP_ENTRIES(
      "N",
      Integer.toString(ProtocolConfig.MAX_STEP_ENTRIES),
      "For tests: maximum number of entries to apply before handling messages again."),
  MAX_HELD_BYTES(
      "BYTES",
      null,
      "For tests: maximum bytes to buffer for client writes, for out-of-order requests and for",
      "the log of lagging peers. Default: depends on the available memory."),
  FSYNC_DELAY(
      "MS",
      "0",
      "For tests: add this many milliseconds to each fsync of the log, to emulate a slower",
      "disk."),
  SETTABLE_CLOCK(
      "",
      null,
      "For tests: serve /clock on the metrics port, where anyone who reaches it can change this",
      "node's clock rate."),
  DEVIATION("BUG", null, "Inject a known bug of real systems."),
  EXIT_WITH_STDIN(
      "",
      null,
      "Exit when standard input closes, and ignore SIGINT. On Linux, also die when the thread",
      "that started this process exits."),
  LOG_LEVEL("LEVEL", "info", "error, warn, info, debug or trace."),
  CONFIG_FILE(
      "FILE",
      null,
      "File with these options, one 'key: value' per line. The command line overrides it."),
  HELP("", null, "Print this help and exit.");

  final String valuePlaceholder;
  final @Nullable String defaultValue;

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
  private final List<String> description;

  ServerOption(String valuePlaceholder, @Nullable String defaultValue, String... description) {
    this.valuePlaceholder = valuePlaceholder;
    this.defaultValue = defaultValue;
    this.description = List.of(description);
  }

  String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String flag() {
    return "--" + key();
  }

  boolean isSwitch() {
    return valuePlaceholder.isEmpty();
  }

  boolean isAllowedInConfigFile() {
    return this != CONFIG_FILE && this != HELP;
  }

  /** Returns the option whose {@link #key} is {@code key}, which must exist. */
  static ServerOption fromKey(String key) {
    return valueOf(key.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /**
   * Declares this option to the parser. A switch may have a value, as in {@code --switch=false}.
   */
  Option declaration() {
    return Option.builder(this == HELP ? "h" : null)
        .longOpt(key())
        .hasArg()
        .optionalArg(isSwitch())
        .get();
  }

  String help() {
    String value = isSwitch() ? "" : " " + valuePlaceholder;
    String defaultText = defaultValue == null ? "" : " (default: " + defaultValue + ")";
    return "  " + flag() + value + defaultText + "\n      " + String.join("\n      ", description);
  }
}
