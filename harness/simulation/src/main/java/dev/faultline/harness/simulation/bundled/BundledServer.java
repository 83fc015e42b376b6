package dev.faultline.harness.simulation.bundled;

import com.google.common.base.Splitter;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.etcd.EtcdAdminTransport;
import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.harness.system.etcd.EtcdStatusProbe;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.server.Main;
import dev.faultline.raft.server.ServerProtocol;
import dev.faultline.raft.transport.PeerProbe;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The bundled server with one of its consensus protocols. Each node runs in its own JVM with this
 * JVM's class path.
 */
abstract class BundledServer extends EtcdServer {

  /**
   * The environment variable with additional, space-separated flags for the nodes' JVMs. The
   * launcher passes its AOT cache here, whose path may itself contain spaces.
   */
  public static final String NODE_FLAGS = "FAULTLINE_NODE_FLAGS";

  private static final Pattern FLAG_SEPARATOR = Pattern.compile("\\s+(?=--?\\w)");

  /**
   * Matches flags that refer to this build's classes or their AOT cache, and so do not apply to
   * another version.
   */
  private static final Pattern BUILD_SPECIFIC_FLAGS = Pattern.compile("-XX:AOT|--class-path=");

  /** Allows adding members while other members are down. */
  static final String NO_STRICT_RECONFIG_CHECK = "--strict-reconfig-check=false";

  /** Lets the harness skew a node's clock. */
  private static final String SETTABLE_CLOCK = "--settable-clock";

  /** Makes a node exit when the harness does. */
  private static final String EXIT_WITH_STDIN = "--exit-with-stdin";

  /**
   * The exit code with which the server reports a failure of its environment. See its {@code Main}.
   */
  private static final int EXIT_NOT_READY = 4;

  private static final List<String> JVM_FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          // A node rarely lives for more than seconds, so C2 would cost more time than it saves.
          "-XX:TieredStopAtLevel=1",
          // Interpreting costs more than C1 does, so compile methods after 40 calls instead of 200.
          "-XX:CompileThresholdScaling=0.2",
          // Compile methods that the AOT cache knows to be hot after only a few calls.
          "-XX:Tier0InvokeNotifyFreqLog=4",
          "-Xms32m",
          // Garbage from requests would fill the default young generation a dozen times a second.
          "-XX:NewSize=24m",
          "-Xmx160m",
          "--enable-native-access=ALL-UNNAMED");

  /** Suppresses the warnings about Netty's and protobuf's use of Unsafe. */
  private static final List<String> UNSAFE_FLAGS = List.of("--sun-misc-unsafe-memory-access=allow");

  /** The name of the container image recipe, which all protocols share. */
  private static final String RECIPE = "raft";

  final ServerProtocol protocol;

  BundledServer(ServerProtocol protocol, @Nullable SSLContext tls) {
    super("faultline/raft-server:latest", List.of(), "160 MB of heap", tls);
    this.protocol = protocol;
  }

  @Override
  protected String recipe() {
    return RECIPE;
  }

  /**
   * Returns the injectable bugs. Those that need threads are omitted if the core is simulated
   * without threads.
   */
  @Override
  public List<KnownBug> deviations() {
    return protocol.deviations().stream()
        .filter(deviation -> !deviation.needsThreads() || hasThreads())
        .map(deviation -> new KnownBug(deviation.flag(), deviation.summary()))
        .toList();
  }

  /** Returns whether the server has its threads in simulation too, rather than only its core. */
  boolean hasThreads() {
    return true;
  }

  @Override
  public boolean isEnvironmentFailure(int exitCode) {
    return exitCode == EXIT_NOT_READY;
  }

  @Override
  public boolean needsThreads() {
    return true;
  }

  @Override
  public Timekeeping timekeeping() {
    return Timekeeping.SERVED;
  }

  @Override
  public PeerRouting peerRouting() {
    return PeerRouting.ADDRESSES;
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    Optional<String> otherVersionJars =
        options.program().isPresent()
            ? Optional.of(jarsOf(Path.of(options.program().get()).toAbsolutePath()))
            : Optional.empty();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_FLAGS);
    command.addAll(UNSAFE_FLAGS);
    command.add("-cp");
    command.add(otherVersionJars.orElseGet(() -> classPath(options)));
    String extraFlags = System.getenv(NODE_FLAGS);
    if (extraFlags != null) {
      FLAG_SEPARATOR
          .splitAsStream(extraFlags.strip())
          .filter(flag -> !flag.isEmpty())
          .filter(flag ->
              (otherVersionJars.isEmpty() && !options.elsewhere())
                  || !BUILD_SPECIFIC_FLAGS.matcher(flag).lookingAt())
          .forEach(command::add);
    }
    command.add(Main.class.getName());
    if (otherVersionJars.isEmpty()) { // Earlier versions do not support these flags.
      command.add(SETTABLE_CLOCK);
      command.add(NO_STRICT_RECONFIG_CHECK);
    }
    command.addAll(serverArguments(node, options));
    command.add(EXIT_WITH_STDIN);
    return Launch.of(command);
  }

  /**
   * Returns the nodes' class path. For nodes on other machines, it has only the entries that the
   * server needs.
   */
  private static String classPath(SystemOptions options) {
    String currentClassPath = System.getProperty("java.class.path");
    try (InputStream libraryList = Main.class.getResourceAsStream("libraries")) {
      if (!options.elsewhere() || libraryList == null) {
        return currentClassPath;
      }
      List<String> needed =
          Splitter.on(':')
              .splitToStream(new String(libraryList.readAllBytes(), StandardCharsets.UTF_8).strip())
              .map(jar -> String.valueOf(Path.of(jar).getFileName()))
              .toList();
      Path server = Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      List<String> entries = new ArrayList<>();
      for (String entry : Splitter.on(File.pathSeparatorChar).split(currentClassPath)) {
        Path file = Path.of(entry).toAbsolutePath();
        if (needed.contains(String.valueOf(file.getFileName()))
            || (Files.exists(file) && Files.isSameFile(file, server))) {
          entries.add(entry);
        }
      }
      return String.join(File.pathSeparator, entries);
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException("cannot locate the files of the bundled server", e);
    }
  }

  /** Returns the class path of the server version whose jars are in {@code directory}. */
  private static String jarsOf(Path directory) throws EnvironmentException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, "*.jar")) {
      if (jars.iterator().hasNext()) {
        return directory.resolve("*").toString();
      }
    } catch (IOException _) {
      // Reported below in the same way as a directory without jars.
    }
    throw new EnvironmentException(
        "no JAR files of the bundled server were found in " + directory,
        "Set --program to a directory with the JAR files of another version; a build writes them"
            + " to harness/target/dist/lib.");
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    List<String> argv = new ArrayList<>();
    if (options.image().isEmpty()) {
      argv.add(SETTABLE_CLOCK);
    }
    argv.addAll(serverArguments(node, options));
    return Launch.of(argv);
  }

  @Override
  public boolean changesMembers() {
    return protocol == ServerProtocol.RAFT;
  }

  private List<String> serverArguments(NodeAddresses node, SystemOptions options) {
    List<String> argv = new ArrayList<>();
    addOption(argv, "--name", node.node());
    addOption(argv, "--data-dir", node.dataDirectory());
    addOption(argv, "--listen-client", NodeAddresses.text(node.client()));
    addOption(argv, "--listen-peer", NodeAddresses.text(node.peer()));
    addOption(argv, "--listen-metrics", NodeAddresses.text(node.metrics()));
    addOption(argv, "--initial-cluster", formatInitialCluster(node.peers()));
    if (!node.joins().isEmpty()) {
      addOption(argv, "--initial-cluster-state", "existing");
    }
    addOption(
        argv,
        "--client-addresses",
        node.node() + "=" + NodeAddresses.text(node.advertisedClient()));
    if (protocol != ServerProtocol.RAFT) { // Earlier versions have only Raft, and lack this option.
      addOption(argv, "--protocol", protocol.toString());
    }
    addOption(argv, "--heartbeat-interval", Long.toString(options.heartbeat().toMillis()));
    addOption(argv, "--election-timeout", Long.toString(options.electionTimeout().toMillis()));
    options.deviation().ifPresent(deviation -> addOption(argv, "--deviation", deviation));
    node.tls().ifPresent(files -> argv.addAll(tlsArguments(files)));
    argv.addAll(options.arguments());
    return argv;
  }

  private static void addOption(List<String> argv, String name, String value) {
    argv.add(name);
    argv.add(value);
  }

  @Override
  public StatusProbe statusProbe(EtcdAdminTransport calls) {
    return new EtcdStatusProbe(calls, BundledServer::serverVersion);
  }

  /**
   * Extracts the server's own version from a string that also contains the version of the etcd API.
   */
  private static String serverVersion(String fullVersion) {
    int prefixIndex = fullVersion.indexOf(EtcdService.BUILD_METADATA_PREFIX);
    return prefixIndex < 0
        ? fullVersion
        : fullVersion.substring(prefixIndex + EtcdService.BUILD_METADATA_PREFIX.length());
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return BlockingProbe.ask(() -> PeerProbe.ping(address, payloadBytes, timeout, tls()));
  }

  private static String formatInitialCluster(Map<String, InetSocketAddress> peers) {
    return peers.entrySet().stream()
        .map(peer -> peer.getKey() + "=" + NodeAddresses.text(peer.getValue()))
        .collect(Collectors.joining(","));
  }

  /** Returns the flags that require mutual TLS from clients and peers. */
  private static List<String> tlsArguments(TlsFiles files) {
    return List.of(
        "--cert-file=" + files.certificate(),
        "--key-file=" + files.key(),
        "--trusted-ca-file=" + files.authority(),
        "--client-cert-auth",
        "--peer-cert-file=" + files.certificate(),
        "--peer-key-file=" + files.key(),
        "--peer-trusted-ca-file=" + files.authority(),
        "--peer-client-cert-auth");
  }
}
