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

/** A server of the etcd v3 API that is started as etcd is: etcd itself, or the bundled one. */
public abstract class EtcdServer extends EtcdDriver implements SystemUnderTest {

  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;
  private static final int METRICS_PORT = 2381;

  /** A lost heartbeat or two must not be an election. */
  private static final int LEAST_HEARTBEATS = 5;

  private static final Duration LONGEST_ELECTION = Duration.ofSeconds(50);

  private final String image;
  private final List<String> entryPoint;
  private final String memoryLimit;

  /**
   * Makes one.
   *
   * @param image the image that is built from {@link #recipe}
   * @param entryPoint what has to stand before a container's arguments
   * @param memoryLimit how much memory a node may take, for people
   * @param tls what is spoken with; null for plain TCP
   */
  protected EtcdServer(
      String image, List<String> entryPoint, String memoryLimit, @Nullable SSLContext tls) {
    super(tls);
    this.image = image;
    this.entryPoint = entryPoint;
    this.memoryLimit = memoryLimit;
  }

  /** Each server says how it is made with TLS. */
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
    Duration least = heartbeat.multipliedBy(LEAST_HEARTBEATS);
    if (election.compareTo(least) < 0) {
      return Optional.of(
          "an election timeout of %s is too short for a heartbeat interval of %s; use at least %s"
              .formatted(
                  HumanDuration.format(election),
                  HumanDuration.format(heartbeat),
                  HumanDuration.format(least)));
    }
    return election.compareTo(LONGEST_ELECTION) > 0
        ? Optional.of(
            "the election timeout must be at most " + HumanDuration.format(LONGEST_ELECTION))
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
