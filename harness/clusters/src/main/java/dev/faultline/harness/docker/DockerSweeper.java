package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import com.google.common.io.Closer;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ledger.OrphanSweeper.SweepPostponedException;
import dev.faultline.harness.ledger.OrphanSweeper.Sweeper;
import dev.faultline.harness.ledger.RunLedger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Removes the containers, volumes, network and packet filter of runs whose harness was killed.
 * Resources are selected by the run's label, so nothing else is touched.
 *
 * <p>Every removal is attempted, and failures are reported at the end. Leftovers in a container
 * engine do not interfere with other runs, so a failure only postpones the cleanup with a note, and
 * does not stop the current run.
 */
public final class DockerSweeper implements Sweeper {

  private static final String KIND = "docker";
  private static final String PACKET_FILTER_RECORD = "filter";

  /**
   * The label of the sweeper's helper container, which must not be mistaken for a resource of the
   * dead run.
   */
  private static final String HELPER_LABEL = "dev.faultline.sweeper";

  private static final long FILTER_REMOVAL_TIMEOUT_SECONDS = 20;
  private static final long REMOVAL_TIMEOUT_SECONDS = 20;
  private static final long POLL_INTERVAL_MILLIS = 50;

  /** Records in {@code ledger} that its run is about to use the engine. */
  static void register(RunLedger ledger) throws IOException {
    ledger.register(KIND, ledger.id());
  }

  /**
   * Records that the run has installed a packet filter. This is recorded only after the
   * installation, because where a filter cannot be installed, its removal would fail too. A newly
   * installed filter drops nothing, so the gap is harmless.
   */
  static void registerFilter(RunLedger ledger) throws IOException {
    ledger.register(KIND, ledger.id(), PACKET_FILTER_RECORD);
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public List<String> sweep(List<String> fields) throws IOException {
    if (fields.isEmpty() || fields.getFirst().isEmpty()) {
      return List.of(); // A torn record: the harness died before it created anything.
    }
    String runId = fields.getFirst();
    try {
      DockerClient client = Engine.connect().client();
      if (fields.size() > 1) {
        if (fields.get(1).equals(PACKET_FILTER_RECORD)) {
          removeFilter(client, runId);
        }
        return List.of();
      }
      return sweep(client, runId);
    } catch (EnvironmentException e) {
      throw new SweepPostponedException(
          "containers of " + runId + ": cannot connect to a container engine", e);
    } catch (IOException | RuntimeException e) {
      throw new SweepPostponedException("containers of " + runId + ": " + e.getMessage(), e);
    }
  }

  /**
   * Removes every container, volume and network of {@code runId}, and returns their descriptions.
   * Idempotent.
   *
   * @throws IOException if a resource remains after all removals have been attempted
   */
  static List<String> sweep(DockerClient client, String runId) throws IOException {
    List<String> removedDescriptions = new ArrayList<>();
    List<String> label = List.of(Engine.RUN_LABEL + "=" + runId);
    try (Closer removals = Closer.create()) { // Attempts all, in reverse order.
      @Nullable List<InspectVolumeResponse> volumes =
          client.listVolumesCmd().withFilter("label", label).exec().getVolumes();
      if (volumes != null) { // Engines return null if there are none.
        volumes.forEach(
            volume -> removals.register(() -> remove(client, volume, removedDescriptions)));
      }
      for (Network network : client.listNetworksCmd().withFilter("label", label).exec()) {
        removals.register(() -> remove(client, network, removedDescriptions));
      }
      for (Container container :
          client.listContainersCmd().withShowAll(true).withLabelFilter(label).exec()) {
        removals.register(() -> remove(client, container, removedDescriptions));
      }
    }
    return removedDescriptions;
  }

  private static void remove(
      DockerClient client, Container container, List<String> removedDescriptions)
      throws IOException {
    try {
      client.removeContainerCmd(container.getId()).withForce(true).withRemoveVolumes(true).exec();
      removedDescriptions.add("container " + container.getNames()[0].substring(1));
    } catch (NotFoundException _) {
      // Another sweeper has already removed it.
    } catch (ConflictException _) {
      awaitRemoval(client, container); // Another sweeper is removing it.
    }
  }

  private static void remove(
      DockerClient client, Network network, List<String> removedDescriptions) {
    try {
      client.removeNetworkCmd(network.getId()).exec();
      removedDescriptions.add("network " + network.getName());
    } catch (NotFoundException _) {
      // Another sweeper has already removed it.
    }
  }

  private static void remove(
      DockerClient client, InspectVolumeResponse volume, List<String> removedDescriptions) {
    try {
      client.removeVolumeCmd(volume.getName()).exec();
      removedDescriptions.add("volume " + volume.getName());
    } catch (NotFoundException _) {
      // Another sweeper has already removed it.
    }
  }

  private static void awaitRemoval(DockerClient client, Container container) throws IOException {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(REMOVAL_TIMEOUT_SECONDS);
    while (System.nanoTime() - deadlineNanos < 0) {
      try {
        client.inspectContainerCmd(container.getId()).exec();
      } catch (NotFoundException _) {
        return;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MILLIS));
    }
    throw new IOException(
        "container "
            + container.getId()
            + " was not removed within "
            + REMOVAL_TIMEOUT_SECONDS
            + " s");
  }

  /**
   * Removes the packet filter of {@code runId}, if it exists. It uses a new helper container,
   * because the sidecar that installed the filter may be gone.
   */
  static void removeFilter(DockerClient client, String runId) throws IOException {
    String table = PacketFilter.table(runId);
    String id =
        PacketFilter.createNftContainer(client, Map.of(HELPER_LABEL, runId))
            .withEntrypoint("nft")
            .withCmd(PacketFilter.deleteTableCommand(table))
            .exec()
            .getId();
    try {
      client.startContainerCmd(id).exec();
      Integer code =
          client
              .waitContainerCmd(id)
              .start()
              .awaitStatusCode(FILTER_REMOVAL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (code != 0) {
        throw new IOException("cannot delete the nftables table " + table);
      }
    } finally {
      remove(client, id);
    }
  }

  /** Forcibly removes a container that the harness created, with its anonymous volumes. */
  static void remove(DockerClient client, String id) {
    try {
      client.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
    } catch (NotFoundException | ConflictException _) {
      // It has been removed, or is being removed.
    }
  }
}
