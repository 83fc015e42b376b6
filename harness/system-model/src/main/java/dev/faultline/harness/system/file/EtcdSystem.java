package dev.faultline.harness.system.file;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.Variants;
import dev.faultline.harness.system.VersionedSystem;
import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.InstalledProgram;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * <a href="https://etcd.io">etcd</a> 3.3 and later, run as a container or as a binary that is on
 * the PATH or named by the user.
 *
 * <p>The way nodes are started is defined in {@code harness/scenarios/systems/etcd.yaml}, which is
 * packaged in the JAR. This class adds what a system file cannot express: an image that is built on
 * demand, and a check of the binary's version.
 */
public final class EtcdSystem extends EtcdServer implements VersionedSystem, InstalledProgram {

  /** The server's executable. */
  public static final Program PROGRAM =
      new Program("etcd", "Debian: apt-get install etcd-server; macOS: brew install etcd");

  private static final Pattern VERSION = Pattern.compile("etcd Version: (\\S+)");
  private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(30);
  private static final String UNKNOWN_VERSION = "of an unknown version";

  /** The required version of the binary; null to accept any. */
  private final @Nullable String version;

  /** Loaded lazily, because most commands instantiate this system only to get its name. */
  private static final Supplier<SystemDescription> SYSTEM_FILE_DESCRIPTION =
      Suppliers.memoize(() -> SystemFile.fromResource("etcd.yaml"));

  private final Supplier<SystemDescription> delegate = Suppliers.memoize(this::loadDescription);

  /** Creates the system, without TLS or a version requirement. */
  public EtcdSystem() {
    this(null, null);
  }

  private EtcdSystem(@Nullable SSLContext tls, @Nullable String version) {
    // The public image has no entry point.
    super("faultline/etcd:latest", List.of("etcd"), "none", tls);
    this.version = version;
  }

  private SystemDescription loadDescription() {
    SystemDescription plain = SYSTEM_FILE_DESCRIPTION.get();
    SSLContext context = tls();
    return context == null ? plain : plain.withTls(context).orElseThrow();
  }

  @Override
  public Optional<EtcdServer> withTls(SSLContext context) {
    return Optional.of(new EtcdSystem(context, version));
  }

  /**
   * Returns a copy of this system that requires the binary to have the version {@code wanted}, such
   * as 3.4.23.
   */
  @Override
  public EtcdSystem ofVersion(String wanted) {
    return new EtcdSystem(tls(), wanted);
  }

  /**
   * Offers no default image if a version is required, because only the local binary's version is
   * checked.
   */
  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return version != null && options.image().isEmpty() ? Optional.empty() : super.image(options);
  }

  @Override
  public Optional<String> refusal(SystemOptions options) {
    // In a comparison, the same name is passed as both the program and the image.
    boolean usesImage = options.image().stream().anyMatch(name -> !isExecutablePath(name));
    if (version == null || usesImage) {
      return super.refusal(options);
    }
    try {
      String program = PROGRAM.find(options);
      String found = versionOf(program);
      return found.equals(version)
          ? super.refusal(options)
          : Optional.of(
              "%s is etcd %s, not %s; select another binary with --program, or with SYSTEM@PROGRAM in 'compare'"
                  .formatted(program, found, version));
    } catch (EnvironmentException e) {
      return Optional.of(e.what() + ". " + e.remedy());
    }
  }

  private static boolean isExecutablePath(String name) {
    return Files.isExecutable(Path.of(name));
  }

  private static String versionOf(String program) {
    try {
      ExternalCommand command = new ExternalCommand(List.of(program, "--version"), VERSION_TIMEOUT);
      Matcher version = VERSION.matcher(command.run().output());
      return version.find() ? version.group(1) : UNKNOWN_VERSION;
    } catch (ExternalCommand.TimedOutException _) {
      return UNKNOWN_VERSION;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Program program() {
    return PROGRAM;
  }

  @Override
  public List<Program> clientTools() {
    return List.of(new Program("etcdctl", "Debian: apt-get install etcd-client"));
  }

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public String description() {
    return "etcd 3.3 and later: a binary on the PATH, or a container";
  }

  @Override
  public Timekeeping timekeeping() {
    return delegate.get().timekeeping();
  }

  @Override
  public Variants huntVariants() {
    return delegate.get().huntVariants();
  }

  @Override
  public List<? extends FaultProvider> faults() {
    return delegate.get().faults();
  }

  @Override
  public PeerRouting peerRouting() {
    return delegate.get().clientRole().network().peerRouting();
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    Launch launch = container(node, options);
    List<String> command = new ArrayList<>(List.of(PROGRAM.find(options)));
    command.addAll(launch.words());
    return new Launch(command, launch.environment());
  }

  /**
   * Removes {@code ETCD_LOGGER} if {@code --logger} is given, because etcd exits if both are set.
   */
  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    Launch launch = delegate.get().container(node, options);
    Map<String, String> environment = new LinkedHashMap<>(launch.environment());
    if (options.arguments().stream().anyMatch(argument -> argument.startsWith("--logger"))) {
      environment.remove("ETCD_LOGGER");
    }
    return new Launch(launch.words(), environment);
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    return delegate.get().clientRole().probes().probePeer(address, payloadBytes, timeout);
  }
}
