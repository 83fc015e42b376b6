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
 * Takes away the containers, volumes, the network and the packet filter of runs whose harness was
 * killed, found by their label, and no others.
 *
 * <p>Everything is tried, and what fails is told at the end. What stays in a container engine is in
 * no other run's way: it is left for later, with a remark, and keeps no run from going on.
 */
public final class DockerSweeper implements Sweeper {

  private static final String KIND = "docker";
  private static final String FILTER = "filter";

  /** The label of a sweeper's own helper: it must not look like something of the dead run. */
  private static final String HELPER_LABEL = "dev.faultline.sweeper";

  private static final long FILTER_SECONDS = 20;
  private static final long GONE_SECONDS = 20;
  private static final long LOOK_AGAIN_MILLIS = 50;

  /** Notes in {@code ledger} that its run is about to use the engine. */
  static void note(RunLedger ledger) throws IOException {
    ledger.note(KIND, ledger.id());
  }

  /**
   * Notes that the run has installed a packet filter; not before it has, for where none can be
   * installed none can be taken away. One that was just installed drops nothing.
   */
  static void noteFilter(RunLedger ledger) throws IOException {
    ledger.note(KIND, ledger.id(), FILTER);
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public List<String> sweep(List<String> words) throws IOException {
    if (words.isEmpty() || words.getFirst().isEmpty()) {
      return List.of(); // Torn when the harness was killed, before anything was made.
    }
    String run = words.getFirst();
    try {
      DockerClient client = Engine.connect().client();
      if (words.size() > 1) {
        if (words.get(1).equals(FILTER)) {
          removeFilter(client, run);
        }
        return List.of();
      }
      return sweep(client, run);
    } catch (EnvironmentException e) {
      throw new SweepPostponedException(
          "containers of " + run + ": cannot connect to a container engine", e);
    } catch (IOException | RuntimeException e) {
      throw new SweepPostponedException("containers of " + run + ": " + e.getMessage(), e);
    }
  }

  /**
   * Takes away every container, volume and network of {@code run}; idempotent.
   *
   * @throws IOException if something is left; everything was tried
   */
  static List<String> sweep(DockerClient client, String run) throws IOException {
    List<String> ended = new ArrayList<>();
    List<String> label = List.of(Engine.RUN_LABEL + "=" + run);
    try (Closer removals = Closer.create()) { // Tries all, the last one first.
      @Nullable List<InspectVolumeResponse> volumes =
          client.listVolumesCmd().withFilter("label", label).exec().getVolumes();
      if (volumes != null) { // What engines say if there is none.
        volumes.forEach(volume -> removals.register(() -> remove(client, volume, ended)));
      }
      for (Network network : client.listNetworksCmd().withFilter("label", label).exec()) {
        removals.register(() -> remove(client, network, ended));
      }
      for (Container container :
          client.listContainersCmd().withShowAll(true).withLabelFilter(label).exec()) {
        removals.register(() -> remove(client, container, ended));
      }
    }
    return ended;
  }

  private static void remove(DockerClient client, Container container, List<String> ended)
      throws IOException {
    try {
      client.removeContainerCmd(container.getId()).withForce(true).withRemoveVolumes(true).exec();
      ended.add("container " + container.getNames()[0].substring(1));
    } catch (NotFoundException unused) {
      // Another sweeper was quicker.
    } catch (ConflictException unused) {
      awaitGone(client, container); // Another sweeper is at it.
    }
  }

  private static void remove(DockerClient client, Network network, List<String> ended) {
    try {
      client.removeNetworkCmd(network.getId()).exec();
      ended.add("network " + network.getName());
    } catch (NotFoundException unused) {
      // Another sweeper was quicker.
    }
  }

  private static void remove(
      DockerClient client, InspectVolumeResponse volume, List<String> ended) {
    try {
      client.removeVolumeCmd(volume.getName()).exec();
      ended.add("volume " + volume.getName());
    } catch (NotFoundException unused) {
      // Another sweeper was quicker.
    }
  }

  private static void awaitGone(DockerClient client, Container container) throws IOException {
    long giveUp = System.nanoTime() + TimeUnit.SECONDS.toNanos(GONE_SECONDS);
    while (System.nanoTime() - giveUp < 0) {
      try {
        client.inspectContainerCmd(container.getId()).exec();
      } catch (NotFoundException unused) {
        return;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_AGAIN_MILLIS));
    }
    throw new IOException(
        "container " + container.getId() + " was not removed within " + GONE_SECONDS + " s");
  }

  /**
   * Takes away the packet filter of {@code run}, if it is there. The sidecar that had made it may
   * be gone; a new one does as well.
   */
  static void removeFilter(DockerClient client, String run) throws IOException {
    String table = PacketFilter.table(run);
    String id =
        PacketFilter.editor(client, Map.of(HELPER_LABEL, run))
            .withEntrypoint("nft")
            .withCmd(PacketFilter.removal(table))
            .exec()
            .getId();
    try {
      client.startContainerCmd(id).exec();
      Integer code =
          client.waitContainerCmd(id).start().awaitStatusCode(FILTER_SECONDS, TimeUnit.SECONDS);
      if (code != 0) {
        throw new IOException("cannot delete the nftables table " + table);
      }
    } finally {
      remove(client, id);
    }
  }

  /** Takes away a container that the harness has made a moment ago. */
  static void remove(DockerClient client, String id) {
    try {
      client.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
    } catch (NotFoundException | ConflictException unused) {
      // It is gone, or about to be.
    }
  }
}
