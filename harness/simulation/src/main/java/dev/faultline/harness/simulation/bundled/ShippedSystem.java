package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.raft.server.ServerProtocol;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The bundled server as it is shipped, also in a simulation: with its own threads, connections and
 * files. {@link RaftSystem} is its core alone there, which is faster and tells what it does.
 */
public final class ShippedSystem extends BundledServer {

  /** Makes it. */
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

  @Override
  public String name() {
    return "raft-server";
  }

  @Override
  public String description() {
    return "the bundled Raft server, simulated as an unmodified Java server";
  }
}
