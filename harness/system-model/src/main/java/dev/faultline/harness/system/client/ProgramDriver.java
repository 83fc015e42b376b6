package dev.faultline.harness.system.client;

import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.EventLoopDriver;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.grpc.ClientLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The driver of a system whose client is a program. It opens clients only during a run. */
public final class ProgramDriver implements SystemDriver, EventLoopDriver {

  private final ClientProgram program;
  private final @Nullable ProgramPool pool;

  /** Creates the driver of a system description, which has no processes. */
  public ProgramDriver(ClientProgram program) {
    this.program = program;
    this.pool = null;
  }

  /** Creates the driver of a run, whose clients use the processes of {@code pool}. */
  public ProgramDriver(ProgramPool pool) {
    this.program = pool.program();
    this.pool = pool;
  }

  public ClientProgram program() {
    return program;
  }

  /**
   * Replaces the run's processes with {@code count} new ones, and completes when they have started
   * or failed to.
   */
  public CompletionStage<Void> restartProcesses(int count) {
    return Objects.requireNonNull(pool).restart(count);
  }

  /** Returns clients that add {@code keyPrefix} to every key. Use them only on the event loop. */
  public ClientFactory clientsWithPrefix(String keyPrefix, Duration timeout) {
    if (pool == null) {
      throw new UnsupportedOperationException(
          "a client program can be used only by the workload of a run");
    }
    return new Factory(
        pool, new MessageCodec(pool.workload(), program.customMessages(), keyPrefix), timeout);
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return clientsWithPrefix("", timeout);
  }

  @Override
  public ClientFactory clients(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return clients(endpoints, timeout);
  }

  @Override
  public SystemUnderTest.StatusProbe statusProbe(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints) {
    return statusProbe(endpoints);
  }

  @Override
  public boolean prefersEventLoop() {
    return true;
  }

  /** Returns this driver: the program gets its certificate files with the {@code init} message. */
  @Override
  public Optional<ProgramDriver> withTls(SSLContext context) {
    return Optional.of(this);
  }

  private record Factory(ProgramPool pool, MessageCodec codec, Duration timeout)
      implements ClientFactory {
    @Override
    public Set<Class<? extends Operation>> supports() {
      return new LinkedHashSet<>(pool.workload().operations());
    }

    @Override
    public CompletionStage<Client> open(String node) {
      return CompletableFuture.completedFuture(new ProgramClient(pool, node, codec, timeout));
    }

    @Override
    public void close() {} // The pool owns the processes.
  }
}
