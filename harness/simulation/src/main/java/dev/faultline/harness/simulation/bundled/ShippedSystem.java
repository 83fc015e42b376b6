package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.Variants;
import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.raft.server.ServerProtocol;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The bundled server, simulated as an unmodified Java server with its own threads, connections and
 * files. In contrast, {@link RaftSystem} simulates only its core, which is faster and reports
 * internal events.
 */
public final class ShippedSystem extends BundledServer {

  static final String NAME = "raft-server";

  /** Creates the system without TLS. */
  public ShippedSystem() {
    this(null);
  }

  private ShippedSystem(@Nullable SSLContext tls) {
    super(ServerProtocol.RAFT, tls);
  }

  @Override
  public Optional<EtcdServer> withTls(SSLContext context) {
    return Optional.of(new ShippedSystem(context));
  }

  /** With the default limits, a short run would neither take a snapshot nor start a log segment. */
  @Override
  public Variants huntVariants() {
    List<String> smallFiles =
        List.of("--snapshot-count=20", "--snapshot-catchup-entries=5", "--max-part-bytes=2000");
    return new Variants(List.of(), List.of(new Variants.SnapshotRule(100, smallFiles)), List.of());
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "the bundled Raft server, simulated as an unmodified Java server";
  }
}
