package dev.faultline.harness.system.etcd;

import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.plan.HumanDuration;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A base class for etcd v3 API servers that are started like etcd: etcd itself and the bundled
 * server.
 */
public abstract class EtcdServer extends EtcdDriver implements SystemUnderTest {

  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;
  private static final int METRICS_PORT = 2381;

  /**
   * The minimum election timeout in heartbeat intervals, so that one or two lost heartbeats do not
   * trigger an election.
   */
  private static final int MIN_HEARTBEATS = 5;

  private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofSeconds(50);

  private final String image;
  private final List<String> entryPoint;
  private final String memoryLimit;

  /**
   * Creates a server description.
   *
   * @param image the name of the image that is built from {@link #recipe}
   * @param entryPoint the command that precedes a container's arguments
   * @param memoryLimit a node's memory limit, for display
   * @param tls the TLS context; null for plain TCP
   */
  protected EtcdServer(
      String image, List<String> entryPoint, String memoryLimit, @Nullable SSLContext tls) {
    super(tls);
    this.image = image;
    this.entryPoint = entryPoint;
    this.memoryLimit = memoryLimit;
  }

  /** Returns a copy of this server that uses TLS. */
  @Override
  public abstract Optional<EtcdServer> withTls(SSLContext context);

  /** Returns the name of the recipe that the image is built from. */
  protected String recipe() {
    return name();
  }

  @Override
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("durability", "synced before acknowledged");
    facts.put("memory limit", memoryLimit);
    return facts;
  }

  @Override
  public Optional<String> refusal(SystemOptions options) {
    Duration heartbeat = options.heartbeat();
    Duration election = options.electionTimeout();
    Duration minElectionTimeout = heartbeat.multipliedBy(MIN_HEARTBEATS);
    if (election.compareTo(minElectionTimeout) < 0) {
      return Optional.of(
          "an election timeout of %s is too short for a heartbeat interval of %s; use at least %s"
              .formatted(
                  HumanDuration.format(election),
                  HumanDuration.format(heartbeat),
                  HumanDuration.format(minElectionTimeout)));
    }
    return election.compareTo(MAX_ELECTION_TIMEOUT) > 0
        ? Optional.of(
            "the election timeout must be at most " + HumanDuration.format(MAX_ELECTION_TIMEOUT))
        : Optional.empty();
  }

  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return Optional.of(
        new ContainerImage(
            options.image().orElse(image),
            options.image().isPresent() ? Optional.empty() : Optional.of(recipe()),
            entryPoint,
            CLIENT_PORT,
            PEER_PORT,
            METRICS_PORT,
            "/data"));
  }
}
