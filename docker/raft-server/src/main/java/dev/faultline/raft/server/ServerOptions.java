package dev.faultline.raft.server;

import ch.qos.logback.classic.Level;
import com.google.common.net.HostAndPort;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.server.StartException.ConfigException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

final class ServerOptions {

  private static final Pattern SCHEME = Pattern.compile("^https?://");

  private final Map<ServerOption, String> explicitValues = new EnumMap<>(ServerOption.class);

  boolean putIfAbsent(ServerOption option, String value) {
    return explicitValues.putIfAbsent(option, value) == null;
  }

  boolean has(ServerOption option) {
    return explicitValues.containsKey(option);
  }

  /** Returns the option's unparsed value, else its default, else an empty string. */
  String text(ServerOption option) {
    String text = explicitValues.getOrDefault(option, option.defaultValue);
    return text == null ? "" : text;
  }

  ServerConfig toConfig() throws ConfigException {
    NodeId self = parseRequired(ServerOption.NAME, NodeId::new);
    HostAndPort listenPeer = parseRequired(ServerOption.LISTEN_PEER, ServerOptions::address);
    var members = parseOrNull(ServerOption.INITIAL_CLUSTER, ServerOptions::addresses);
    var laterMembers = parseOrNull(ServerOption.LATER_MEMBERS, ServerOptions::addresses);
    var clients = parseOrNull(ServerOption.CLIENT_ADDRESSES, ServerOptions::addresses);
    ServerProtocol protocol = parseRequired(ServerOption.PROTOCOL, ServerProtocol::fromName);
    Duration electionTimeout = parseRequired(ServerOption.ELECTION_TIMEOUT, ServerOptions::millis);
    return new ServerConfig(
            self,
            parseRequired(ServerOption.DATA_DIR, Path::of),
            parseRequired(ServerOption.LISTEN_CLIENT, ServerOptions::address),
            listenPeer,
            parseOrNull(ServerOption.LISTEN_METRICS, ServerOptions::address),
            members == null ? new TreeMap<>(Map.of(self, listenPeer)) : members,
            laterMembers == null ? new TreeMap<>() : laterMembers,
            parseRequired(
                ServerOption.INITIAL_CLUSTER_STATE,
                text -> !isFirstChoice(text, "new", "existing")),
            clients == null ? new TreeMap<>() : clients,
            parseRequired(ServerOption.CLUSTER_TOKEN, Function.identity()),
            TlsOptions.of(this),
            protocol,
            new ProtocolConfig(
                parseRequired(ServerOption.HEARTBEAT_INTERVAL, ServerOptions::millis),
                electionTimeout,
                parseRequired(ServerOption.MAX_BATCH_BYTES, ServerOptions::number),
                parseRequired(ServerOption.MAX_INFLIGHT, ServerOptions::number),
                ProtocolConfig.requestTimeoutFor(electionTimeout),
                isEnabled(ServerOption.ENTRIES_IN_HEARTBEATS),
                parseRequired(ServerOption.STRICT_RECONFIG_CHECK, ServerOptions::parseBoolean),
                parseRequired(ServerOption.MAX_STEP_ENTRIES, ServerOptions::number),
                Math.min(ProtocolConfig.MAX_HELD_BYTES, size(ServerOption.MAX_HELD_BYTES))),
            new SnapshotConfig(
                    parseRequired(ServerOption.SNAPSHOT_COUNT, ServerOptions::number),
                    parseRequired(ServerOption.SNAPSHOT_CATCHUP_ENTRIES, ServerOptions::number),
                    size(ServerOption.MAX_PART_BYTES))
                .withMaxHeldBytes(size(ServerOption.MAX_HELD_BYTES)),
            parseRequired(
                ServerOption.AUTO_COMPACTION_RETENTION,
                parseRequired(
                    ServerOption.AUTO_COMPACTION_MODE, ServerOptions::retentionParserForMode)),
            parseRequired(ServerOption.FSYNC_DELAY, ServerOptions::millis),
            isEnabled(ServerOption.SETTABLE_CLOCK),
            parseOrNull(ServerOption.DEVIATION, protocol::deviation),
            isEnabled(ServerOption.EXIT_WITH_STDIN),
            parseRequired(ServerOption.LOG_LEVEL, ServerOptions::level))
        .validate();
  }

  /** Returns the value of a size limit, which is unlimited unless the option is given. */
  private int size(ServerOption option) throws ConfigException {
    return has(option) ? parseRequired(option, ServerOptions::number) : SnapshotConfig.UNLIMITED;
  }

  boolean isEnabled(ServerOption option) throws ConfigException {
    return has(option) && parseRequired(option, ServerOptions::parseBoolean);
  }

  private <T> T parseRequired(ServerOption option, Function<String, T> parser)
      throws ConfigException {
    T value = parseOrNull(option, parser);
    if (value == null) {
      throw new ConfigException(option.flag() + " is required");
    }
    return value;
  }

  private <T> @Nullable T parseOrNull(ServerOption option, Function<String, T> parser)
      throws ConfigException {
    String text = explicitValues.getOrDefault(option, option.defaultValue);
    try {
      return text == null ? null : parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(option.flag() + ": " + e.getMessage());
    }
  }

  private static Duration millis(String text) {
    return Duration.ofMillis(number(text, "a number of milliseconds"));
  }

  private static int number(String text) {
    return number(text, "a whole number");
  }

  private static int number(String text, String expected) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + text + "' is not " + expected, e);
    }
  }

  private static boolean parseBoolean(String text) {
    return isFirstChoice(text, "true", "false");
  }

  /** Returns whether {@code text} is {@code first}. Throws if it is neither of the two choices. */
  static boolean isFirstChoice(String text, String first, String second) {
    if (!text.equals(first) && !text.equals(second)) {
      throw new IllegalArgumentException("'" + text + "' is neither " + first + " nor " + second);
    }
    return text.equals(first);
  }

  private static Level level(String text) {
    Level level = Level.toLevel(text, null);
    if (level == null) {
      throw new IllegalArgumentException(
          "'" + text + "' is not one of error, warn, info, debug, trace");
    }
    return level;
  }

  private static SortedMap<NodeId, HostAndPort> addresses(String text) {
    SortedMap<NodeId, HostAndPort> byNode = new TreeMap<>();
    for (String part : text.split(",", -1)) {
      int equals = part.indexOf('=');
      if (equals <= 0) {
        throw new IllegalArgumentException("'" + part + "' is not of the form name=host:port");
      }
      NodeId id = new NodeId(part.substring(0, equals).strip());
      if (byNode.put(id, address(part.substring(equals + 1).strip())) != null) {
        throw new IllegalArgumentException("'" + id + "' is given twice");
      }
    }
    return byNode;
  }

  private static Function<String, AutoCompaction> retentionParserForMode(String text) {
    return isFirstChoice(text, "periodic", "revision")
        ? ServerOptions::periodicCompaction
        : ServerOptions::revisionCompaction;
  }

  private static AutoCompaction revisionCompaction(String retention) {
    int revisions = number(retention, "a number of revisions");
    if (revisions < 0) {
      throw new IllegalArgumentException("'" + retention + "' is not a number of revisions");
    }
    return revisions == 0 ? AutoCompaction.NEVER : AutoCompaction.retainingRevisions(revisions);
  }

  private static AutoCompaction periodicCompaction(String retention) {
    try {
      boolean isHours = retention.chars().allMatch(Character::isDigit);
      Duration age =
          isHours
              ? Duration.ofHours(Integer.parseInt(retention))
              : Duration.parse("PT" + retention.toUpperCase(Locale.ROOT));
      if (!age.isNegative()) {
        return age.isZero() ? AutoCompaction.NEVER : AutoCompaction.olderThan(age);
      }
    } catch (DateTimeParseException | NumberFormatException _) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "'" + retention + "' is not a time such as 30s, 10m or 1h30m, nor a number of hours");
  }

  /**
   * Parses {@code host:port} or {@code [ipv6]:port}, optionally prefixed with {@code http://} or
   * {@code https://} as in etcd's options. The scheme is ignored here; {@link TlsOptions} decides
   * whether TLS is used. Port 0 selects a free port.
   */
  private static HostAndPort address(String text) {
    try {
      HostAndPort address = HostAndPort.fromString(SCHEME.matcher(text).replaceFirst(""));
      if (address.hasPort() && !address.getHost().isEmpty()) {
        return address;
      }
    } catch (IllegalArgumentException _) {
      // Reported below, with the same message as other malformed addresses.
    }
    throw new IllegalArgumentException("'" + text + "' is not an address of the form host:port");
  }
}
