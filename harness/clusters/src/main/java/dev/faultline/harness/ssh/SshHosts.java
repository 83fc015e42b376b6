package dev.faultline.harness.ssh;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

/** The connections to all hosts of a cluster. Runs tasks on them in parallel. */
final class SshHosts implements Closeable {

  private final List<String> nodes;
  private final Map<String, SshHost> connectedHostsByNode = new ConcurrentHashMap<>();
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("ssh-", 0).factory());

  SshHosts(List<String> nodes) {
    this.nodes = nodes;
  }

  /** A task that runs once for each node. */
  interface Task<T> {
    T run(String node) throws IOException, EnvironmentException;
  }

  /** Connects to all hosts. Even if this fails, {@link #close} closes those that were reached. */
  void connect(Task<SshHost> connector) throws EnvironmentException {
    runOnAll(node -> {
      SshHost host = connector.run(node);
      connectedHostsByNode.put(node, host);
      return host;
    });
  }

  /** Runs {@code task} for all nodes in parallel, waits for all, and throws the first failure. */
  <T> Map<String, T> runOnAll(Task<T> task) throws EnvironmentException {
    Map<String, Future<T>> futures =
        Maps.toMap(nodes, node -> workers.submit(() -> task.run(node)));
    Map<String, T> results = new LinkedHashMap<>();
    List<Throwable> failures = new ArrayList<>();
    futures.forEach((node, result) -> {
      try {
        results.put(node, Uninterruptibles.getUninterruptibly(result));
      } catch (ExecutionException e) {
        failures.add(Objects.requireNonNull(e.getCause()));
      }
    });
    if (failures.isEmpty()) {
      return results;
    }
    throw failures.getFirst() instanceof EnvironmentException environmentError
        ? environmentError
        : new EnvironmentException(
            String.valueOf(failures.getFirst().getMessage()),
            "Fix that and run again. Faultline removes its files from the hosts.",
            failures.getFirst());
  }

  SshHost hostOf(String node) {
    return Objects.requireNonNull(connectedHostsByNode.get(node), node);
  }

  /** Calls {@code action} for each host that is connected so far. */
  void forEach(BiConsumer<String, SshHost> action) {
    connectedHostsByNode.forEach(action);
  }

  /** Returns all hosts by node name, in node order. */
  Map<String, SshHost> all() {
    return Maps.toMap(nodes, this::hostOf);
  }

  /** Cleans up all hosts and disconnects. */
  @Override
  public void close() throws IOException {
    try (Closer all = Closer.create()) {
      connectedHostsByNode.values().forEach(all::register);
    } finally {
      workers.shutdown();
    }
  }
}
