package dev.faultline.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.google.common.net.HostAndPort;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.deviation.RaftDeviation;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.ProtocolConfigs;
import dev.faultline.raft.server.StartException.ConfigException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentsTest {

  @TempDir Path dir;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  void aDataDirectoryIsEnough() throws Exception {
    ServerConfig config = parse("--data-dir", "/d");
    assertThat(config.self()).isEqualTo(new NodeId("n1"));
    assertThat(config.members()).containsOnlyKeys(new NodeId("n1"));
    assertThat(config.listenClient()).isEqualTo(HostAndPort.fromParts("127.0.0.1", 2379));
    assertThat(config.consensus().heartbeat()).isEqualTo(Duration.ofMillis(100));
    assertThat(config.consensus().electionTimeout()).isEqualTo(Duration.ofSeconds(1));
    assertThat(config.fsyncDelay()).isZero();
    assertThat(config.listenMetrics()).isNull();
    assertThat(config.deviation()).isNull();
    assertThat(config.exitWithStdin()).isFalse();
  }

  @Test
  void readsEveryFlag() throws Exception {
    ServerConfig config =
        parse(
            "--name=n2",
            "--data-dir=/d",
            "--listen-client=127.0.0.1:1",
            "--listen-peer=[::1]:2",
            "--listen-metrics=127.0.0.1:3",
            "--initial-cluster=n1=127.0.0.1:4,n2=http://127.0.0.1:5",
            "--later-members=n3=127.0.0.1:10",
            "--initial-cluster-state=existing",
            "--strict-reconfig-check=false",
            "--client-addresses=n1=127.0.0.1:6",
            "--cluster-token=t",
            "--protocol=raft",
            "--heartbeat-interval=20",
            "--election-timeout=200",
            "--snapshot-count=10",
            "--snapshot-catchup-entries=11",
            "--auto-compaction-mode=revision",
            "--auto-compaction-retention=12",
            "--max-batch-bytes=8",
            "--max-inflight=9",
            "--entries-in-heartbeats",
            "--max-part-bytes=12",
            "--max-step-entries=13",
            "--max-held-bytes=14",
            "--fsync-delay=7",
            "--settable-clock",
            "--deviation=forget-vote",
            "--exit-with-stdin",
            "--log-level=debug");
    assertThat(config)
        .isEqualTo(
            new ServerConfig(
                new NodeId("n2"),
                Path.of("/d"),
                HostAndPort.fromParts("127.0.0.1", 1),
                HostAndPort.fromParts("::1", 2),
                HostAndPort.fromParts("127.0.0.1", 3),
                new TreeMap<>(
                    Map.of(
                        new NodeId("n1"),
                        HostAndPort.fromParts("127.0.0.1", 4),
                        new NodeId("n2"),
                        HostAndPort.fromParts("127.0.0.1", 5))),
                new TreeMap<>(Map.of(new NodeId("n3"), HostAndPort.fromParts("127.0.0.1", 10))),
                true,
                new TreeMap<>(Map.of(new NodeId("n1"), HostAndPort.fromParts("127.0.0.1", 6))),
                "t",
                TlsOptions.NONE,
                ServerProtocol.RAFT,
                ProtocolConfigs.withLimits(
                    ProtocolConfigs.withRaftOptions(
                        ProtocolConfigs.withReplicationLimits(
                            ProtocolConfig.of(Duration.ofMillis(20), Duration.ofMillis(200)), 8, 9),
                        true,
                        false),
                    13,
                    14),
                new SnapshotConfig(10, 11, 12, 14),
                AutoCompaction.retainingRevisions(12),
                Duration.ofMillis(7),
                true,
                RaftDeviation.FORGET_VOTE,
                true,
                Level.DEBUG));
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "0s, 0", "10s, 10", "1h30m, 5400", "24, 86400"})
  void keepsRevisionsForATime(String retention, long seconds) throws Exception {
    ServerConfig config = parse("--data-dir=/d", "--auto-compaction-retention=" + retention);
    assertThat(config.compaction().age()).isEqualTo(Duration.ofSeconds(seconds));
  }

  @Test
  void aSwitchNeedsNoValueAndMayBeTurnedOff() throws Exception {
    ServerConfig config = parse("--exit-with-stdin", "--data-dir", "/d", "--settable-clock=false");
    assertThat(config.exitWithStdin()).isTrue();
    assertThat(config.settableClock()).isFalse();
    assertThat(config.dataDir()).isEqualTo(Path.of("/d"));
  }

  @Test
  void theCommandLineOutranksTheFile() throws Exception {
    Path file =
        file(
            "# a comment",
            "",
            "name: n9",
            "data-dir = /from-file",
            "exit-with-stdin: true",
            "listen-client: \"127.0.0.1:9\"",
            "initial-cluster: n9=127.0.0.1:1");
    ServerConfig config = parse("--config-file", file.toString(), "--data-dir", "/from-flag");
    assertThat(config.self()).isEqualTo(new NodeId("n9"));
    assertThat(config.dataDir()).isEqualTo(Path.of("/from-flag"));
    assertThat(config.listenClient().getPort()).isEqualTo(9);
    assertThat(config.exitWithStdin()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "--data-dri=/d | unknown option '--data-dri=/d'; did you mean --data-dir?",
        "--data-dir=/d --qwertyuiop | unknown option '--qwertyuiop'",
        "--data-dir=/d n1 | unknown option 'n1'",
        "--data=/d | unknown option '--data=/d'",
        "--name=n1 | --data-dir is required",
        "--name n1 --data-dir | --data-dir needs a value: DIR",
        "--data-dir --name n1 | --data-dir needs a value: DIR",
        "--data-dir=/d --data-dir=/e | --data-dir is given twice",
        "--data-dir=/d --exit-with-stdin=maybe | 'maybe' is neither true nor false",
        "--data-dir=/d --listen-client=nowhere | 'nowhere' is not an address of the form host:port",
        "--data-dir=/d --listen-client=h:70000 | 'h:70000' is not an address of the form host:port",
        "--data-dir=/d --listen-client=::1:5 | '::1:5' is not an address of the form host:port",
        "--data-dir=/d --initial-cluster=n1 | 'n1' is not of the form name=host:port",
        "--data-dir=/d --initial-cluster=n1=h:1,n1=h:2 | 'n1' is given twice",
        "--data-dir=/d --initial-cluster=n2=h:1 | --name n1 is not in --initial-cluster, which has"
            + " [n2]",
        "--data-dir=/d --protocol=zab | --protocol: 'zab' is neither raft nor paxos",
        "--data-dir=/d --protocol=paxos --entries-in-heartbeats | --entries-in-heartbeats requires --protocol raft",
        "--data-dir=/d --heartbeat-interval=x | --heartbeat-interval: 'x' is not a number of"
            + " milliseconds",
        "--data-dir=/d --heartbeat-interval=0 | --heartbeat-interval must be at least 1 ms",
        "--data-dir=/d --election-timeout=499 | --election-timeout (499 ms) must be at least 5"
            + " times --heartbeat-interval (100 ms)",
        "--data-dir=/d --election-timeout=60000 | --election-timeout must be at most 50000 ms",
        "--data-dir=/d --auto-compaction-mode=daily | --auto-compaction-mode: 'daily' is neither"
            + " periodic nor revision",
        "--data-dir=/d --auto-compaction-retention=soon | --auto-compaction-retention: 'soon' is"
            + " not a time such as 30s, 10m or 1h30m, nor a number of hours",
        "--data-dir=/d --auto-compaction-retention=-5s | '-5s' is not a time",
        "--data-dir=/d --auto-compaction-mode=revision --auto-compaction-retention=5m | '5m' is not"
            + " a number of revisions",
        "--data-dir=/d --max-inflight=0 | --max-batch-bytes and --max-inflight must be at least 1",
        "--data-dir=/d --max-batch-bytes=x | --max-batch-bytes: 'x' is not a whole number",
        "--data-dir=/d --fsync-delay=-1 | --fsync-delay must be at least 0 ms",
        "--data-dir=/d --max-part-bytes=0 | --max-part-bytes must be at least 1",
        "--data-dir=/d --max-held-bytes=0 | --max-held-bytes must be at least 1",
        "--data-dir=/d --max-step-entries=0 | --max-step-entries must be at least 1",
        "--data-dir=/d --log-level=loud | 'loud' is not one of error, warn, info, debug, trace",
        "--data-dir=/d --config-file=/no/such/file | /no/such/file: no such file"
      })
  void explainsInvalidArguments(String line, String message) {
    assertThatThrownBy(() -> parse(line.split(" ")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "hearbeat-interval: 5 | :2: unknown key 'hearbeat-interval'; did you mean"
            + " heartbeat-interval?",
        "help: true | :2: unknown key 'help'",
        "just words | :2: expected 'key: value', found 'just words'",
        "data-dir: /other | :2: 'data-dir' is given twice"
      })
  void reportsTheInvalidLineOfTheFile(String line, String message) throws Exception {
    Path file = file("data-dir: /d", line);
    assertThatThrownBy(() -> parse("--config-file=" + file))
        .isInstanceOf(ConfigException.class)
        .hasMessage(file + message);
  }

  @Test
  void printsHelp() throws Exception {
    assertThat(
            new Arguments()
                .parse(List.of("--help"), new PrintStream(out, true, StandardCharsets.UTF_8)))
        .isEmpty();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("--data-dir", "--deviation");
  }

  private ServerConfig parse(String... args) throws ConfigException {
    return new Arguments()
        .parse(List.of(args), new PrintStream(out, true, StandardCharsets.UTF_8))
        .orElseThrow();
  }

  private Path file(String... lines) throws Exception {
    return Files.write(dir.resolve("server.conf"), List.of(lines));
  }
}
