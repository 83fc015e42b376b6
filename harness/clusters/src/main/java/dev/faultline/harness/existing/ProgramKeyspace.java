package dev.faultline.harness.existing;

import dev.faultline.harness.UserError;
import dev.faultline.harness.loop.RealScheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.process.LocalClientLauncher;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeFailover;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.harness.system.client.ClientProgram;
import dev.faultline.harness.system.client.ProgramDriver;
import dev.faultline.harness.system.client.ProgramPool;
import dev.faultline.harness.system.client.ProgramWorkload;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The keys of one run in an existing cluster that a client program accesses. */
record ProgramKeyspace(ProgramDriver driver, String prefix) implements Keyspace {

  private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(20);

  /**
   * Returns the keys under {@code prefix}.
   *
   * @throws UserError if the program could change other data, or cannot remove its own
   */
  static Keyspace of(ProgramDriver driver, String prefix) {
    if (driver.program().workloads().contains(ProgramWorkload.RULES)) {
      throw new UserError(
          "cluster",
          "custom operations and rules cannot run on an existing cluster, because Faultline cannot know what they change; use a system file without them");
    }
    if (!driver.program().handlesRemove()) {
      throw new UserError(
          "cluster",
          "on an existing cluster, the client program must delete the run's keys; handle the message 'remove', and set 'remove: true' under 'client'");
    }
    return new ProgramKeyspace(driver, prefix);
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return driver.clientsWithPrefix(prefix, timeout);
  }

  /**
   * Uses its own processes and event loop, because the run that wrote the keys may have crashed.
   */
  @Override
  public void remove(Map<String, InetSocketAddress> endpoints) throws IOException {
    ClientProgram program = driver.program();
    Map<String, Launch> launches = program.launches(List.copyOf(endpoints.keySet()), endpoints);
    CompletableFuture<Void> loopFailure = new CompletableFuture<>();
    try (RealScheduler loop =
            RealScheduler.start("faultline-cleanup", loopFailure::completeExceptionally);
        ClientLauncher launcher =
            new LocalClientLauncher(loop, Path.of("/dev/null"), Optional.empty())) {
      ProgramPool pool =
          new ProgramPool(program, program.workloads().getFirst(), launches, launcher, loop);
      NodeFailover.tryEach(
          endpoints,
          "could not remove the keys under " + prefix,
          (node, _) -> {
            CompletableFuture<Void> removed =
                CompletableFuture.completedFuture(node)
                    .thenComposeAsync(
                        name -> pool.removeKeys(name, prefix, REMOVE_TIMEOUT), loop::post);
            try {
              CompletableFuture.anyOf(removed, loopFailure).join();
            } catch (CompletionException e) {
              throw new IOException(StageFailure.message(e), e);
            }
          });
    }
  }
}
